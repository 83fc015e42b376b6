package dev.faultline.harness.unmodified;

import com.google.common.base.Throwables;
import dev.faultline.harness.simulation.SimulatedClock;
import dev.faultline.harness.simulation.kernel.DescriptorOwner;
import dev.faultline.harness.simulation.programs.BusyNodeBackoff;
import dev.faultline.harness.simulation.programs.ScratchPaths;
import dev.faultline.harness.simulation.sites.CallSites;
import dev.faultline.harness.system.ProgramOutput;
import dev.faultline.harness.unmodified.hooks.FileHooks;
import dev.faultline.harness.unmodified.hooks.Hooks;
import dev.faultline.harness.unmodified.hooks.Jdk;
import dev.faultline.harness.unmodified.hooks.Statics;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.PlatformManagedObject;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ForkJoinPool;
import java.util.function.IntConsumer;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import org.jspecify.annotations.Nullable;

/**
 * One incarnation of a simulated Java process. It holds the per-process state, such as system
 * properties, environment, clock and standard output. The JVM and its loaded classes are shared
 * with other processes.
 */
final class JavaProcess implements Hooks.SimulatedProcess, DescriptorOwner {

  /** The only files outside its own directories that a process may open for writing. */
  private static final List<String> WRITABLE_DEVICES =
      List.of(
          "/dev/null", "/dev/zero", "/dev/random", "/dev/urandom", "/dev/stdout", "/dev/stderr");

  /** The kernel's limit for a chain of symbolic links; see path_resolution(7). */
  private static final int MAX_LINKS = 40;

  private static final int COMMON_POOL_THREADS = 2;

  /** The slots in use by live processes. Slot 0 is reserved for code outside the simulation. */
  private static final BitSet USED_SLOTS = BitSet.valueOf(new long[] {1});

  private final String name;
  private final SharedLoader loader;
  private final boolean hasPreview;

  /** This process's slot: its index into the per-process static state of shared classes. */
  private final int slot;

  private final Properties properties;
  private final Map<String, String> environment;
  private final Map<String, Object> settings = new LinkedHashMap<>();
  private final Path writableDirectory;
  private final Path realWritableDirectory;
  private final @Nullable JavaDisk disk;
  private @Nullable JavaSiteMonitor siteMonitor;
  private final SimulatedClock clock;
  private final PrintStream output;
  private final IntConsumer onExit;
  private final List<Runnable> tasksAwaitingResume = new ArrayList<>();
  private final BusyNodeBackoff backoff = new BusyNodeBackoff(this::logDifference);
  private final ProcessThreads threads = new ProcessThreads();
  private final ExitHooks exitHooks = new ExitHooks();
  private final Set<String> reportedDifferences = new LinkedHashSet<>();
  private final Set<String> ignoredFeatures = new LinkedHashSet<>();

  /** The channels through which this process has locked files. */
  private final Set<FileChannel> lockedChannels = new LinkedHashSet<>();

  private @Nullable ForkJoinPool commonPool;
  private @Nullable MBeanServer beans;
  private int liveNonDaemonThreads;
  private boolean hasMainReturned;
  private boolean isDead;
  private boolean isCleanedUp;
  private boolean isPaused;
  private @Nullable String unsupportedFeature;

