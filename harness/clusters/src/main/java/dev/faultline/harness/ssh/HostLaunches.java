package dev.faultline.harness.ssh;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import com.google.common.io.MoreFiles;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.Seed;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.ClusterLayout;
import dev.faultline.harness.cluster.NodeProvisioning;
import dev.faultline.harness.disk.DiskAgent;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.file.SystemFile;
import dev.faultline.harness.system.model.MembershipChanges;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Translates the commands that would start nodes on this machine into commands for their hosts.
 *
 * @param files the local files that the commands refer to
 * @param directory the local directory in which each node's initial files are prepared
 */
record HostLaunches(ClusterLayout layout, UploadedFiles files, Path directory) {

  private static final String LOCAL_JAVA_PATH =
      Path.of(System.getProperty("java.home"), "bin", "java").toString();

  /** An ahead-of-time cache is valid only on the machine that wrote it. */
  private static final String AOT_OPTION = "-XX:AOT";

  /** The options of {@code java} whose value lists jars to execute. */
  private static final Set<String> JAR_OPTIONS =
      ImmutableSet.of("-jar", "-cp", "-classpath", "--class-path");

  private static final Splitter CLASS_PATH_SPLITTER =
      Splitter.on(File.pathSeparatorChar).omitEmptyStrings();

  /**
   * Allows the upload of the system files' folders, plugins, and Faultline's own files: its class
   * path, the libraries that it has fetched and the drivers that it has compiled.
   *
   * @param runDirectory the run directory on the hosts
   */
  static HostLaunches of(
      ClusterLayout layout, SshSettings settings, Path directory, String runDirectory)
      throws IOException, EnvironmentException {
    UploadedFiles files = new UploadedFiles(runDirectory, uploadLimitBytes());
    for (Path folder : systemFolders(settings)) {
      // Results are often stored below the system's folder. They contain the run's TLS keys.
      Path run = layout.dataDirectory().toRealPath().resolve("..").normalize();
      Set<Path> results = ImmutableSet.copyOf(List.of(run, run.resolve("..").normalize()));
      files.allow(folder, file -> !results.contains(file) && !file.endsWith(".git"));
    }
    List<Path> code = new ArrayList<>(settings.plugins());
    CLASS_PATH_SPLITTER
        .split(System.getProperty("java.class.path") + File.pathSeparator + DiskAgent.classPath())
        .forEach(entry -> code.add(Path.of(entry)));
    for (String cache : List.of("libraries", "drivers")) {
      if (Files.isDirectory(FileTree.cacheDirectory().resolve(cache))) {
        MoreFiles.listFiles(FileTree.cacheDirectory().resolve(cache)).forEach(code::add);
      }
    }
    code.forEach(path -> files.allow(path, _ -> true));
    return new HostLaunches(layout, files, directory);
  }

  /** Returns the folders of the system file and of the files that its roles include. */
  private static List<Path> systemFolders(SshSettings settings) throws IOException {
    List<Path> files = new ArrayList<>();
    if (settings.systemFile().isPresent()) {
      files.add(settings.systemFile().get());
      SystemFile.parse(files.getFirst())
          .roles()
          .ifPresent(roles -> files.addAll(roles.includedFiles()));
    }
    return files.stream()
        .map(file -> file.toAbsolutePath().normalize().resolveSibling(""))
        .distinct()
        .toList();
  }

  private static long uploadLimitBytes() throws EnvironmentException {
    String megabytes = System.getenv().getOrDefault(UploadedFiles.LIMIT_VARIABLE, "");
    if (!megabytes.matches("\\d{0,9}")) {
      throw new EnvironmentException(
          "%s is '%s', which is not a number".formatted(UploadedFiles.LIMIT_VARIABLE, megabytes),
          "Set it to a size in megabytes, such as 200.");
    }
    return megabytes.isEmpty()
        ? UploadedFiles.DEFAULT_LIMIT_BYTES
        : Long.parseLong(megabytes) * 1_000_000;
  }

  /** Registers the local files that {@code node} needs, also when it joins the cluster later. */
  void registerUploads(NodeAddresses node) throws EnvironmentException {
    for (NodeAddresses start :
        layout.system().abilityOfAnyRole(MembershipChanges.class).isPresent()
            ? List.of(node, node.joining(layout.nodes()))
            : List.of(node)) {
      var _ = remoteLaunch(start);
      var _ = initialFileContentsByPath(start);
    }
    if (layout.disksCanFail()) {
      var _ = files.rewrite(DiskAgent.classPath());
    }
  }

