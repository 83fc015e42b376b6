package dev.faultline.harness.unmodified;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.UnpackedFiles;
import java.io.File;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpringBootJarTest {
  @TempDir Path directory;

  private static Manifest manifest(String launcher) {
    Manifest manifest = new Manifest();
    Attributes attributes = manifest.getMainAttributes();
    attributes.putValue("Manifest-Version", "1.0");
    attributes.putValue("Main-Class", "org.springframework.boot.loader." + launcher);
    attributes.putValue("Start-Class", "shop.Shop");
    return manifest;
  }

  /** Builds and unpacks a jar in which each file contains its own name. */
  private SpringBootJar unpack(String... entries) throws IOException {
    Path file = directory.resolve("shop.jar");
    try (var out = new JarOutputStream(Files.newOutputStream(file), manifest("JarLauncher"))) {
      for (String entry : entries) {
        out.putNextEntry(new JarEntry(entry));
        out.write(entry.getBytes(UTF_8));
      }
    }
    try (JarFile jar = new JarFile(file.toFile())) {
      return SpringBootJar.of(jar, new UnpackedFiles(directory.resolve("cache")));
    }
  }

  @Test
  void theClassPathHasTheLaunchersOrder() throws IOException {
    SpringBootJar jar =
        unpack(
            "BOOT-INF/lib/",
            "BOOT-INF/lib/z.jar",
            "BOOT-INF/lib/a.jar",
            "BOOT-INF/classes/shop/",
            "BOOT-INF/classes/shop/Shop.class",
            "META-INF/spring.factories");

    assertThat(jar.mainClass()).isEqualTo("shop.Shop");
    assertThat(jar.applicationClasses()).containsExactly("shop.Shop");
    assertThat(jar.classPath())
        .map(entry -> new File(entry).getName())
        .containsExactly("launcher.jar", "application.jar", "z.jar", "a.jar");
    try (var loader = new URLClassLoader(SharedLoader.urls(jar.classPath()), null)) {
      assertThat(loader.getResourceAsStream("shop/Shop.class"))
          .hasContent("BOOT-INF/classes/shop/Shop.class");
      assertThat(loader.getResource("shop/")).as("needed for component scans").isNotNull();
      assertThat(Collections.list(loader.getResources("META-INF/spring.factories"))).hasSize(1);
    }
  }

  @Test
  void aRebuiltJarSharesAllButItsOwnClasses() throws IOException {
    List<String> before = unpack("BOOT-INF/lib/a.jar", "BOOT-INF/classes/A.class").classPath();
    List<String> after = unpack("BOOT-INF/lib/a.jar", "BOOT-INF/classes/Other.class").classPath();

    assertThat(after)
        .filteredOn(entry -> !before.contains(entry))
        .singleElement()
        .asString()
        .endsWith("application.jar");
  }

  @Test
  void onlyTheStandardLauncherIsReplaced() {
    assertThat(
            List.of(
                "JarLauncher", "launch.JarLauncher", "launch.PropertiesLauncher", "WarLauncher"))
        .filteredOn(name -> SpringBootJar.isDeclaredBy(manifest(name).getMainAttributes()))
        .containsExactly("JarLauncher", "launch.JarLauncher");
  }
}