  /**
   * Creates a process that has no threads yet.
   *
   * @param name the name of its node
   * @param command the command line that started it
   * @param writableDirectory the directory to which its writes are confined
   * @param disk its simulated disk, or null if it is not subject to disk faults
   * @param log the file that receives its standard output and error
   * @param onExit receives the exit code if the process exits on its own
   */
  JavaProcess(
      String name,
      JavaCommand command,
      Path writableDirectory,
      @Nullable JavaDisk disk,
      Path log,
      SimulatedClock clock,
      IntConsumer onExit)
      throws IOException {
    this.name = name;
    this.loader = SharedLoader.of(command.classPath(), command.assertionOptions());
    this.hasPreview = command.enablesPreviewFeatures();
    this.slot = USED_SLOTS.nextClearBit(0);
    if (slot >= Statics.MAX_PROCESSES) {
      throw new IOException(
          "a simulation has " + (Statics.MAX_PROCESSES - 1) + " processes at most");
    }
    USED_SLOTS.set(slot);
    this.environment = command.environment();
    this.writableDirectory = writableDirectory.toAbsolutePath().normalize();
    this.disk = disk;
    this.clock = clock;
    this.onExit = onExit;
    this.properties = (Properties) System.getProperties().clone();
    // Properties that vary with the user or the launcher would make runs differ.
    if (disk != null) {
      properties.keySet().removeIf(key -> key.toString().startsWith("faultline."));
      properties.setProperty("sun.java.command", command.mainClass());
      properties.setProperty("user.name", "faultline");
      properties.setProperty("user.home", this.writableDirectory.toString());
    }
    properties.setProperty("java.class.path", String.join(File.pathSeparator, command.classPath()));
    properties.setProperty("java.io.tmpdir", this.writableDirectory.toString());
    command.properties().forEach(properties::setProperty);
    command.openedPackages().forEach(JavaProcess::openPackage);
    this.realWritableDirectory = Files.createDirectories(this.writableDirectory).toRealPath();
    Files.createDirectories(log.toAbsolutePath().getParent());
    this.output =
        new PrintStream(
            new BufferedOutputStream(
                Files.newOutputStream(log, StandardOpenOption.CREATE, StandardOpenOption.APPEND)),
            false,
            StandardCharsets.UTF_8);
  }

  /** Opens a package of the JDK, such as {@code java.base/java.nio}, to all programs. */
  private static void openPackage(String modulePackage) {
    String[] names = modulePackage.split("/", -1);
    ModuleLayer.boot()
        .findModule(names[0])
        .filter(module -> names.length == 2 && module.getPackages().contains(names[1]))
        .ifPresent(module -> Jdk.openPackage(module, names[1]));
  }

  @Override
  public String name() {
    return name;
  }

  int slot() {
    return slot;
  }

  @Override
  public ClassLoader loader() {
    return loader;
  }

  /** Returns whether the process may load classes that use preview features. */
  boolean hasPreview() {
    return hasPreview;
  }

  @Nullable JavaDisk disk() {
    return disk;
  }

  BusyNodeBackoff backoff() {
    return backoff;
  }

  SimulatedClock clock() {
    return clock;
  }

  @Override
  public Properties properties() {
    return properties;
  }

  @Override
  public Map<String, String> environment() {
    return environment;
  }

  @Override
  public Map<String, Object> settings() {
    return settings;
  }

  /**
   * Returns this process's replacement for the common ForkJoinPool. Must be called on one of its
   * threads, since it creates the pool lazily.
   */
  @Override
  public ForkJoinPool commonPool() {
    ForkJoinPool current = commonPool;
    if (current == null) {
      current = new ForkJoinPool(COMMON_POOL_THREADS);
      commonPool = current;
    }
    return current;
  }

  /**
   * Returns this process's platform MBean server. Must be called on one of its threads, since it
   * creates the server lazily.
   */
  @Override
  public MBeanServer mbeanServer() {
    MBeanServer current = beans;
    if (current == null) {
      current = MBeanServerFactory.newMBeanServer();
      beans = current;
      try {
        for (Class<? extends PlatformManagedObject> kind :
            ManagementFactory.getPlatformManagementInterfaces()) {
          for (PlatformManagedObject bean : ManagementFactory.getPlatformMXBeans(kind)) {
            if (!current.isRegistered(bean.getObjectName())) {
              current.registerMBean(bean, bean.getObjectName());
            }
          }
        }
      } catch (JMException e) {
        throw new IllegalStateException(e);
      }
    }
    return current;
  }

  OutputStream output() {
    return output;
  }

