package dev.faultline.harness;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.MalformedURLException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipFile;

/**
 * Loads classes that users bring in jars and name in files and options, and says what to do about
 * those that this JVM cannot load.
 */
public final class Plugins {

  private static final String OURS = "dev.faultline.";

  private Plugins() {}

  /**
   * Returns a loader of the classes in {@code jars}, beside those on the class path. Classes are
   * loaded when they are first used, so it must stay open as long as any of them may be.
   *
   * @throws UserError if one is not there, or is no jar
   */
  public static URLClassLoader loader(List<Path> jars) {
    ClassLoader ours = Plugins.class.getClassLoader();
    List<URL> places = new ArrayList<>();
    for (Path jar : jars) {
      places.add(place(jar));
    }
    return new URLClassLoader("plugins", places.toArray(URL[]::new), ours);
  }

  /** A class loader passes over what it cannot read, and then misses a class. */
  private static URL place(Path jar) {
    if (!Files.isRegularFile(jar)) {
      throw new UserError("plugin", "JAR file not found: " + jar);
    }
    try (var unused = new ZipFile(jar.toFile())) {
      return jar.toUri().toURL();
    } catch (MalformedURLException e) {
      throw new IllegalStateException(e);
    } catch (IOException e) {
      throw new UserError("plugin", jar + " is not a valid JAR file: " + e.getMessage());
    }
  }

  /** Has a library that looks for classes where this thread does find those of {@code driver}. */
  public static void showClassesOf(Object driver) {
    Thread.currentThread().setContextClassLoader(driver.getClass().getClassLoader());
  }

  /** Returns the jar or directory that {@code type} was loaded from. */
  public static Path placeOf(Class<?> type) {
    try {
      return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Makes an object of the class called {@code name}.
   *
   * @param type what the class has to implement
   * @param where where the name was written, for the message if it is wrong
   * @param loader sees the class; {@link #loader} makes one
   * @throws UserError if there is no such class, or it is none that can be used
   */
  public static <T> T instance(Class<T> type, String name, String where, ClassLoader loader) {
    return instance(type, name, where, loader, found -> found.getConstructor().newInstance());
  }

  /** Makes an object of a class. */
  @FunctionalInterface
  public interface Maker<T> {
    T make(Class<? extends T> type) throws ReflectiveOperationException;
  }

  /** Makes such an object by {@code maker}. */
  public static <T> T instance(
      Class<T> type, String name, String where, ClassLoader loader, Maker<T> maker) {
    try {
      Class<?> found = Class.forName(name, false, loader);
      if (!type.isAssignableFrom(found)) {
        throw wrong(name, where, "does not implement " + type.getName());
      }
      return maker.make(found.asSubclass(type));
    } catch (ClassNotFoundException unused) {
      throw wrong(name, where, "is not on the class path; add its JAR file with --plugin");
    } catch (NoSuchMethodException unused) {
      throw wrong(name, where, "has no public no-argument constructor");
    } catch (InvocationTargetException e) {
      throw wrong(name, where, "cannot be instantiated: its constructor threw " + e.getCause());
    } catch (ReflectiveOperationException e) {
      throw wrong(name, where, "cannot be instantiated; it must be public and not abstract: " + e);
    } catch (LinkageError e) { // A class of a later Java, or one that lacks what it extends.
      throw wrong(name, where, "cannot be loaded: " + explain(e));
    }
  }

  private static UserError wrong(String name, String where, String what) {
    return new UserError(where, "the class " + name + " " + what);
  }

  /** Returns what is wrong according to {@code error} or its cause, and what to do. */
  public static String explain(Throwable error) {
    Throwable wrapped = error instanceof LinkageError ? null : error.getCause();
    Throwable cause = wrapped == null ? error : wrapped;
    return switch (cause) {
      case UnsupportedClassVersionError unused ->
          "it was compiled for a newer Java version, but Faultline is running on Java %s; recompile it with --release %s (%s)"
              .formatted(
                  Runtime.version().feature(), Runtime.version().feature(), cause.getMessage());
      case NoClassDefFoundError unused when !mentionsOurs(cause) ->
          "it needs the class "
              + cause.getMessage()
              + ", which was not found; add the JAR file that contains it to --plugin";
      case LinkageError unused when mentionsOurs(cause) ->
          "it was compiled against another version of Faultline and uses an API that this version lacks: "
              + cause.getMessage()
              + "; recompile it against this version, or run the other version";
      case LinkageError unused when wrapped == null -> error.toString();
      default -> error.getMessage() + (wrapped == null ? "" : ": " + wrapped);
    };
  }

  private static boolean mentionsOurs(Throwable cause) {
    return String.valueOf(cause.getMessage()).replace('/', '.').contains(OURS);
  }
}
