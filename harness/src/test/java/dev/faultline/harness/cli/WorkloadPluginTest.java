package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The workload that {@code docs/how-to/custom-workload.md} shows, and mistakes in it. */
@Tag("nightly")
class WorkloadPluginTest {

  @TempDir Path directory;
  private String source = "";

  @BeforeEach
  void takesTheWorkloadOfTheGuide() throws IOException {
    String guide = Files.readString(Path.of("..", "docs", "how-to/custom-workload.md"));
    String from = guide.substring(guide.indexOf("package shop;"));
    source = from.substring(0, from.indexOf("```"));
  }

  @Test
  void itIsListedAndItsOptionsAreExplained() throws IOException {
    String jar = jar(source);
    assertThat(run("list", "workloads", "--plugin", jar).out())
        .contains("tickets", "no seat is sold twice", "register");
    assertThat(run("run", "--plugin", jar, "--help-all").out())
        .contains("--seats N", "how many seats a show has. Default: 100.");
  }

  @Test
  void aScenarioFileHasItsOptionsAndTheRunIsJudgedAgainWithoutThem() throws IOException {
    Path jar = Path.of(jar(source));
    Path scenario =
        Files.writeString(
            directory.resolve("shop.yaml"),
            "plugin: %s\nworkload: tickets\nseats: 7\nkeys: 2\n".formatted(jar.getFileName())
                + "cluster: simulated\nfaults: none\nduration: 2s\nseed: 0x1\n");
    Ran ran = run("run", "-f", scenario.toString(), "--out", runs());
    assertThat(ran.status()).as(ran.out() + ran.err()).isZero();
    String kept = Path.of(runs(), "latest").toString();
    assertThat(Path.of(kept, "scenario.yaml")).content().contains("seats: '7'");
    assertThat(run("check", kept).out()).startsWith("VALID").contains("linearizable as show");

    Path moved = Files.move(jar, directory.resolve("moved.jar"));
    Ran without = run("analyze", kept);
    assertThat(without.status()).as(without.err()).isZero();
    assertThat(without.err())
        .contains("'tickets' is not available", "JAR file not found", "--plugin");
    Ran with = run("analyze", "--plugin", moved.toString(), kept);
    assertThat(with.err()).isEmpty();
    assertThat(with.out()).startsWith("VALID");
    assertThat(run("check", kept).err()).contains("JAR file not found", "--plugin", "--model");
  }

  @Test
  void aRunThatWasKilledIsJudgedAsFarAsItCanBeWithoutItsWorkload() throws IOException {
    Path jar = Path.of(jar(source));
    String[] calm = {"--faults=none", "--duration=2s", "--rate=50", "--seed=1", "--out=" + runs()};
    Ran ran = tickets(jar.toString(), calm);
    assertThat(ran.status()).as(ran.out() + ran.err()).isZero();
    Path kept = Path.of(runs(), "latest").toRealPath();
    Files.delete(kept.resolve("results.json"));
    Files.delete(kept.resolve("run.json"));
    Files.delete(jar);
    Ran judged = run("analyze", kept.toString());
    assertThat(judged.status()).isEqualTo(2);
    assertThat(judged.out()).startsWith("UNKNOWN").contains("'tickets' is in a plugin");
  }

  @Test
  void anOptionThatNoWorkloadHasIsRefused() throws IOException {
    Path scenario =
        Files.writeString(
            directory.resolve("shop.yaml"),
            "plugin: %s\nworkload: tickets\nseat: 7\n".formatted(jar(source)));
    Ran ran = run("run", "-f", scenario.toString());
    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err()).contains("shop.yaml:3:1: unknown key 'seat'; did you mean 'seats'?");
  }

  @Test
  void aValueThatItDoesNotUnderstandIsRefused() throws IOException {
    assertThat(tickets(jar(source), "--seats", "none").err())
        .contains("--seats: 'none' is not an integer between 1 and 10000");
  }

  @Test
  void anOptionOfAnotherWorkloadIsRemarkedOn() throws IOException {
    Ran ran =
        run(
            Stream.of(
                    "run --cluster simulated --duration 1s --faults none --seats 3 --out"
                        .split(" "),
                    new String[] {runs(), "--plugin", jar(source)})
                .flatMap(Stream::of)
                .toArray(String[]::new));
    assertThat(ran.err()).contains("--seats is ignored: nothing is sold");
  }

  @Test
  void aWorkloadThatTakesTheNameOfOursIsRefused() throws IOException {
    Ran ran = tickets(jar(source.replace("\"tickets\",", "\"register\",")));
    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err())
        .contains("'register' is defined by both", "Faultline itself", "shop.Tickets")
        .contains("rename one of them");
  }

  @Test
  void anOptionThatScenariosHaveIsRefused() throws IOException {
    Ran ran = tickets(jar(source.replaceFirst("\"seats\"", "\"rate\"")));
    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err()).contains("'tickets' of shop.Tickets defines the option 'rate'", "rename");
  }

  @Test
  void operationsThatTheSystemsClientsDoNotKnowAreRefusedBeforeAnythingStarts() throws IOException {
    String strange =
        source
            .replace(
                "record Buy(String key, int seats) implements StoredOperation",
                "record Buy(String key, int seats) implements Operation.Other")
            .replaceAll("@Override\\s+public List<String> storedIn", "public List<String> storedIn")
            .replaceAll("@Override\\s+public Effect on", "public StoredOperation.Effect on")
            .replace("new Effect.", "new StoredOperation.Effect.");
    for (String cluster : new String[] {"simulated", "process"}) {
      Ran ran =
          run(
              "run --workload tickets --cluster %s --out %s --plugin %s"
                  .formatted(cluster, runs(), jar(strange))
                  .split(" "));
      assertThat(ran.status()).isEqualTo(254);
      assertThat(ran.err())
          .contains("workload tickets: clients of raft do not support Buy, only CompareAndSet")
          .contains("supports()");
    }
    assertThat(Path.of(runs())).doesNotExist();
  }

  @Test
  void aPluginCompiledAgainstALaterReleaseIsReported() throws IOException {
    PluginFixture fixture = new PluginFixture(directory);
    fixture.compile(
        "Seating",
        """
        package dev.faultline.workloads;
        public final class Seating {
          public static int seats() {
            return 100;
          }
        }
        """);
    Path jar =
        fixture.workload(
            "Tickets",
            source.replace(
                "return List.of(\n        new Work",
                "var unused = Seating.seats();\n return List.of(\n new Work"));
    Ran ran = tickets(jar.toString());
    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err())
        .contains(
            "compiled against another version of Faultline", "dev/faultline/workloads/Seating")
        .contains("recompile it against this version");
  }

  private Ran tickets(String jar, String... more) {
    String[] always = {"run", "--plugin", jar, "--workload", "tickets", "--cluster", "simulated"};
    return run(Stream.of(always, more).flatMap(Stream::of).toArray(String[]::new));
  }

  private String jar(String text) throws IOException {
    return new PluginFixture(directory).workload("Tickets", text).toString();
  }

  private String runs() {
    return directory.resolve("runs").toString();
  }
}