  /**
   * Invokes the {@code main} method of the command's main class. Called on the process's first
   * thread.
   */
  void runMain(JavaCommand command) {
    command.differences().forEach(this::logDifference);
    try {
      Method main = loader.loadClass(command.mainClass()).getMethod("main", String[].class);
      main.setAccessible(true); // Its class need not be public.
      main.invoke(null, (Object) command.arguments().toArray(String[]::new));
      hasMainReturned = true;
    } catch (InvocationTargetException e) {
      throw sneakyThrow(e.getTargetException());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "there is no main method in the class " + command.mainClass(), e);
    }
  }

  @SuppressWarnings("unchecked")
  private static <T extends Throwable> RuntimeException sneakyThrow(Throwable throwable) throws T {
    throw (T) throwable;
  }

  @Override
  public ProcessThreads threads() {
    return threads;
  }

  // Termination.

  void onNonDaemonThreadStart() {
    liveNonDaemonThreads++;
  }

  /**
   * Records that a non-daemon thread has terminated. {@code failure} is its uncaught exception, if
   * any.
   */
  void onNonDaemonThreadExit(@Nullable Throwable failure) {
    liveNonDaemonThreads--;
    if (failure instanceof LinkageError) {
      unsupportedFeature = Throwables.getRootCause(failure).toString(); // It is in the log already.
    }
    // As in a real JVM, only the main thread's outcome determines the exit code.
    if (liveNonDaemonThreads == 0) {
      exit(hasMainReturned ? 0 : 1);
    }
  }

  @Override
  public void addExitHook(Thread hook) {
    exitHooks.add(hook);
  }

  @Override
  public boolean removeExitHook(Thread hook) {
    return exitHooks.remove(hook);
  }

  /**
   * Runs the shutdown hooks and then terminates the process, like System.exit. Called on one of its
   * threads.
   */
  void exit(int status) {
    rejectExitByClient(status);
    if (exitHooks.run()) {
      halt(status);
    }
  }

  private void rejectExitByClient(int status) {
    if (disk == null) {
      recordUnsupported(
          "System.exit for a client, which runs inside Faultline (requested exit code "
              + status
              + ")");
      throw new IllegalStateException("a client called System.exit, which would end Faultline");
    }
  }

  /**
   * Terminates the process without running shutdown hooks, like Runtime.halt. The exit listener
   * cleans up later, on the event loop.
   */
  void halt(int status) {
    rejectExitByClient(status);
    if (!isDead) {
      isDead = true;
      output.println("[exit code " + status + "]");
      onExit.accept(status);
    }
  }

  boolean isDead() {
    return isDead;
  }

  /**
   * Kills the process and releases the resources that the JVM holds for it. None of its threads
   * runs again.
   */
  void kill() {
    isDead = true;
    if (!isCleanedUp) {
      isCleanedUp = true;
      tasksAwaitingResume.clear();
      lockedChannels.forEach(JavaProcess::releaseLocks);
      output.close();
      Statics.clearSlot(slot);
      USED_SLOTS.clear(slot);
    }
  }

  boolean isPaused() {
    return isPaused;
  }

  void pause() {
    isPaused = true;
  }

  void resume() {
    isPaused = false;
    List<Runnable> waiting = List.copyOf(tasksAwaitingResume);
    tasksAwaitingResume.clear();
    waiting.forEach(Runnable::run);
  }

  void whenResumed(Runnable task) {
    tasksAwaitingResume.add(task);
  }

  // Files.

  @Override
  public FileHooks.@Nullable Disk observingDisk() {
    return disk == null || disk.isInModel() ? null : siteMonitor == null ? disk : siteMonitor;
  }

  /** Makes this process, which must have a disk, report its calls to {@code callSites}. */
  void reportCallsTo(CallSites callSites, StackCache stacks) {
    siteMonitor = new JavaSiteMonitor(this, Objects.requireNonNull(disk), callSites, stacks);
  }

  @Nullable JavaSiteMonitor siteMonitor() {
    return siteMonitor;
  }

  @Override
  public String visiblePath(String real) {
    return disk != null && disk.isInModel()
        ? real
        : new ScratchPaths(
                realWritableDirectory.resolveSibling(""), writableDirectory.resolveSibling(""))
            .toVisible(real);
  }

  @Override
  public void onFileLock(FileChannel file) {
    lockedChannels.removeIf(channel -> !channel.isOpen());
    lockedChannels.add(file);
  }

  /**
   * Releases a dead process's locks on a file. The JVM would otherwise keep each lock until its
   * object is garbage collected.
   */
  private static void releaseLocks(FileChannel file) {
    try {
      Field table = file.getClass().getDeclaredField("fileLockTable");
      table.setAccessible(true);
      Object locks = table.get(file);
      if (locks != null) {
        Method removeAll = locks.getClass().getDeclaredMethod("removeAll");
        removeAll.setAccessible(true);
        removeAll.invoke(locks);
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this JDK locks files in another way", e);
    }
  }

  @Override
  public void checkWritable(String path, boolean followsFinalLink) throws IOException {
    if (disk != null && disk.isInModel()) {
      return; // The crash model keeps removed files next to the data directory.
    }
    Path full = Path.of(path).toAbsolutePath();
    if (followsFinalLink && WRITABLE_DEVICES.contains(full.toString())) {
      return;
    }
    Path real = realPath(full, followsFinalLink);
    if (!real.startsWith(realWritableDirectory)
        && !real.startsWith(realPath(reportDirectory(), true))) {
      recordUnsupported("permission to write to " + path);
      throw new AccessDeniedException(
          path, null, "a simulated process writes below " + writableDirectory + " only");
    }
  }

  /** Resolves symbolic links in {@code path}, whose last components need not exist. */
  static Path realPath(Path path, boolean followsFinalLink) throws IOException {
    return resolveLinks(path, followsFinalLink, MAX_LINKS);
  }

  private static Path resolveLinks(Path path, boolean followsFinalLink, int linksLeft)
      throws IOException {
    Path parent = path.getParent();
    if (followsFinalLink && Files.exists(path)) {
      return FileHooks.realPathOnHost(path);
    }
    if (parent == null) {
      return path;
    }
    Path entry = resolveLinks(parent, true, linksLeft).resolve(path.getFileName()).normalize();
    return followsFinalLink && linksLeft > 0 && Files.isSymbolicLink(entry)
        ? resolveLinks(entry.resolveSibling(Files.readSymbolicLink(entry)), true, linksLeft - 1)
        : entry;
  }

  /** Returns the directory to which the process may write its assertion reports. */
  private Path reportDirectory() {
    String assertions = environment.get(ProgramOutput.ASSERTIONS_VARIABLE);
    return assertions == null
        ? writableDirectory
        : Path.of(assertions).toAbsolutePath().normalize().resolveSibling("");
  }

  @Override
  public void refuse(String feature) throws IOException {
    recordUnsupported(feature);
    throw new IOException("a simulated process has not " + feature);
  }

  @Override
  public void logDifference(String difference) {
    if (reportedDifferences.add(difference)) {
      output.println("[simulation: " + difference + "]");
    }
  }

  /** Logs, once per feature, that the simulator has accepted a request without implementing it. */
  void reportIgnored(String feature) {
    if (ignoredFeatures.add(feature)) {
      logDifference(feature + " has no effect");
    }
  }

  List<String> ignoredFeatures() {
    return List.copyOf(ignoredFeatures);
  }

  /** Records and logs that the process requested something that the simulator does not provide. */
  void recordUnsupported(String feature) {
    unsupportedFeature = feature;
    output.println("[simulation: the simulator does not provide " + feature + "]");
  }

  /**
   * Returns the most recent request that the simulator could not satisfy, or null if there was
   * none.
   */
  @Nullable String unsupportedFeature() {
    return unsupportedFeature;
  }
}
