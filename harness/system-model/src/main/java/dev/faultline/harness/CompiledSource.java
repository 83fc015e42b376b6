package dev.faultline.harness;

import com.google.common.io.MoreFiles;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/**
 * The classes compiled from a Java source file without a build tool, including the sources in the
 * same directory that it references. They are cached per user until one of the inputs changes.
 *
 * @param directory the directory of the class files
 * @param mainClass the fully qualified name of the class that the source file is named after
 */
public record CompiledSource(Path directory, String mainClass) {

  private static final Pattern PACKAGE = Pattern.compile("(?m)^package\\s+([\\w.]+)\\s*;");

  private static final Pattern CACHE_KEY = Pattern.compile("[0-9a-f-]{36}");
  private static final long MAX_CACHE_BYTES = 64L << 20;

  /** Thrown when compilation fails. The message is the compiler's output. */
  public static final class DoesNotCompileException extends Exception {

    DoesNotCompileException(String diagnostics) {
      super(diagnostics);
    }
  }

  /**
   * Compiles {@code source}, unless an earlier run has cached its classes.
   *
   * @param classPath the class path to compile against
   * @param classPathFingerprint a fingerprint of that class path, which must change when its
   *     classes do
   * @param cache the directory in which to cache the classes, if it is writable
   * @param extraOptions additional compiler options
   */
  public static CompiledSource of(
      Path source,
      String classPath,
      String classPathFingerprint,
      Path cache,
      List<String> extraOptions)
      throws IOException, DoesNotCompileException {
    Matcher packageDeclaration = PACKAGE.matcher(Files.readString(source));
    String packagePrefix = packageDeclaration.find() ? packageDeclaration.group(1) + "." : "";
    String simpleName = source.getFileName().toString().replaceFirst("\\.java$", "");
    BoundedCache entries = new BoundedCache(cache, MAX_CACHE_BYTES, CACHE_KEY);
    String key = cacheKey(source, classPathFingerprint + extraOptions);
    return new CompiledSource(
        entries.tryUse(key)
            ? cache.resolve(key)
            : compile(source, classPath, entries, key, extraOptions),
        packagePrefix + simpleName);
  }

  private static Path directoryOf(Path source) {
    return Objects.requireNonNull(source.toAbsolutePath().getParent(), "a file has a directory");
  }

  /**
   * Returns the cache key: a hash of the sources, the Java version and {@code
   * classPathFingerprint}.
   */
  private static String cacheKey(Path source, String classPathFingerprint) throws IOException {
    StringBuilder keyMaterial =
        new StringBuilder(source.getFileName() + " ").append(Runtime.version());
    for (Path file :
        MoreFiles.listFiles(directoryOf(source)).stream()
            .filter(one -> one.toString().endsWith(".java"))
            .sorted()
            .toList()) {
      keyMaterial.append(file.getFileName()).append(' ').append(Files.readString(file));
    }
    keyMaterial.append(classPathFingerprint);
    return UUID.nameUUIDFromBytes(keyMaterial.toString().getBytes(StandardCharsets.UTF_8))
        .toString();
  }

  /**
   * Compiles the source and returns the output directory: the cache entry, or else a temporary
   * directory that is deleted when this JVM exits.
   */
  private static Path compile(
      Path source, String classPath, BoundedCache cache, String key, List<String> extraOptions)
      throws IOException, DoesNotCompileException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    if (compiler == null) {
      throw new DoesNotCompileException(
          "the Java installation in "
              + System.getProperty("java.home")
              + " has no compiler; set JAVA_HOME to a full JDK, or compile the source yourself");
    }
    Path workDirectory = createWorkDirectory(cache.directory());
    StringWriter diagnostics = new StringWriter();
    List<String> options = new ArrayList<>(extraOptions);
    options.addAll(
        List.of(
            "-proc:none",
            "-nowarn",
            "-d",
            workDirectory.toString(),
            "-cp",
            classPath,
            "-sourcepath",
            directoryOf(source).toString()));
    try (var files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      if (!compiler
          .getTask(diagnostics, files, null, options, null, files.getJavaFileObjects(source))
          .call()) {
        throw new DoesNotCompileException(diagnostics.toString());
      }
    } finally {
      FileTree.deleteOnExit(workDirectory); // No effect if the move below succeeds.
    }
    try {
      cache.addIfAbsent(key, workDirectory);
      return cache.directory().resolve(key);
    } catch (IOException _) { // The cache is unavailable.
      return workDirectory;
    }
  }

  private static Path createWorkDirectory(Path cache) throws IOException {
    try {
      return Files.createTempDirectory(Files.createDirectories(cache), ".compiled-");
    } catch (IOException _) { // The cache is not writable; the next run compiles again.
      return Files.createTempDirectory("faultline-compiled");
    }
  }

  /** Returns a fingerprint of a class path: its files with their sizes and modification times. */
  public static String fingerprint(String classPath) throws IOException {
    StringBuilder all = new StringBuilder();
    for (String entry : classPath.split(File.pathSeparator, -1)) {
      all.append(entry);
      if (Files.exists(Path.of(entry))) {
        // For a JAR, yields just that file.
        // Each use of a cache entry changes the time of its directory.
        FileTree.walk(Path.of(entry)).stream()
            .filter(Files::isRegularFile)
            .sorted()
            .map(Path::toFile)
            .forEach(file ->
                all.append(file).append(' ').append(file.length()).append(file.lastModified()));
      }
    }
    return all.toString();
  }

  /** Compiles a driver or plugin into the user's cache. */
  public static CompiledSource ofDriver(Path source, String classPath)
      throws IOException, DoesNotCompileException {
    Path cache = FileTree.cacheDirectory().resolve("drivers");
    return of(source, classPath, fingerprint(classPath), cache, List.of());
  }
}
