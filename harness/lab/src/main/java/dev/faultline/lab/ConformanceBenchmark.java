package dev.faultline.lab;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.ExternalCommand;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.simulation.programs.ScratchPaths;
import dev.faultline.harness.simulation.programs.SingleProgram;
import dev.faultline.harness.system.Launch;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs the installed test suites of CPython and Go, both natively and in the Linux simulator. */
@Command(
    name = "conformance",
    description = {
      "Count the tests of CPython and Go that pass natively, and also in the Linux simulator.",
      "On Debian, install libpython3.N-testsuite, golang-go and iproute2."
    })
public final class ConformanceBenchmark extends LabCommand {

  private static final String PYTHON_SUITE_PREFIX = "test_";
  private static final String RUNNER_SCRIPT = "run_suite.py";
  private static final int NOBODY_UID = 65534;
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  /** Runs a command as the simulator's user, in namespaces that have only a loopback interface. */
  private static final List<String> ISOLATION_COMMAND =
      List.of(
          "unshare",
          "--map-root-user",
          "--net",
          "--pid",
          "--mount-proc",
          "--kill-child",
          "sh",
          "-c",
          "ip link set lo up && unshare --map-user=1000 --map-group=1000 \"$@\"; exit",
          "sh");

  private static final List<String> DROP_ROOT_COMMAND =
      List.of("setpriv", "--reuid=" + NOBODY_UID, "--regid=" + NOBODY_UID, "--clear-groups");

  @Parameters(
      paramLabel = "SUITE",
      description =
          "CPython test modules, such as test_os, or Go packages. Default: those about system calls")
  List<String> suites =
      List.of(
          "test_asyncio.test_sendfile",
          "test_epoll",
          "test_fcntl",
          "test_file_eintr",
          "test_fileio",
          "test_mmap",
          "test_os",
          "test_poll",
          "test_posix",
          "test_resource",
          "test_select",
          "test_selectors",
          "test_signal",
          "test_socket",
          "test_subprocess",
          "test_threading",
          "test_time",
          "test_wait3",
          "test_wait4",
          "os",
          "os/signal",
          "net",
          "sync",
          "time");

  @Option(
      names = "--tests",
      paramLabel = "REGEX",
      description = "run only the tests whose names match")
  String pattern = ".";

  @Option(
      names = "--python-path",
      paramLabel = "DIR",
      description = "directory with CPython's 'test' package, if that is not installed")
  @Nullable Path pythonPath;

  @Override
  public Integer call() throws IOException {
    // The names are short, because tests bind Unix sockets below these directories.
    Path scratchDirectory = Files.createTempDirectory("suites");
    try (InputStream runner =
        Objects.requireNonNull(ConformanceBenchmark.class.getResourceAsStream(RUNNER_SCRIPT))) {
      Files.setPosixFilePermissions(scratchDirectory, PosixFilePermissions.fromString("rwxr-xr-x"));
      Files.copy(runner, scratchDirectory.resolve(RUNNER_SCRIPT));
      out().println("suite             native  simulated    ratio");
      int total = 0;
      int failed = 0;
      for (String suite : suites) {
        List<String> goBinaryAndDirectory =
            suite.startsWith(PYTHON_SUITE_PREFIX) ? List.of() : compileGo(suite, scratchDirectory);
        SuiteResults real =
            runNatively(
                suiteCommand(scratchDirectory, suite, 0, goBinaryAndDirectory), scratchDirectory);
        require(!real.passed().isEmpty(), "no test of " + suite + " passes natively");
        SuiteResults simulated = new SuiteResults();
        while (simulated.add(
            simulate(
                suiteCommand(scratchDirectory, suite, simulated.size(), goBinaryAndDirectory),
                scratchDirectory))) {
          out().println("the simulator hung or failed; continuing with the next test");
        }
        List<String> regressions = simulated.regressionsFrom(real);
        printRow(suite, real.passed().size(), regressions.size());
        regressions.forEach(line -> out().println("  " + line));
        total += real.passed().size();
        failed += regressions.size();
      }
      printRow("all", total, failed);
      return 0;
    } finally {
      FileTree.delete(scratchDirectory);
    }
  }

