package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Fcntl.O_APPEND;
import static dev.faultline.harness.linux.abi.Fcntl.O_RDONLY;
import static dev.faultline.harness.linux.abi.Fcntl.O_WRONLY;
import static dev.faultline.harness.linux.abi.Signal.SIGQUIT;
import static dev.faultline.harness.linux.abi.Signal.SIZEOF_SIGACTION;
import static dev.faultline.harness.linux.abi.SystemCall.CHDIR;
import static dev.faultline.harness.linux.abi.SystemCall.DUP2;
import static dev.faultline.harness.linux.abi.SystemCall.RT_SIGACTION;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import com.google.common.base.Splitter;
import dev.faultline.harness.linux.fs.ContainerFileSystem;
import dev.faultline.harness.linux.fs.LinuxDisk;
import dev.faultline.harness.linux.fs.MachineFiles;
import dev.faultline.harness.linux.trace.InjectedCalls;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.simulation.programs.NodeContainer;
import dev.faultline.harness.system.Launch;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A program that is about to start in a container, as {@code docker run} or {@code docker exec}
 * would start it.
 */
final class ContainerProgram {
  private static final String DEFAULT_PATH =
      "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

  private static final int ANY_EXECUTE_BIT = 0111;
  private static final int MAX_ACCOUNT_FILE_BYTES = 16 << 20;

  private final ContainerFileSystem files;
  private final List<String> arguments;
  private final ContainerUser user;
  private final Map<String, String> environment = new LinkedHashMap<>();

  ContainerProgram(ContainerFileSystem files, Launch launch) throws IOException {
    NodeContainer container = files.definition();
    this.files = files;
    this.arguments = launch.words();
    environment.put("PATH", DEFAULT_PATH);
    environment.put("HOSTNAME", container.hostName());
    environment.putAll(container.image().configuration().environment());
    environment.putAll(container.launch().environment());
    environment.putAll(launch.environment());
    this.user =
        ContainerUser.resolve(
            container.user(),
            container.privileges().extraGroups(),
            readIfPresent(files, "/etc/passwd"),
            readIfPresent(files, "/etc/group"));
    if (environment.getOrDefault("HOME", "").isEmpty()) {
      environment.put("HOME", user.home());
    }
  }

  private static String readIfPresent(ContainerFileSystem files, String name) throws IOException {
    Path path = files.resolve(Path.of(name));
    Path file = files.onHost(path);
    if (MachineFiles.isKernelFile(path) || !Files.isRegularFile(file, NOFOLLOW_LINKS)) {
      return "";
    }
    try (InputStream in = Files.newInputStream(file, NOFOLLOW_LINKS)) {
      return new String(in.readNBytes(MAX_ACCOUNT_FILE_BYTES), UTF_8);
    }
  }

  ThreadCredentials credentials() {
    return user.credentials(files.definition().privileges());
  }

  Path workingDirectory() {
    return Path.of("/").resolve(files.definition().workingDirectory());
  }

  /**
   * Executes the program in a process that has entered the container.
   *
   * @param output the file in the container to which standard output and standard error are
   *     appended
   */
  void execute(InjectedCalls calls, LinuxDisk disk, Path output) throws IOException {
    Path executable = findExecutable();
    disk.beforeExec(files.resolve(workingDirectory().resolve(executable)));
    calls.callOrThrow("stdin", DUP2, calls.open(Path.of("/dev/null"), O_RDONLY), 0);
    calls.callOrThrow("stdout", DUP2, calls.open(output, O_WRONLY | O_APPEND), 1);
    calls.callOrThrow("stderr", DUP2, 1, 2);
    calls.callOrThrow(workingDirectory(), CHDIR, calls.copyString(workingDirectory()));
    // If the host's shell is bash, it ignores this signal, and the program would inherit that.
    calls.callOrThrow(
        "SIGQUIT",
        RT_SIGACTION,
        SIGQUIT,
        calls.copyStruct(Structs.allocate(SIZEOF_SIGACTION)),
        0,
        Long.BYTES);
    long error =
        calls.execve(
            executable,
            arguments,
            environment.entrySet().stream()
                .map(each -> each.getKey() + "=" + each.getValue())
                .toList());
    if (error == -Errno.ENOENT) {
      throw notFound("the interpreter or dynamic loader of " + executable);
    }
    if (error < 0) {
      throw new IOException(
          "cannot execute %s in the image %s: %s"
              .formatted(
                  executable, files.definition().image().reference(), Errno.name((int) error)));
    }
  }

  /** Searches as execvp(3) does. */
  private Path findExecutable() throws IOException {
    if (arguments.isEmpty()) {
      throw notFound("a command to start");
    }
    String name = arguments.getFirst();
    boolean isPath = name.contains("/");
    for (String directory :
        Splitter.on(':').split(isPath ? "" : environment.getOrDefault("PATH", ""))) {
      Path candidate = Path.of(directory).resolve(name);
      Path file = files.onHost(files.resolve(workingDirectory().resolve(candidate)));
      if (Files.isRegularFile(file, NOFOLLOW_LINKS)
          && (isPath
              || ((int) Files.getAttribute(file, "unix:mode", NOFOLLOW_LINKS) & ANY_EXECUTE_BIT)
                  != 0)) {
        return candidate;
      }
    }
    throw notFound("the program " + name);
  }

  private FileNotFoundException notFound(String what) {
    return new FileNotFoundException(
        "the image " + files.definition().image().reference() + " lacks " + what);
  }
}
