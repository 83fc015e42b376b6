package dev.faultline.harness.unmodified;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.harness.simulation.programs.ClientHost;
import dev.faultline.harness.simulation.programs.NodePrograms;
import dev.faultline.harness.simulation.programs.PatchedJvm;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.harness.unmodified.hooks.FileHooks;
import dev.faultline.harness.unmodified.hooks.Hooks;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

/** Builds the command line of a patched JVM, and is the main class of that JVM. */
public final class PatchedJvmLauncher implements PatchedJvm {

  /**
   * The JDK feature release whose private members the patch relies on. Later releases may differ.
   */
  static final int JDK_FEATURE_VERSION = 25;

  private static final List<String> OPENED_PACKAGES =
      List.of(
          "java.base/java.lang",
          "java.base/java.util",
          "java.base/java.util.concurrent",
          "java.base/jdk.internal.random",
          "java.base/sun.nio.ch",
          "java.net.http/jdk.internal.net.http");

  /** Prefixes of the heap and JIT options that the child JVM inherits from this one. */
  private static final List<String> INHERITED_OPTIONS =
      List.of("-Xm", "-XX:TieredStopAtLevel=", "-XX:CompileThresholdScaling=");

  /** Creates an instance. Called by ServiceLoader. */
  public PatchedJvmLauncher() {}

  @Override
  public boolean isThisJvmPatched() {
    return Hooks.definer != null;
  }

  @Override
  public boolean isSimulatedThread() {
    return Hooks.isSimulated();
  }

  @Override
  public Simulator simulator(SystemDescription system, SystemOptions options, Launch launch)
      throws EnvironmentException {
    JavaCommand.of(launch);
    return new JavaSimulator(system, options);
  }

  @Override
  public ClientHost.Provider clientThreads() {
    return JavaClientHost.PROVIDER;
  }

