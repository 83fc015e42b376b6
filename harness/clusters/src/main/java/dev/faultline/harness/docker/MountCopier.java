package dev.faultline.harness.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.LogConfig;
import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.MountType;
import com.github.dockerjava.api.model.VolumeOptions;
import dev.faultline.harness.EnvironmentException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Copies a host path or an external volume into a volume of the run.
 *
 * <p>A short-lived container does the copying, with the source mounted read-only. Unlike this
 * process, it can read files that a server wrote as another user, and can preserve their owners.
 *
 * @param labels the run's labels, by which the container is removed after a crash
 */
record MountCopier(DockerClient client, Map<String, String> labels) {

  /** The name of the copy inside the volume if the source is a single file. */
  static final String SINGLE_FILE_NAME = "file";

  private static final int MAX_FILES = 200_000;
  private static final long TIMEOUT_MINUTES = 15;
  private static final int LOG_TAIL_LINES = 5;

  // Exit codes of the script.
  private static final int TOO_MANY_FILES = 101;
  private static final int SPECIAL_FILE = 102;
  private static final int TOO_LARGE = 103;

  /**
   * Arguments: the file limit, the byte limit, then the subdirectories to create. The file count
   * comes first because it stops early, which bounds the other passes. Sparse files count with
   * their full length, since cp fills their holes.
   */
  private static final String SCRIPT =
      """
      set -eu
      max_files=$1 max_bytes=$2
      shift 2
      if [ -e /source ]; then
        [ "$(find /source | head -n $((max_files + 1)) | wc -l)" -le "$max_files" ] || exit 101
        special=$(find /source -type s -o -type b -o -type c | head -n 1)
        [ -z "$special" ] || { printf '%s' "${special#/source/}"; exit 102; }
        bytes=$(find /source -type f -exec stat -c %s {} + | awk '{n += $1} END {printf "%.0f", n}')
        [ "$bytes" -le "$max_bytes" ] || { printf '%s' "$bytes"; exit 103; }
        if [ -d /source ]; then
          cp -a /source/. /copy/
          chown "$(stat -c %u:%g /source)" /copy
          chmod "$(stat -c %a /source)" /copy
        else
          cp -a /source /copy/file
        fi
      fi
      for directory; do [ -e "/copy/$directory" ] || mkdir -p "/copy/$directory"; done
      """;

  /**
   * Fills {@code volume}. Blocks.
   *
   * @param sourceDescription what messages call the source
   * @param source the type and source of a mount; empty if there is nothing to copy
   * @param subpaths relative paths that are created as directories if the source lacks them
   * @throws EnvironmentException if the source is too large or cannot be copied
   */
  void copy(
      String sourceDescription,
      Optional<Mount> source,
      String volume,
      List<String> subpaths,
      long maxBytes)
      throws EnvironmentException {
    List<Mount> mounts = new ArrayList<>();
    source.ifPresent(mount -> mounts.add(mount.withTarget("/source").withReadOnly(true)));
    mounts.add(
        new Mount()
            .withType(MountType.VOLUME)
            .withSource(volume)
            .withTarget("/copy")
            .withVolumeOptions(new VolumeOptions().withNoCopy(true)));
    List<String> command =
        new ArrayList<>(List.of("sh", "-c", SCRIPT, "copy", "" + MAX_FILES, "" + maxBytes));
    command.addAll(subpaths);
    String id =
        client
            .createContainerCmd(Pod.IMAGE)
            .withLabels(labels)
            .withCmd(command)
            .withHostConfig(
                HostConfig.newHostConfig()
                    .withNetworkMode("none")
                    .withLogConfig(new LogConfig(LogConfig.LoggingType.JSON_FILE))
                    .withMounts(mounts))
            .exec()
            .getId();
    try {
      client.startContainerCmd(id).exec();
      int exitCode =
          client.waitContainerCmd(id).start().awaitStatusCode(TIMEOUT_MINUTES, TimeUnit.MINUTES);
      if (exitCode != 0) {
        throw errorForExitCode(sourceDescription, exitCode, readLogTail(id), maxBytes);
      }
    } finally {
      DockerSweeper.remove(client, id);
    }
  }

  private static EnvironmentException errorForExitCode(
      String sourceDescription, int exitCode, String output, long maxBytes) {
    String prefix = "cannot copy " + sourceDescription + " for the run: ";
    String sizeAdvice =
        "Mount a smaller directory, or mount it read-only (:ro) so it needs no copy.";
    return switch (exitCode) {
      case TOO_MANY_FILES ->
          new EnvironmentException(
              prefix + String.format(Locale.ROOT, "it has more than %,d files", MAX_FILES),
              sizeAdvice);
      case SPECIAL_FILE ->
          new EnvironmentException(
              prefix + "it contains the socket or device " + output,
              "Stop the program that uses it and delete the file, or mount a directory without it.");
      case TOO_LARGE ->
          new EnvironmentException(
              prefix
                  + String.format(
                      Locale.ROOT,
                      "it holds %,d bytes, and the limit is %,d",
                      Long.parseLong(output.lines().toList().getLast()),
                      maxBytes),
              sizeAdvice
                  + " To raise the limit, add 'x-faultline: {max-copy-size: 10g}' to the service.");
      default ->
          new EnvironmentException(
              prefix + output,
              "Check that no program is writing to it, and that Docker has enough disk space.");
    };
  }

  private String readLogTail(String containerId) {
    CapturedOutput output = new CapturedOutput();
    try {
      client
          .logContainerCmd(containerId)
          .withStdOut(true)
          .withStdErr(true)
          .withTail(LOG_TAIL_LINES)
          .exec(output)
          .awaitCompletion(TIMEOUT_MINUTES, TimeUnit.MINUTES);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return output.text().strip();
  }
}
