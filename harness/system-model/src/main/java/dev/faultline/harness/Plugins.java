package dev.faultline.harness;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.MalformedURLException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/**
 * Loads user-supplied classes from plugin JAR files by name, and turns class loading failures into
 * actionable error messages.
 */
public final class Plugins {

  private static final String FAULTLINE_PACKAGE = "dev.faultline.";

  private Plugins() {}

  /**
   * Returns a class loader for {@code jars} that also sees the class path. Classes are loaded
   * lazily, so it must stay open as long as any of them may be used.
   *
   * @throws UserError if a file does not exist, or is neither a JAR file nor a Java source file
   *     that compiles
   */
  public static URLClassLoader loader(List<Path> jars) {
    ClassLoader parent = Plugins.class.getClassLoader();
    Stream<URL> urls =
        jars.stream()
            .map(jar -> jar.toString().endsWith(".java") ? compile(jar, jars) : jarUrl(jar));
    return new URLClassLoader("plugins", urls.toArray(URL[]::new), parent);
  }

  /**
   * Compiles a source file against Faultline and the other plugins, and returns the URL of its
   * classes.
   */
  private static URL compile(Path source, List<Path> plugins) {
    String classPath =
        Stream.concat(
                Stream.of(System.getProperty("java.class.path")),
                plugins.stream().map(Path::toString).filter(name -> !name.endsWith(".java")))
            .collect(Collectors.joining(File.pathSeparator));
    try {
      return CompiledSource.ofDriver(source, classPath).directory().toUri().toURL();
    } catch (CompiledSource.DoesNotCompileException e) {
      throw new UserError("plugin", source + " does not compile:\n" + e.getMessage());
    } catch (IOException e) {
      throw new UserError("plugin", source + " cannot be read: " + e);
    }
  }

  /**
   * Validates a JAR file and returns its URL. A class loader would silently skip an unreadable
   * file, and later report only a missing class.
   */
  private static URL jarUrl(Path jar) {
    if (!Files.isRegularFile(jar)) {
      throw new UserError("plugin", "JAR file not found: " + jar);
    }
    try (var _ = new ZipFile(jar.toFile())) {
      return jar.toUri().toURL();
    } catch (MalformedURLException e) {
      throw new IllegalStateException(e);
    } catch (IOException e) {
      throw new UserError("plugin", jar + " is not a valid JAR file: " + e.getMessage());
    }
  }

  /**
   * Sets the current thread's context class loader to that of {@code driver}, for libraries that
   * load classes through it.
   */
  public static void useClassLoaderOf(Object driver) {
    Thread.currentThread().setContextClassLoader(driver.getClass().getClassLoader());
  }

  /** Returns the jar or directory that {@code type} was loaded from. */
  public static Path codeSourceOf(Class<?> type) {
    try {
      return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Instantiates the class called {@code name} with its public no-argument constructor.
   *
   * @param type the type that the class must implement
   * @param location the file position or option that names the class, for error messages
   * @param loader a class loader that can load the class, such as one from {@link #loader}
   * @throws UserError if the class does not exist or cannot be instantiated as that type
   */
  public static <T> T instance(Class<T> type, String name, String location, ClassLoader loader) {
    return instance(type, name, location, loader, found -> found.getConstructor().newInstance());
  }

  /** Creates an instance of a class. */
  @FunctionalInterface
  public interface Instantiator<T> {
    T instantiate(Class<? extends T> type) throws ReflectiveOperationException;
  }

  /** Loads the class called {@code name} and instantiates it with {@code instantiator}. */
  public static <T> T instance(
      Class<T> type,
      String name,
      String location,
      ClassLoader loader,
      Instantiator<T> instantiator) {
    try {
      Class<?> found = Class.forName(name, false, loader);
      if (!type.isAssignableFrom(found)) {
        throw classError(name, location, "does not implement " + type.getName());
      }
      return instantiator.instantiate(found.asSubclass(type));
    } catch (ClassNotFoundException _) {
      throw classError(name, location, "is not on the class path; add its JAR file with --plugin");
    } catch (NoSuchMethodException _) {
      throw classError(name, location, "has no public no-argument constructor");
    } catch (InvocationTargetException e) {
      throw classError(
          name, location, "cannot be instantiated: its constructor threw " + e.getCause());
    } catch (ReflectiveOperationException e) {
      throw classError(
          name, location, "cannot be instantiated; it must be public and not abstract: " + e);
    } catch (LinkageError e) { // Compiled for a newer Java, or a supertype is missing.
      throw classError(name, location, "cannot be loaded: " + explain(e));
    }
  }

  private static UserError classError(String name, String location, String problem) {
    return new UserError(location, "the class " + name + " " + problem);
  }

  /**
   * Returns a message for the user that explains {@code error} or its cause, with a remedy for
   * common class loading failures.
   */
  public static String explain(Throwable error) {
    Throwable wrapped = error instanceof LinkageError ? null : error.getCause();
    Throwable cause = wrapped == null ? error : wrapped;
    return switch (cause) {
      case UnsupportedClassVersionError _ ->
          "it was compiled for a newer Java version, but Faultline is running on Java %s; recompile it with --release %s (%s)"
              .formatted(
                  Runtime.version().feature(), Runtime.version().feature(), cause.getMessage());
      case NoClassDefFoundError _ when !mentionsFaultline(cause) ->
          "it needs the class "
              + cause.getMessage()
              + ", which was not found; add the JAR file that contains it to --plugin";
      case LinkageError _ when mentionsFaultline(cause) ->
          "it was compiled against another version of Faultline and uses an API that this version lacks: "
              + cause.getMessage()
              + "; recompile it against this version, or run the other version";
      case LinkageError _ when wrapped == null -> error.toString();
      default -> error.getMessage() + (wrapped == null ? "" : ": " + wrapped);
    };
  }

  private static boolean mentionsFaultline(Throwable cause) {
    return String.valueOf(cause.getMessage()).replace('/', '.').contains(FAULTLINE_PACKAGE);
  }
}
