package dev.faultline.harness.unmodified;

import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.etcd.EtcdDriver;
import dev.faultline.harness.system.etcd.EtcdServer;
import dev.faultline.harness.system.model.SystemDescription;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.lang.reflect.Method;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;

/**
 * Loads the classes of a class path once, for all simulated processes that use it in this run and
 * in later runs. {@link SharedClass} gives each process its own static state.
 */
final class SharedLoader extends URLClassLoader {

  /** The cache key: processes with equal keys share their classes. */
  private record CacheKey(List<String> classPath, List<String> assertions) {}

  private static final Map<CacheKey, SharedLoader> LOADERS = new ConcurrentHashMap<>();

  /** The suffix in an assertion option that denotes a package and its subpackages. */
  private static final String PACKAGE_SUFFIX = "...";

  /** The name of a class loader for a driver. */
  static final String DRIVER_LOADER_NAME = "driver";

  /**
   * The names of the loaders for the clients of systems defined in a system file. These loaders
   * persist across runs.
   */
  private static final List<String> DRIVER_LOADER_NAMES = List.of("libraries", DRIVER_LOADER_NAME);

  /**
   * The metadata for other class loaders, such as those of drivers and of a server's plugins. An
   * entry is dropped together with its loader.
   */
  private static final Map<ClassLoader, MetadataCache> METADATA_BY_LOADER =
      Collections.synchronizedMap(new WeakHashMap<>());

  /** The JDK's packages, in which a class path cannot define classes. */
  private static final Set<String> JDK_PACKAGES =
      ModuleLayer.boot().modules().stream()
          .filter(module ->
              module.getClassLoader() == null
                  || ClassLoader.getPlatformClassLoader().equals(module.getClassLoader()))
          .flatMap(module -> module.getPackages().stream())
          .map(name -> name.replace('.', '/'))
          .collect(Collectors.toCollection(LinkedHashSet::new));

  private final MetadataCache metadataCache = new MetadataCache(this, null);

  /** The CRC-32 of each defined class file, by internal name. */
  private final Map<String, Long> checksums = new ConcurrentHashMap<>();

  private SharedLoader(CacheKey key) {
    super("servers", urls(key.classPath), ClassLoader.getPlatformClassLoader());
    clearAssertionStatus();
    key.assertions.forEach(this::applyAssertionOption);
    addServicesOfJdkTools();
  }

  /**
   * Lets ServiceLoader find the providers in modules such as {@code jdk.compiler}. The JDK defines
   * those to the application class loader, for which this loader stands in.
   */
  private void addServicesOfJdkTools() {
    try {
      Method bind = ModuleLayer.class.getDeclaredMethod("bindToLoader", ClassLoader.class);
      bind.setAccessible(true);
      bind.invoke(ModuleLayer.boot(), this);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this JDK finds service providers in another way", e);
    }
  }

  /**
   * Returns the shared loader for a class path and assertion settings.
   *
   * @param assertions the options of the java command that enable or disable assertions
   */
  static SharedLoader of(List<String> classPath, List<String> assertions) {
    return LOADERS.computeIfAbsent(
        new CacheKey(List.copyOf(classPath), List.copyOf(assertions)), SharedLoader::new);
  }

  private void applyAssertionOption(String option) {
    boolean on = option.startsWith("-e");
    String[] parts = option.split(":", 2);
    if (parts.length == 1) {
      setDefaultAssertionStatus(on);
    } else if (parts[1].endsWith(PACKAGE_SUFFIX)) {
      String name = parts[1].substring(0, parts[1].length() - PACKAGE_SUFFIX.length());
      setPackageAssertionStatus(name.isEmpty() ? null : name, on);
    } else {
      setClassAssertionStatus(parts[1], on);
    }
  }

  static URL[] urls(List<String> classPath) {
    return classPath.stream().map(SharedLoader::url).toArray(URL[]::new);
  }

  private static URL url(String location) {
    try {
      return new File(location).toURI().toURL();
    } catch (MalformedURLException e) {
      throw new IllegalArgumentException(location, e);
    }
  }

  /**
   * Returns the class that was already defined from {@code bytes}, or null. Each process generates
   * the same classes at run time, and they share one definition. A different class with the same
   * name is not supported.
   */
  @Nullable Class<?> findDefined(byte[] bytes) {
    CRC32 sum = new CRC32();
    sum.update(bytes);
    String name = new ClassReader(bytes).getClassName();
    Long known = checksums.putIfAbsent(name, sum.getValue());
    if (known != null && known != sum.getValue()) {
      Rewriter.recordUnsupported(
          "a class " + name.replace('/', '.') + " that differs from another process's");
      return null;
    }
    return known == null ? null : findLoadedClass(name.replace('/', '.'));
  }

  /**
   * Returns the metadata of the classes visible to {@code loader}, or null if it has no shared
   * classes.
   */
  static @Nullable MetadataCache metadataCache(@Nullable ClassLoader loader) {
    if (loader instanceof SharedLoader shared) {
      return shared.metadataCache;
    }
    if (loader == null || loader.equals(ClassLoader.getSystemClassLoader())) {
      return null;
    }
    MetadataCache parentCache = metadataCache(loader.getParent());
    boolean isDriver = loader.getName() != null && DRIVER_LOADER_NAMES.contains(loader.getName());
    return isDriver || parentCache != null
        ? METADATA_BY_LOADER.computeIfAbsent(loader, _ -> new MetadataCache(loader, parentCache))
        : null;
  }

