package dev.faultline.junit.generated;

import dev.faultline.harness.cli.EmbeddedCommandLine;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** A campaign that upgrades a correct {@link StoreServer} to a generated one, and maybe back. */
final class UpgradeCase {
  private final long seed;
  private final Path directory;
  private final boolean rollsBack;
  private final StringWriter output = new StringWriter();

  UpgradeCase(long seed, Path directory) {
    this.seed = seed;
    this.directory = directory;
    this.rollsBack = Behavior.isRolledBack(seed);
  }

  /** Executes the campaign, and returns its exit code. */
  int execute() throws IOException {
    Files.writeString(
        directory.resolve("store.yaml"),
        """
        name: store
        program: %s
        arguments: ["{client.port}", "{data}"]
        peers: direct
        http:
          read: GET /READ/{key}/0/0
          write: PUT /WRITE/{key}/{value}/0
          cas: PUT /CAS/{key}/{value}/{expected}
        """
            .formatted(script("old")));
    Path campaign =
        Files.writeString(
            directory.resolve("upgrade.yaml"),
            """
            {system: store.yaml, upgrade-to: %s, upgrade-rollback: %s, seed: %d, seeds: 1, nodes: 1, faults: none,
             rate: 100, ops-per-key: 40, duration: 4s, recovery: 10s}
            """
                .formatted(script("new"), rollsBack ? "full" : "none", seed));
    return EmbeddedCommandLine.execute(
        List.of("campaign", campaign.toString(), "--out=" + directory.resolve("out")),
        output,
        output);
  }

  private Path script(String version) throws IOException {
    Path script =
        Files.writeString(
            directory.resolve(version),
            "#!/bin/sh\nexec '%s/bin/java' -XX:TieredStopAtLevel=1 -cp '%s' %s %d %s '%s' \"$@\"\n"
                .formatted(
                    System.getProperty("java.home"),
                    StoreServer.class.getProtectionDomain().getCodeSource().getLocation().getPath(),
                    StoreServer.class.getName(),
                    seed,
                    version,
                    directory.resolve("truth")));
    return Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
  }

  /** Returns what the servers have recorded: one line for each request since they misbehaved. */
  Truth truth() throws IOException {
    Truth truth = new Truth();
    if (Files.exists(directory.resolve("truth"))) {
      truth.misbehaved();
      Files.readAllLines(directory.resolve("truth")).stream()
          .filter(line -> !line.isEmpty())
          .forEach(truth::met);
    }
    return truth;
  }

  String output() {
    return output.toString();
  }

  @Override
  public String toString() {
    return "upgrade %d%s: %s, %s"
        .formatted(seed, rollsBack ? " and rollback" : "", Behavior.of(seed, true), Exit.of(seed));
  }
}