  /** Mounts a faulty disk for {@code node}. Returns null if the run has no disk faults. */
  @Nullable HostDisk mountDisk(SshHost host, String node, ClusterEvents events)
      throws IOException, EnvironmentException {
    if (!layout.disksCanFail()) {
      return null;
    }
    List<String> command =
        List.of(
            locate(host, LOCAL_JAVA_PATH),
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData", // This option and the next keep all files in the run directory.
            "-Djna.tmpdir=" + host.directory(),
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            files.rewrite(DiskAgent.classPath()),
            DiskAgent.class.getName(),
            host.directory() + "/" + node,
            host.directory() + "/session",
            Long.toString(new Seed(layout.linkSeed()).fork("disk/" + node).random().nextLong()));
    try {
      return new HostDisk(host, command, node, events);
    } catch (IOException e) {
      throw new EnvironmentException(
          String.valueOf(e.getMessage()),
          "Fix that on the host, or remove 'disk' from --faults.",
          e);
    }
  }

  /** Returns the node's command with the paths on its host, and registers the files to upload. */
  private Launch remoteLaunch(NodeAddresses node) throws EnvironmentException {
    Launch local = layout.system().process(node, layout.options());
    List<String> argv = new ArrayList<>(local.words());
    argv.removeIf(argument -> argument.startsWith(AOT_OPTION));
    File program = new File(argv.getFirst());
    if (argv.getFirst().contains("/")
        && program.isFile()
        && !argv.getFirst().equals(LOCAL_JAVA_PATH)) {
      argv.set(0, program.getAbsolutePath());
      files.allowCode(argv.getFirst());
    }
    for (int i = 1; i < argv.size(); i++) {
      if (JAR_OPTIONS.contains(argv.get(i - 1))) {
        CLASS_PATH_SPLITTER
            .splitToStream(argv.get(i))
            .filter(entry -> entry.endsWith(".jar") || entry.endsWith("/*"))
            .forEach(entry -> files.allowCode(entry.replaceFirst("/\\*$", "")));
      }
    }
    argv.replaceAll(
        argument -> argument.equals(LOCAL_JAVA_PATH) ? LOCAL_JAVA_PATH : files.rewrite(argument));
    return new Launch(argv, rewriteLocalPathsInValues(local.environment()));
  }

  private Map<String, String> initialFileContentsByPath(NodeAddresses node) {
    return rewriteLocalPathsInValues(layout.system().files(node, layout.options()));
  }

  private Map<String, String> rewriteLocalPathsInValues(Map<String, String> texts) {
    return new LinkedHashMap<>(Maps.transformValues(texts, files::rewrite));
  }

  /** Checks that {@code host} has what {@code node} needs, and returns its first-start setup. */
  HostNode.Setup setup(SshHost host, NodeAddresses node) throws IOException, EnvironmentException {
    String missing =
        host.call(
            Stream.concat(Stream.of("missing_files"), files.requiredOnHost().stream())
                .toArray(String[]::new));
    if (!missing.isEmpty()) {
      throw new EnvironmentException(
          "not found on %s: %s".formatted(host.name(), missing),
          "Install what %s needs on the host. Files in system directories are not uploaded."
              .formatted(layout.system().name()));
    }
    List<String> planned = remoteLaunch(node).words();
    String program = locate(host, planned.getFirst());
    String java =
        planned.contains(LOCAL_JAVA_PATH) ? locate(host, LOCAL_JAVA_PATH) : LOCAL_JAVA_PATH;
    return members -> {
      uploadInitialFiles(host, node.joining(members));
      try {
        Launch launch = remoteLaunch(node.joining(members));
        List<String> argv = new ArrayList<>(launch.words());
        argv.replaceAll(argument -> argument.equals(LOCAL_JAVA_PATH) ? java : argument);
        argv.set(0, program);
        return new Launch(argv, launch.environment());
      } catch (EnvironmentException e) {
        throw new IOException(e.getMessage(), e);
      }
    };
  }

  private void uploadInitialFiles(SshHost host, NodeAddresses node) throws IOException {
    Path data = directory.resolve(node.node());
    FileTree.delete(data);
    NodeProvisioning.writeFiles(initialFileContentsByPath(node), data);
    UploadArchive archive = new UploadArchive();
    archive.add(node.node(), data, _ -> true);
    if (layout.certificates().isPresent()) {
      archive.add("tls", layout.certificates().get().directoryOf(node.node()), _ -> true);
    }
    Path tar = directory.resolve(node.node() + ".tar");
    archive.writeTo(tar);
    host.files().unpack(tar);
  }

  /** Returns the path of {@code program} on {@code host}. */
  private String locate(SshHost host, String program) throws IOException, EnvironmentException {
    if (program.equals(LOCAL_JAVA_PATH)) {
      String release = Integer.toString(Runtime.version().feature());
      String java = host.call("find_java", release, LOCAL_JAVA_PATH);
      if (java.isEmpty()) {
        throw new EnvironmentException(
            "Java %s or later is not installed on %s".formatted(release, host.name()),
            "Install it there. Hosts need at least the Java version that runs Faultline.");
      }
      return java;
    }
    String found = host.call("find_program", program);
    if (found.isEmpty()) {
      throw new EnvironmentException(
          "the program %s was not found on %s".formatted(program, host.name()),
          "Install it on the host, or use --program to name a local file to upload.");
    }
    return found;
  }
}