  /** Reads and caches the metadata of classes without loading them. */
  static final class MetadataCache implements ClassMetadata.Lookup {

    private final Map<String, Optional<ClassMetadata>> byName = new ConcurrentHashMap<>();
    private final WeakReference<ClassLoader> loaderReference;
    private final @Nullable MetadataCache parentCache;

    private MetadataCache(ClassLoader loader, @Nullable MetadataCache parentCache) {
      this.loaderReference = new WeakReference<>(loader);
      this.parentCache = parentCache;
    }

    @Override
    public @Nullable ClassMetadata apply(String name) {
      int end = name.lastIndexOf('/');
      if (name.charAt(0) == '[' || (end > 0 && JDK_PACKAGES.contains(name.substring(0, end)))) {
        return null;
      }
      ClassMetadata inherited = parentCache == null ? null : parentCache.apply(name);
      if (inherited != null) {
        return inherited;
      }
      Optional<ClassMetadata> found = byName.get(name);
      if (found == null) { // Not computeIfAbsent, because a lookup can recurse.
        found = read(name);
        byName.put(name, found);
      }
      return found.orElse(null);
    }

    private Optional<ClassMetadata> read(String name) {
      String file = name + ".class";
      // Still reachable: it is loading a class.
      ClassLoader loader = Objects.requireNonNull(loaderReference.get());
      if (parentCache == null && loader.getParent().getResource(file) != null) {
        return Optional.empty(); // The parent loads it, so it is not shared.
      }
      URL location =
          loader instanceof URLClassLoader urlLoader
              ? urlLoader.findResource(file)
              : loader.getResource(file);
      if (location == null) {
        return Optional.empty();
      }
      try (InputStream in = location.openStream()) {
        return Optional.of(new ClassMetadata(in.readAllBytes(), this));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /** Returns the metadata of a class that is about to be defined from {@code bytes}. */
    ClassMetadata of(String name, byte[] bytes) {
      Optional<ClassMetadata> found = byName.get(name);
      if (found == null || found.isEmpty()) {
        found = Optional.of(new ClassMetadata(bytes, this));
        byName.put(name, found);
      }
      return found.get();
    }
  }

  /**
   * Loads a second copy of Faultline's etcd client classes for the simulated client process. The
   * regular copy shares connections and threads with code outside the simulation, and with earlier
   * runs.
   */
  static final class IsolatedClientLoader extends URLClassLoader {

    /**
     * Package prefixes that are delegated to the regular loader, so that both sides share the types
     * of operations and results.
     */
    private static final List<String> SHARED_PACKAGES =
        List.of("dev.faultline.", "org.slf4j.", "ch.qos.logback.");

    private static final List<String> ISOLATED_PACKAGES =
        List.of(
            "dev.faultline.workloads.etcd.",
            "dev.faultline.workloads.jetcd.",
            "dev.faultline.raft.",
            "dev.faultline.shaded.", // The libraries inside faultline-junit.
            "dev.faultline.harness.system.etcd.",
            "dev.faultline.harness.simulation.bundled.");

    private static final IsolatedClientLoader LOADER = new IsolatedClientLoader();

    private IsolatedClientLoader() {
      super(
          SharedLoader.DRIVER_LOADER_NAME,
          SharedLoader.urls(
              List.of(System.getProperty("java.class.path").split(File.pathSeparator))),
          ClassLoader.getPlatformClassLoader());
    }

    /**
     * Returns a driver for {@code system} whose clients are isolated from the host; empty if its
     * driver already has a separate loader. Must be called by the process that uses the clients.
     */
    static Optional<SystemDriver> isolatedDriverOf(SystemDescription system) {
      if (!(system.driver() instanceof EtcdDriver driver)) {
        return Optional.empty();
      }
      boolean isWholeSystem = driver instanceof EtcdServer && !system.hasNamedRoles();
      return Optional.of(
          (SystemDriver) newIsolatedInstance(isWholeSystem ? driver.getClass() : EtcdDriver.class));
    }

    private static Object newIsolatedInstance(Class<?> type) {
      try {
        return LOADER.loadClass(type.getName()).getConstructor().newInstance();
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(e);
      }
    }

    private static boolean isDelegatedToHarnessLoader(String name) {
      return SHARED_PACKAGES.stream().anyMatch(name::startsWith)
          && ISOLATED_PACKAGES.stream().noneMatch(name::startsWith);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      return isDelegatedToHarnessLoader(name)
          ? Class.forName(name, false, IsolatedClientLoader.class.getClassLoader())
          : super.findClass(name);
    }

    /**
     * Hides the class files of delegated classes, even though they are on this loader's class path.
     */
    @Override
    public @Nullable URL findResource(String name) {
      return name.endsWith(".class") && isDelegatedToHarnessLoader(name.replace('/', '.'))
          ? null
          : super.findResource(name);
    }
  }
}
