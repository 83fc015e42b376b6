package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The systems that come with Faultline keep what their makers promise. Each build tries those that
 * differ most in how they are started and spoken to.
 */
@Tag("nightly")
class GalleryIT {

  @TempDir Path directory;

  @Test
  void postgresqlIsSerializable() throws IOException {
    assumeTrue(Files.isDirectory(Path.of("/usr/lib/postgresql")), "PostgreSQL is not installed");
    letOthersIn(directory);
    assertValid(
        directory,
        "postgresql",
        "--faults=kill",
        "--every=4s",
        "--fault-duration=1s",
        "--duration=8s");
  }

  @Test
  @Tag("scheduled")
  void postgresqlIsSerializableWhileItsStandbyCopiesIt() throws IOException {
    assumeTrue(Files.isDirectory(Path.of("/usr/lib/postgresql")), "PostgreSQL is not installed");
    letOthersIn(directory);
    assertValid(directory, "postgresql-standby", "--arguments=takeover=600", "--duration=5s");
  }

  @Test
  @Tag("scheduled")
  void zookeeperIsLinearizableAfterSync() {
    assertValid(
        directory,
        "zookeeper",
        "--faults=kill,partition",
        "--every=4s",
        "--fault-duration=2s",
        "--duration=11s");
  }

  @Test
  @Tag("scheduled")
  void kafkaLosesNothingThatItsReplicasHave() {
    assertValid(
        directory,
        "kafka",
        "--faults=kill,partition",
        "--every=6s",
        "--fault-duration=4s",
        "--duration=15s");
  }

  @Test
  void redisIsLinearizableUntilAFailover() {
    assumeTrue(Files.exists(Path.of("/usr/bin/redis-sentinel")), "Redis is not installed");
    assertValid(directory, "redis", "--arguments=takeover=600", "--duration=5s");
  }

  @Test
  @Tag("scheduled")
  void mariadbWithGaleraIsolatesSnapshots() throws IOException {
    assumeTrue(
        Files.exists(Path.of("/usr/sbin/mariadbd"))
            && Files.exists(Path.of("/usr/lib/galera/libgalera_smm.so")),
        "MariaDB with Galera is not installed");
    letOthersIn(directory);
    assertValid(directory, "mariadb-galera", "--duration=5s");
  }

  @Test
  @Tag("scheduled")
  void natsKeepsItsMessagesWhenServersAreKilled() {
    assumeTrue(Files.exists(Path.of("/usr/sbin/nats-server")), "NATS is not installed");
    assertValid(
        directory, "nats", "--faults=kill", "--every=4s", "--fault-duration=1s", "--duration=8s");
  }

  /** Servers that refuse to run as root have to reach the run's directory. */
  static void letOthersIn(Path directory) throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  /** On a busy machine a fault may be over before it was seen; such a run proves nothing. */
  static void assertValid(Path directory, String system, String... options) {
    List<String> words = new ArrayList<>(List.of("run", "--system", system, "--progress=plain"));
    words.add("--out=" + directory.resolve("runs"));
    words.addAll(List.of(options));
    Ran ran =
        Stream.generate(() -> run(words.toArray(String[]::new)))
            .limit(3)
            .dropWhile(one -> one.status() == 2)
            .findFirst()
            .orElseThrow();
    assumeLibraries(ran.err());
    assertThat(ran.status()).as(ran.out() + ran.err()).isZero();
  }

  /** Some machines have no way to the systems' libraries. */
  static void assumeLibraries(String screen) {
    assumeFalse(screen.replaceAll("\\s+", " ").contains("Maven cannot fetch"), screen);
  }

  /** The example to copy: a source file and a description, and nothing to build. */
  @Test
  @Tag("scheduled")
  void aServerWithADatabaseIsSimulatedFromItsSource() {
    assertValid(
        directory,
        System.getProperty("faultline.home") + "/harness/examples/http-h2/store.yaml",
        "--cluster=simulated",
        "--nodes=2",
        "--rate=50",
        "--faults=none",
        "--duration=2s",
        "--seed=1");
  }
}
