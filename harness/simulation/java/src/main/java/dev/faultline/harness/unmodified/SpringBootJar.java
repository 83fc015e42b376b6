package dev.faultline.harness.unmodified;

import dev.faultline.harness.UnpackedFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * An executable jar of Spring Boot, unpacked into an ordinary class path.
 *
 * <p>Spring Boot's launcher creates a class loader for the nested jars. Each start of a node would
 * therefore load, rewrite and compile thousands of classes again, whereas {@link SharedLoader} does
 * so once per JVM. See "The Executable Jar Format" in the Spring Boot reference.
 *
 * @param classPath the root of the jar, the application's classes and its libraries, in the order
 *     in which the launcher searches them
 * @param applicationClasses the names of the classes that are not in a library
 */
record SpringBootJar(String mainClass, List<String> classPath, Set<String> applicationClasses) {

  /** Other launchers, such as PropertiesLauncher, compute the class path at run time. */
  private static final Pattern LAUNCHER =
      Pattern.compile("org\\.springframework\\.boot\\.loader\\.(launch\\.)?JarLauncher");

  private static final String LIBRARIES = "BOOT-INF/lib/";
  private static final String CLASSES = "BOOT-INF/classes/";
  private static final Pattern SIGNATURE = Pattern.compile("META-INF/[^/]+\\.(SF|RSA|DSA|EC)");
  private static final String START_CLASS = "Start-Class";
  private static final String CLASS_SUFFIX = ".class";

  /** Rebuilding the same classes must not change the checksum. */
  private static final LocalDateTime ENTRY_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

  private record Version(Path file, long sizeBytes, FileTime modified, UnpackedFiles store) {}

  private static final Map<Version, SpringBootJar> UNPACKED = new ConcurrentHashMap<>();

  /**
   * Returns whether a jar with this manifest is started by Spring Boot's standard launcher, and
   * refers to no files next to it.
   */
  static boolean isDeclaredBy(Attributes manifest) {
    return manifest.getValue(START_CLASS) != null
        && manifest.getValue(Attributes.Name.CLASS_PATH) == null
        && LAUNCHER
            .matcher(String.valueOf(manifest.getValue(Attributes.Name.MAIN_CLASS)))
            .matches();
  }

  /** Unpacks {@code jar}, unless this JVM has already done so and the file has not changed. */
  static SpringBootJar of(JarFile jar, UnpackedFiles store) throws IOException {
    Path file = Path.of(jar.getName()).toAbsolutePath();
    Version version = new Version(file, Files.size(file), Files.getLastModifiedTime(file), store);
    SpringBootJar unpacked = UNPACKED.get(version);
    if (unpacked == null) {
      unpacked = unpack(jar, store);
      UNPACKED.put(version, unpacked);
    }
    return unpacked;
  }

  /** Stores each library separately, so that a new build adds only its own classes to the cache. */
  private static SpringBootJar unpack(JarFile jar, UnpackedFiles store) throws IOException {
    List<String> classPath = new ArrayList<>();
    Map<String, JarEntry> application = new LinkedHashMap<>();
    Map<String, JarEntry> root = new LinkedHashMap<>();
    for (JarEntry entry : Collections.list(jar.entries())) {
      String name = entry.getName();
      if (name.startsWith(LIBRARIES) && !entry.isDirectory()) {
        classPath.add(store(store, name.substring(name.lastIndexOf('/') + 1), read(jar, entry)));
      } else if (name.startsWith(CLASSES) && !name.equals(CLASSES)) {
        application.put(name.substring(CLASSES.length()), entry);
      } else if (!name.startsWith("BOOT-INF/") && !SIGNATURE.matcher(name).matches()) {
        root.put(name, entry);
      }
    }
    // The manifest supplies the version of the application's packages.
    application.put(JarFile.MANIFEST_NAME, jar.getJarEntry(JarFile.MANIFEST_NAME));
    classPath.addFirst(store(store, "application.jar", repack(jar, application)));
    classPath.addFirst(store(store, "launcher.jar", repack(jar, root)));
    Set<String> classes = new LinkedHashSet<>();
    for (String name : application.keySet()) {
      if (name.endsWith(CLASS_SUFFIX)) {
        classes.add(name.substring(0, name.length() - CLASS_SUFFIX.length()).replace('/', '.'));
      }
    }
    return new SpringBootJar(
        jar.getManifest().getMainAttributes().getValue(START_CLASS),
        List.copyOf(classPath),
        Collections.unmodifiableSet(classes));
  }

  /**
   * Builds a jar from {@code entries}. Unlike a directory, it lists them in the same order on every
   * machine.
   */
  private static byte[] repack(JarFile jar, Map<String, JarEntry> entries) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream out = new ZipOutputStream(bytes)) {
      out.setLevel(Deflater.NO_COMPRESSION);
      for (Map.Entry<String, JarEntry> entry : entries.entrySet()) {
        ZipEntry copy = new ZipEntry(entry.getKey());
        copy.setTimeLocal(ENTRY_TIME);
        out.putNextEntry(copy);
        out.write(read(jar, entry.getValue()));
      }
    }
    return bytes.toByteArray();
  }

  private static byte[] read(JarFile jar, JarEntry entry) throws IOException {
    try (InputStream in = jar.getInputStream(entry)) {
      return in.readAllBytes();
    }
  }

  private static String store(UnpackedFiles store, String name, byte[] bytes) throws IOException {
    return store.store(Map.of(name, bytes)).resolve(name).toString();
  }
}
