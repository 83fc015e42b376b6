package dev.faultline.harness.system.file;

import com.google.common.collect.ImmutableMap;
import dev.faultline.harness.CompiledSource;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.ExternalCommand;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.Plugins;
import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.SystemDriver;
import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Loads the code that a system file refers to: libraries, which Maven downloads with their
 * transitive dependencies, and drivers given as Java source files next to the system file.
 */
final class DriverClasses {

  private static final Pattern COORDINATES = Pattern.compile("[\\w.-]+:[\\w.-]+:[\\w.-]+");

  private static final String DEPENDENCY_PLUGIN =
      "org.apache.maven.plugins:maven-dependency-plugin:3.10.0";

  private static final Duration FETCH_TIMEOUT = Duration.ofMinutes(10);

  /**
   * A system property that allows class loaders to be reused, because runs leave no state in static
   * fields. It is set only in JVMs that simulate servers.
   */
  private static final String REUSE_LOADERS_PROPERTY = "faultline.keeps-classes";

  private static final Map<List<Object>, URLClassLoader> CACHED_LOADERS = new ConcurrentHashMap<>();

  private static final LibraryCache LIBRARIES = new LibraryCache();

  private DriverClasses() {}

  /**
   * Instantiates a driver with {@code options}, using the constructor that takes them if there is
   * one.
   */
  static SystemDriver driver(
      String name, String errorLocation, ClassLoader loader, Map<String, String> options) {
    return Plugins.instance(
        SystemDriver.class,
        name,
        errorLocation,
        loader,
        found -> {
          try {
            return found.getConstructor(Map.class).newInstance(options);
          } catch (NoSuchMethodException _) {
            return found.getConstructor().newInstance().with(options);
          }
        });
  }

  /**
   * Returns a directory with the JAR files of {@code libraries} and their transitive dependencies.
   * They are downloaded into a {@link LibraryCache} by running Maven, so that its settings and
   * mirrors apply.
   *
   * @param libraries each as GROUP:ARTIFACT:VERSION
   */
  static Path fetch(List<YamlNode.Text> libraries) {
    for (YamlNode.Text library : libraries) {
      if (!COORDINATES.matcher(library.value()).matches()) {
        throw new UserError(
            library.location(),
            "'" + library.value() + "' is not a Maven coordinate; use GROUP:ARTIFACT:VERSION");
      }
    }
    List<String> names = libraries.stream().map(YamlNode.Text::value).toList();
    Path cache = FileTree.cacheDirectory().resolve("libraries");
    try {
      return LIBRARIES.get(
          cache,
          directoryName(String.join("+", names).replace(':', '_')),
          jars -> downloadWithMaven(names, jars, libraries.getFirst().location()));
    } catch (IOException e) {
      throw new UserError(
          libraries.getFirst().location(),
          "cannot write the libraries to the cache " + cache + ": " + e);
    }
  }

  /** Shortens a name if necessary, since file systems limit names to 255 bytes. */
  private static String directoryName(String libraries) {
    return libraries.length() <= 200
        ? libraries
        : libraries.substring(0, 180) + "-" + Integer.toHexString(libraries.hashCode());
  }

  private static List<Path> downloadWithMaven(
      List<String> coordinates, Path jars, String errorLocation) throws IOException {
    Path workDirectory = jars.resolveSibling("");
    Path origins = workDirectory.resolve("origins");
    String dependencies =
        coordinates.stream()
            .map(name -> name.split(":"))
            .map(parts ->
                "<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></dependency>"
                    .formatted((Object[]) parts))
            .collect(Collectors.joining());
    Path pom =
        Files.writeString(
            workDirectory.resolve("pom.xml"),
            "<project><modelVersion>4.0.0</modelVersion><groupId>any</groupId>"
                + "<artifactId>any</artifactId><version>1</version><dependencies>"
                + dependencies
                + "</dependencies></project>");
    Path log = workDirectory.resolve("maven.log");
    Path wrapper = Path.of(System.getProperty("faultline.home", "."), "mvnw").toAbsolutePath();
    List<String> command =
        List.of(
            Files.isExecutable(wrapper) ? wrapper.toString() : "mvn",
            "-B",
            "-f",
            pom.toString(),
            "--update-snapshots",
            DEPENDENCY_PLUGIN + ":copy-dependencies",
            DEPENDENCY_PLUGIN + ":build-classpath",
            "-Dmdep.outputFile=" + origins,
            "-DoutputEncoding=UTF-8",
            "-DincludeScope=runtime",
            "-DoutputDirectory=" + jars);
    String javaHome = System.getenv().getOrDefault("JAVA_HOME", System.getProperty("java.home"));
    ExternalCommand maven =
        new ExternalCommand(command, FETCH_TIMEOUT)
            .directory(workDirectory)
            .environment(ImmutableMap.of("JAVA_HOME", javaHome))
            .logTo(log)
            .cancellable();
    if (!runsSuccessfully(maven)) {
      throw new UserError(
          errorLocation,
          "Maven cannot fetch " + String.join(", ", coordinates) + ": " + mavenError(log));
    }
    return Stream.of(Files.readString(origins).strip().split(File.pathSeparator))
        .map(Path::of)
        .toList();
  }

