package dev.faultline.harness.doctor;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.DiskFaultSupport;
import dev.faultline.harness.docker.Engine;
import dev.faultline.harness.ledger.RunLedger;
import dev.faultline.harness.process.ProcessTree;
import dev.faultline.harness.simulation.programs.NodePrograms;
import dev.faultline.harness.system.file.Systems;
import dev.faultline.harness.system.machine.Program;
import dev.faultline.harness.system.model.InstalledProgram;
import dev.faultline.harness.system.model.SystemInfo;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Checks this machine for Faultline's requirements. */
public final class MachineCheck {

  /**
   * The Java version required to simulate unmodified servers. Earlier releases of Java 25 can
   * corrupt memory.
   */
  private static final Runtime.Version RECOMMENDED_JAVA = Runtime.Version.parse("25.0.3");

  private static final long MIN_FREE_BYTES = 1L << 30;

  /** A requirement, and how to meet it if it is not met. */
  public record RequirementStatus(Level level, String description, String remedy) {}

  public enum Level {
    OK,
    OPTIONAL,
    MISSING
  }

  private MachineCheck() {}

  /** Returns the status of each requirement. Results are to be stored in {@code out}. */
  public static List<RequirementStatus> all(Path out) {
    List<RequirementStatus> findings = new ArrayList<>();
    findings.add(checkJava(Runtime.version()));
    findings.add(checkSignals());
    findings.add(checkWritable("results", out));
    findings.add(checkWritable("cleanup records", RunLedger.directory()));
    findings.add(checkFreeSpace(out));
    Systems systems = Systems.ofClassPath();
    for (SystemInfo info : systems.all()) {
      systems
          .named(info.name())
          .ability(InstalledProgram.class)
          .ifPresent(installed -> {
            findings.add(
                checkProgram(
                    installed.program(), "needed for --system " + info.name() + " without Docker"));
            installed
                .clientTools()
                .forEach(tool ->
                    findings.add(checkProgram(tool, "useful for querying a node manually")));
          });
    }
    findings.add(checkContainerEngine());
    findings.add(checkDiskFaults());
    findings.add(checkLinuxSimulator());
    findings.add(checkSimulatedImages());
    return findings;
  }

  static RequirementStatus checkJava(Runtime.Version version) {
    if (version.feature() != RECOMMENDED_JAVA.feature()) {
      return new RequirementStatus(
          Level.OPTIONAL,
          "Java "
              + version
              + " works, but simulating unmodified servers such as ZooKeeper requires Java 25",
          NodePrograms.JAVA_REMEDY);
    }
    return version.compareToIgnoreOptional(RECOMMENDED_JAVA) < 0
        ? new RequirementStatus(
            Level.MISSING,
            "Java " + version + " can corrupt memory (JDK-8377811); this is fixed in 25.0.3",
            NodePrograms.JAVA_REMEDY)
        : ok("Java " + version);
  }

  private static RequirementStatus checkSignals() {
    try {
      ProcessTree.selfTest();
      return ok("child processes can be paused, resumed and killed");
    } catch (IOException | RuntimeException e) {
      return new RequirementStatus(
          Level.MISSING,
          "child processes cannot be paused and resumed: " + e.getMessage(),
          "run on Linux or macOS, outside of sandboxes that filter kill(2)");
    }
  }

  private static RequirementStatus checkWritable(String purpose, Path directory) {
    try {
      Files.createDirectories(directory);
      Path probe = Files.createTempFile(directory, "doctor", ".tmp");
      Files.delete(probe);
      return ok(directory + " is writable (" + purpose + ")");
    } catch (IOException e) {
      return new RequirementStatus(
          Level.MISSING,
          directory + " is not writable (" + purpose + "): " + e.getMessage(),
          "make it writable, or choose another directory: --out for results, FAULTLINE_STATE for cleanup records");
    }
  }

  private static RequirementStatus checkFreeSpace(Path out) {
    File directory = out.toAbsolutePath().toFile();
    long free = directory.getUsableSpace();
    String description =
        String.format(Locale.ROOT, "%,d MB of disk space free for results", free >> 20);
    return free >= MIN_FREE_BYTES
        ? ok(description)
        : new RequirementStatus(
            Level.MISSING,
            description,
            "free at least 1 GB, or choose another directory with --out");
  }

  private static RequirementStatus checkContainerEngine() {
    try {
      Engine engine = Engine.connect();
      return ok("container engine found at " + engine.host() + ", version " + engine.version());
    } catch (EnvironmentException e) {
      return new RequirementStatus(Level.OPTIONAL, e.what() + " (--cluster docker)", e.remedy());
    }
  }

  private static RequirementStatus checkDiskFaults() {
    return DiskFaultSupport.missingPrerequisite(ClusterKind.PROCESS)
        .map(missing ->
            new RequirementStatus(
                Level.OPTIONAL,
                "disk faults are not available (--faults disk)",
                "they require " + missing))
        .orElseGet(() -> ok("disk faults are available (--faults disk)"));
  }

  private static RequirementStatus checkLinuxSimulator() {
    try {
      NodePrograms.require().checkHost();
      return ok("Linux programs such as etcd can be simulated (--cluster simulated)");
    } catch (EnvironmentException e) {
      return new RequirementStatus(
          Level.OPTIONAL,
          "Linux programs such as etcd cannot be simulated: " + e.what(),
          e.remedy());
    }
  }

  private static RequirementStatus checkSimulatedImages() {
    try {
      NodePrograms.require().checkContainers();
      return ok("images and Compose files can be simulated (--cluster simulated)");
    } catch (EnvironmentException e) {
      return new RequirementStatus(
          Level.OPTIONAL, "images and Compose files cannot be simulated: " + e.what(), e.remedy());
    }
  }

  private static RequirementStatus checkProgram(Program program, String purpose) {
    return program
        .onPath()
        .map(found -> ok(program.name() + " found at " + found))
        .orElseGet(() ->
            new RequirementStatus(
                Level.OPTIONAL,
                program.name() + " is not on PATH (" + purpose + ")",
                program.remedy()));
  }

  private static RequirementStatus ok(String description) {
    return new RequirementStatus(Level.OK, description, "");
  }
}
