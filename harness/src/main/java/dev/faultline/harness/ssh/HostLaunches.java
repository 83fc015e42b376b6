package dev.faultline.harness.ssh;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.Seed;
import dev.faultline.harness.cluster.ClusterLayout;
import dev.faultline.harness.cluster.ClusterLayout.NodeCertificates;
import dev.faultline.harness.cluster.FirstStart;
import dev.faultline.harness.disk.DiskAgent;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeAddresses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the commands by which nodes would be started on this machine into those for their hosts.
 *
 * @param files what they name and hosts need not have
 * @param directory where files for each node are put together
 */
record HostLaunches(ClusterLayout layout, BroughtFiles files, Path directory) {

  private static final String JAVA =
      Path.of(System.getProperty("java.home"), "bin", "java").toString();

  /** A cache of classes fits only the machine that wrote it. */
  private static final String CACHE = "-XX:AOT";

  /** Finds out what has to be brought for {@code node}. */
  void plan(NodeAddresses node) throws IOException, EnvironmentException {
    var unused = placed(node);
    for (String text : layout.system().files(node, layout.options()).values()) {
      var unused2 = files.placed(text);
    }
    if (layout.disksCanFail()) {
      var unused3 = files.placed(DiskAgent.classPath());
    }
  }

  /** Has a disk mounted for {@code node} at {@code host}; null if the machine's own will do. */
  @Nullable HostDisk disk(SshHost host, String node) throws IOException, EnvironmentException {
    if (!layout.disksCanFail()) {
      return null;
    }
    List<String> command =
        List.of(
            program(host, JAVA),
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData", // That and the next leave no file outside the run's directory.
            "-Djna.tmpdir=" + host.directory(),
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            files.placed(DiskAgent.classPath()),
            DiskAgent.class.getName(),
            host.directory() + "/" + node,
            host.directory() + "/session",
            Long.toString(new Seed(layout.linkSeed()).fork("disk/" + node).random().nextLong()));
    try {
      return new HostDisk(host, command);
    } catch (IOException e) {
      throw new EnvironmentException(
          String.valueOf(e.getMessage()), "Leave 'disk' out of --faults, or change that.", e);
    }
  }

  private Launch placed(NodeAddresses node) throws IOException, EnvironmentException {
    Launch launch = layout.system().process(node, layout.options());
    List<String> words = new ArrayList<>();
    for (String word : launch.words()) {
      if (!word.startsWith(CACHE)) {
        words.add(word.equals(JAVA) ? JAVA : files.placed(word));
      }
    }
    Map<String, String> environment = new LinkedHashMap<>();
    for (Map.Entry<String, String> variable : launch.environment().entrySet()) {
      environment.put(variable.getKey(), files.placed(variable.getValue()));
    }
    return new Launch(words, environment);
  }

  /** Returns what prepares a start of {@code node} at {@code host}. */
  HostNode.Preparing at(SshHost host, NodeAddresses node) throws IOException, EnvironmentException {
    String missing =
        host.ask(
            Stream.concat(Stream.of("missing"), files.expected().stream()).toArray(String[]::new));
    if (!missing.isEmpty()) {
      throw new EnvironmentException(
          "there is no " + missing + " on " + host.name(),
          "Install there what " + layout.system().name() + " needs.");
    }
    List<String> planned = placed(node).words();
    String program = program(host, planned.getFirst());
    String java = planned.contains(JAVA) ? program(host, JAVA) : JAVA;
    return members -> {
      Path staging = directory.resolve(node.node());
      FileTree.delete(staging);
      Map<String, String> texts = new LinkedHashMap<>();
      for (Map.Entry<String, String> file :
          layout.system().files(node.joining(members), layout.options()).entrySet()) {
        texts.put(file.getKey(), files.placed(file.getValue()));
      }
      FirstStart.writeFiles(texts, staging.resolve(node.node()));
      if (layout.certificates().isPresent()) {
        NodeCertificates certificates = layout.certificates().get();
        Files.createSymbolicLink(
            staging.resolve("tls"), certificates.of(node.node()).toAbsolutePath());
      }
      host.files().unpack(BroughtFiles.pack(staging), ".");
      try {
        Launch launch = placed(node.joining(members));
        List<String> words = new ArrayList<>(launch.words());
        words.replaceAll(word -> word.equals(JAVA) ? java : word);
        words.set(0, program);
        return new Launch(words, launch.environment());
      } catch (EnvironmentException e) {
        throw new IOException(e.getMessage(), e);
      }
    };
  }

  /** Returns where {@code program} is on {@code host}. */
  private String program(SshHost host, String program) throws IOException, EnvironmentException {
    if (program.equals(JAVA)) {
      String release = Integer.toString(Runtime.version().feature());
      String java = host.ask("newest_java", release, JAVA);
      if (java.isEmpty()) {
        throw new EnvironmentException(
            "there is no Java %s on %s".formatted(release, host.name()),
            "Install it there, or a later one; Faultline runs on it here.");
      }
      return java;
    }
    String found = host.ask("where", program);
    if (found.isEmpty()) {
      throw new EnvironmentException(
          "there is no %s on %s".formatted(program, host.name()),
          "Install it there, or name it with --program.");
    }
    return found;
  }
}