  @Override
  public List<String> command(String main, List<String> arguments, Compilers compilers)
      throws EnvironmentException {
    if (Runtime.version().feature() != JDK_FEATURE_VERSION) {
      throw new EnvironmentException(
          "simulating unmodified servers requires Java "
              + JDK_FEATURE_VERSION
              + ", but this is Java "
              + Runtime.version(),
          NodePrograms.JAVA_REMEDY);
    }
    Path patch = getOrCreatePatchDirectory();
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    List<String> modules = patchedModules(patch);
    for (String module : modules) {
      command.add("--patch-module=" + module + "=" + patch.resolve(module));
    }
    for (String opened : OPENED_PACKAGES) {
      command.add("--add-opens=" + opened + "=ALL-UNNAMED");
    }
    String hooks = Hooks.class.getPackageName();
    command.add("--add-exports=java.base/" + hooks + "=ALL-UNNAMED," + String.join(",", modules));
    command.addAll(
        List.of(
            "--enable-native-access=ALL-UNNAMED",
            "--enable-preview", // For the processes that are started with it.
            "--sun-misc-unsafe-memory-access=allow",
            "-Djdk.net.hosts.file=" + patch.resolve(JavaPatch.HOSTS),
            "-Djdk.trackAllThreads=false",
            "-Dfaultline.keeps-classes=true",
            "-Djdk.console=java.base",
            "-Djfr.unsupported.vm=true", // JFR would record all processes as one.
            // HttpURLConnection would share keep-alive connections between processes and runs.
            "-Dhttp.keepAlive=false",
            "-XX:ActiveProcessorCount=2",
            "-XX:+UseSerialGC",
            // C2 would otherwise drop the messages and stack traces of exceptions, at an
            // unpredictable time.
            "-XX:-OmitStackTraceInFastThrow",
            // The simulator cannot control when finalizers run.
            "--finalization=disabled",
            // Nor can it control when soft references are cleared, which depends on the time since
            // their last use.
            "-XX:SoftRefLRUPolicyMSPerMB=" + Integer.MAX_VALUE));
    if (compilers == Compilers.FIRST) {
      command.add("-XX:TieredStopAtLevel=1");
      // Switching to and from a thread is slow until its main loop has been compiled.
      command.add("-XX:CompileThresholdScaling=0.1");
    } else {
      // C2 competes with the other workers, so it compiles only the hottest methods, and inlines
      // less.
      command.addAll(
          List.of(
              "-XX:Tier4InvocationThreshold=50000",
              "-XX:Tier4MinInvocationThreshold=6000",
              "-XX:Tier4CompileThreshold=150000",
              "-XX:Tier4BackEdgeThreshold=400000",
              "-XX:MaxInlineLevel=5",
              "-XX:InlineSmallCode=600",
              "-XX:FreqInlineSize=80",
              "-XX:LoopUnrollLimit=0"));
    }
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option -> INHERITED_OPTIONS.stream().anyMatch(option::startsWith))
        .forEach(command::add);
    // Build tools set these without command-line options.
    System.getProperties().stringPropertyNames().stream()
        .filter(name -> name.startsWith("faultline."))
        .sorted()
        .map(name -> "-D" + name + "=" + System.getProperty(name))
        .forEach(command::add);
    command.add("-cp");
    command.add(System.getProperty("java.class.path"));
    command.add(PatchedJvmLauncher.class.getName());
    command.add(main);
    command.addAll(arguments);
    return command;
  }

  @Override
  public Map<String, Boolean> methodCoverage() {
    return MethodCoverageInstrumenter.coverage();
  }

  private static List<String> patchedModules(Path patchDirectory) throws EnvironmentException {
    try (Stream<Path> folders = Files.list(patchDirectory)) {
      return folders
          .map(folder -> folder.getFileName().toString())
          .filter(name -> !name.equals(JavaPatch.HOSTS))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw patchWriteException(e);
    }
  }

  private static Path getOrCreatePatchDirectory() throws EnvironmentException {
    try {
      return JavaPatch.getOrCreate(FileTree.cacheDirectory());
    } catch (JavaPatch.UnsupportedJdkException e) {
      throw new EnvironmentException(
          "this JDK cannot simulate unmodified servers: "
              + Runtime.version()
              + " has no "
              + e.getMessage(),
          "Use another release of Java " + JDK_FEATURE_VERSION + ", or --cluster process.",
          e);
    } catch (IOException e) {
      throw patchWriteException(e);
    }
  }

  private static EnvironmentException patchWriteException(IOException e) {
    return new EnvironmentException(
        "cannot write the instrumented JDK classes to " + FileTree.cacheDirectory() + ": " + e,
        "Make the directory writable, or set XDG_CACHE_HOME to another one.",
        e);
  }

  /**
   * Prepares this JVM for simulation, then runs the main class named by the first argument with the
   * remaining arguments.
   */
  public static void main(String[] arguments) throws Throwable {
    Hooks.prepare();
    JavaRandomness.install();
    Hooks.definer = new Rewriter();
    System.setIn(new BlockingInput());
    System.setOut(new PrintStream(new PerProcessOutput(System.out), true, StandardCharsets.UTF_8));
    System.setErr(new PrintStream(new PerProcessOutput(System.err), true, StandardCharsets.UTF_8));
    try {
      Method main = Class.forName(arguments[0]).getMethod("main", String[].class);
      main.setAccessible(true); // Its class need not be public.
      main.invoke(null, (Object) Arrays.copyOfRange(arguments, 1, arguments.length));
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  /** A standard input on which reads block forever. This JVM itself reads no input. */
  private static final class BlockingInput extends InputStream {

    @Override
    public int read() throws IOException {
      try {
        new CountDownLatch(1).await();
        return -1;
      } catch (InterruptedException e) {
        throw new InterruptedIOException("interrupted");
      }
    }

    @Override
    public int read(byte[] data, int from, int length) throws IOException {
      return read();
    }
  }

  /**
   * Routes output to the log of the current simulated process, or to the real stream outside the
   * simulation.
   */
  private static final class PerProcessOutput extends OutputStream {

    private final PrintStream realStream;

    PerProcessOutput(PrintStream realStream) {
      this.realStream = realStream;
    }

    private OutputStream currentTarget() {
      FileHooks.chargeCall();
      return Hooks.isSimulated() ? JavaThreadScheduler.current().process().output() : realStream;
    }

    @Override
    public void write(int value) throws IOException {
      currentTarget().write(value);
    }

    @Override
    public void write(byte[] data, int from, int length) throws IOException {
      currentTarget().write(data, from, length);
    }

    @Override
    public void flush() throws IOException {
      if (!Hooks.isSimulated()) {
        realStream.flush();
      }
    }
  }
}