  private void printRow(String suite, int passedNatively, int failedInSimulator) {
    out()
        .printf(
            Locale.ROOT,
            "%-16s %7d %10d %7.1f%%%n",
            suite,
            passedNatively,
            passedNatively - failedInSimulator,
            100.0 * (passedNatively - failedInSimulator) / passedNatively);
  }

  /** Returns the test binary of a Go package, and the directory in which it must run. */
  private List<String> compileGo(String goPackage, Path scratchDirectory) throws IOException {
    String binary = scratchDirectory.resolve(goPackage.replace('/', '-') + ".test").toString();
    runForOutput(
        List.of(
            "env",
            "CGO_ENABLED=0",
            "go",
            "test",
            "-vet=off",
            "-tags=timetzdata",
            "-c",
            "-o",
            binary,
            goPackage),
        scratchDirectory);
    return List.of(
        binary,
        runForOutput(List.of("go", "list", "-f", "{{.Dir}}", goPackage), scratchDirectory).strip());
  }

  private List<String> suiteCommand(
      Path scratchDirectory, String suite, int firstTestIndex, List<String> goBinaryAndDirectory) {
    List<String> command =
        new ArrayList<>(List.of("/usr/bin/env", "-i", "PATH=/usr/bin:/bin", "LANG=C.UTF-8"));
    if (pythonPath != null) {
      command.add("PYTHONPATH=" + pythonPath.toAbsolutePath());
    }
    command.addAll(
        List.of(
            "python3",
            "-B",
            scratchDirectory.resolve(RUNNER_SCRIPT).toString(),
            suite,
            pattern,
            Integer.toString(firstTestIndex)));
    command.addAll(goBinaryAndDirectory);
    return command;
  }

  private SuiteResults runNatively(List<String> command, Path scratchDirectory) throws IOException {
    Path work = Files.createTempDirectory(scratchDirectory, "n");
    List<String> isolated = new ArrayList<>();
    if ((int) Files.getAttribute(work, "unix:uid") == 0) {
      Files.setAttribute(work, "unix:uid", NOBODY_UID);
      isolated.addAll(DROP_ROOT_COMMAND);
    }
    isolated.addAll(ISOLATION_COMMAND);
    isolated.addAll(command);
    SuiteResults results = new SuiteResults();
    results.add(runForOutput(isolated, work));
    return results;
  }

  private String runForOutput(List<String> command, Path directory) throws IOException {
    ExternalCommand.Result result =
        new ExternalCommand(command, TIMEOUT).directory(directory).run();
    require(result.exitCode() == 0, String.join(" ", command) + " failed:\n" + result.output());
    return result.output();
  }

  /**
   * Returns the output of a simulated command. A child JVM runs it, in case the simulator hangs.
   */
  private String simulate(List<String> command, Path scratchDirectory) throws IOException {
    Path log = Files.createFile(Files.createTempDirectory(scratchDirectory, "s").resolve("log"));
    List<String> java =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                ConformanceBenchmark.class.getName(),
                log.toString()));
    java.addAll(command);
    try {
      out().print(new ExternalCommand(java, TIMEOUT).run().output());
    } catch (ExternalCommand.TimedOutException e) {
      out().println(e.getMessage());
    }
    return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
  }

  /** The entry point of the child JVM, whose arguments are a log file and a command. */
  public static void main(String[] arguments) throws EnvironmentException, IOException {
    Path log = Path.of(arguments[0]);
    Launch launch = new Launch(List.of(arguments).subList(1, arguments.length), Map.of());
    Path data = Files.createDirectory(log.resolveSibling("data"));
    System.exit(
        new SingleProgram("n1", launch, List.of(), ScratchPaths.unchanged(data), data, log)
            .run(Duration.ofDays(1), _ -> {}, _ -> {})
            .orElse(1));
  }
}