  private static boolean runsSuccessfully(ExternalCommand maven) {
    try {
      return maven.run().exitCode() == 0;
    } catch (ExternalCommand.TimedOutException | InterruptedIOException _) {
      return false;
    } catch (IOException _) {
      throw new UserError(
          new EnvironmentException(
              "Maven is required to download this system's libraries, but 'mvn' is not on the PATH",
              "Install it (Debian: apt-get install maven)."));
    }
  }

  /** Returns the error from Maven's log that names a missing library, or else its first error. */
  static String mavenError(Path log) throws IOException {
    try (Stream<String> lines = Files.lines(log, StandardCharsets.UTF_8)) {
      return lines
          .filter(line -> line.startsWith("[ERROR]"))
          .map(line -> line.substring("[ERROR]".length()).strip())
          .min(
              Comparator.comparing(
                  line -> !line.matches("Could not (find|transfer) .*|\\S+ was not found in .*")))
          .orElse("see " + log);
    }
  }

  /**
   * Returns a class loader for the JAR files in {@code directory}, which delegates to {@code
   * parent}.
   */
  static URLClassLoader loader(Path directory, ClassLoader parent) {
    try (Stream<Path> jars = Files.list(directory)) {
      List<URL> urls = new ArrayList<>();
      for (Path jar : jars.sorted().toList()) {
        urls.add(jar.toUri().toURL());
      }
      return loader("libraries", urls.toArray(URL[]::new), parent);
    } catch (IOException e) {
      throw new UserError(directory.toString(), "cannot be read: " + e.getMessage());
    }
  }

  /**
   * Returns a class loader for {@code urls}, reusing that of an earlier run if runs leave their
   * classes unchanged.
   */
  private static URLClassLoader loader(String name, URL[] urls, ClassLoader parent) {
    ClassLoader ancestor = reusableLoader(parent);
    return ancestor == null
        ? new URLClassLoader(name, urls, parent)
        : CACHED_LOADERS.computeIfAbsent(
            List.of(ancestor, Arrays.toString(urls)),
            _ -> new URLClassLoader(name, urls, ancestor));
  }

  /**
   * Returns an equivalent of {@code loader} that outlives this run, or null if there is none or
   * reuse is disabled.
   */
  private static @Nullable ClassLoader reusableLoader(ClassLoader loader) {
    ClassLoader ancestor = loader;
    while (ancestor instanceof URLClassLoader urlLoader && urlLoader.getURLs().length == 0) {
      ancestor = urlLoader.getParent(); // Skip an empty loader, which is closed with the run.
    }
    boolean isReusable =
        DriverClasses.class.getClassLoader().equals(ancestor)
            || CACHED_LOADERS.containsValue(ancestor);
    return isReusable && Boolean.getBoolean(REUSE_LOADERS_PROPERTY) ? ancestor : null;
  }

  /**
   * Compiles {@code source} and the sources in its directory that it references. The result is
   * cached per user until an input changes.
   *
   * @param loader provides the classes to compile against
   * @return the name of the class, its directory, and a class loader for it
   */
  static Compiled compile(Path source, String errorLocation, ClassLoader loader) {
    try {
      CompiledSource compiled = CompiledSource.ofDriver(source, classPath(loader));
      URL[] urls = {compiled.directory().toUri().toURL()};
      return new Compiled(
          compiled.mainClass(), compiled.directory(), loader("driver", urls, loader));
    } catch (CompiledSource.DoesNotCompileException e) {
      throw new UserError(errorLocation, "the driver does not compile:\n" + e.getMessage());
    } catch (IOException e) {
      throw new UserError(errorLocation, "the driver " + source + " cannot be read: " + e);
    }
  }

  /** A compiled driver: its class name, its class file directory and its class loader. */
  record Compiled(String name, Path directory, ClassLoader loader) {}

  private static String classPath(ClassLoader loader) {
    List<String> entries = new ArrayList<>(List.of(System.getProperty("java.class.path")));
    for (ClassLoader current = loader;
        current instanceof URLClassLoader jars;
        current = current.getParent()) {
      for (URL jar : jars.getURLs()) {
        entries.add(Path.of(URI.create(jar.toString())).toString());
      }
    }
    return String.join(File.pathSeparator, entries);
  }
}
