package dev.faultline.harness.run.replay;

import com.google.common.collect.Maps;
import dev.faultline.harness.RestoredFiles;
import dev.faultline.harness.run.report.RunMetadata;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.scenario.Checksums;
import dev.faultline.harness.scenario.MovedFiles;
import dev.faultline.results.JsonFiles;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The host inputs that a simulated run used, besides the programs on the nodes' command lines.
 *
 * @param platform the versions of Faultline, Java and the kernel, and the processor's model, as far
 *     as they can affect the run
 * @param files the checksums of the interpreters, libraries and other host files that Linux
 *     programs executed or opened, by absolute path
 */
public record HostInputs(
    int version, SortedMap<String, String> platform, SortedMap<String, String> files) {
  private static final int VERSION = 1;

  /** Larger files are left out, because hashing them would delay every stored run. */
  private static final long MAX_FILE_BYTES = 256L << 20;

  /** Describes this host for a run of {@code request} that used {@code files}. */
  public static HostInputs of(RunRequest request, Collection<Path> files) {
    SortedMap<String, String> checksums = new TreeMap<>();
    for (Path file : files) {
      String checksum = file.toFile().length() > MAX_FILE_BYTES ? "" : Checksums.of(file);
      if (!checksum.isEmpty()) {
        checksums.put(RestoredFiles.originalPaths(file.toString()), checksum);
      }
    }
    SortedMap<String, String> platform = currentPlatform();
    if (!request.simulatesPrograms()) {
      platform.keySet().retainAll(List.of("Faultline"));
    }
    return new HostInputs(VERSION, platform, checksums);
  }

  private static SortedMap<String, String> currentPlatform() {
    SortedMap<String, String> platform = new TreeMap<>();
    platform.put("Faultline", RunMetadata.VERSION);
    platform.put("Java", Runtime.version().toString());
    platform.put("kernel", System.getProperty("os.version"));
    processor().ifPresent(model -> platform.put("processor", model));
    return platform;
  }

  /** Returns the processor's model, and whether the Linux simulator can mask its CPUID. */
  private static Optional<String> processor() {
    try (Stream<String> all = Files.lines(Path.of("/proc/cpuinfo"))) {
      List<String> lines = all.takeWhile(line -> !line.isEmpty()).toList();
      boolean canMask = lines.stream().anyMatch(line -> line.contains(" cpuid_fault"));
      return lines.stream()
          .filter(line -> line.startsWith("model name"))
          .findFirst()
          .map(line ->
              line.substring(line.indexOf(':') + 1).strip()
                  + (canMask ? " with CPUID faulting" : ""));
    } catch (IOException _) {
      return Optional.empty(); // This is not Linux.
    }
  }

  /** Reads the record of {@code run}; empty for a real run, or one of an earlier release. */
  static Optional<HostInputs> read(RunDirectory run) throws IOException {
    return Files.exists(run.hostJson())
        ? Optional.of(JsonFiles.read(run.hostJson(), HostInputs.class, VERSION))
        : Optional.empty();
  }

  public void write(RunDirectory run) throws IOException {
    JsonFiles.write(run.hostJson(), this);
  }

  /** Describes each part of the platform that is different now. */
  List<String> platformChanges() {
    return Maps.difference(platform, currentPlatform()).entriesDiffering().entrySet().stream()
        .map(part ->
            "%s (was %s, is %s)"
                .formatted(
                    part.getKey(), part.getValue().leftValue(), part.getValue().rightValue()))
        .toList();
  }

  /** Names the files that are different or missing now. */
  List<String> fileChanges(MovedFiles moved, Optional<RestoredFiles> restored) {
    List<String> changes = new ArrayList<>();
    files.forEach((file, checksum) -> {
      Optional<Path> found = moved.find(Path.of(file), restored);
      if (found.isEmpty()) {
        changes.add(file + " (missing)");
      } else if (!Checksums.matches(found.get(), checksum)) {
        changes.add(ShellCommand.portablePath(found.get()));
      }
    });
    return changes;
  }

  /** Names the files whose content {@code original} did not use. */
  List<String> filesUnknownTo(HostInputs original) {
    Set<String> known = new TreeSet<>(original.files.values());
    return files.keySet().stream()
        .filter(file -> !known.contains(files.get(file)))
        .map(file -> ShellCommand.portablePath(Path.of(file)))
        .toList();
  }
}
