package dev.faultline.harness.system.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DriverClassesTest {

  @TempDir Path directory;

  private URL compiled(Path source, ClassLoader uses) {
    ClassLoader loader = DriverClasses.compile(source, "client", uses).loader();
    return ((URLClassLoader) loader).getURLs()[0];
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Could not find artifact org.example:db:jar:9 in central",
        "org.example:db:jar:9 was not found in https://example.org during a previous attempt",
      })
  void theLibraryThatMavenCannotFindIsNamed(String why) throws Exception {
    Path log =
        Files.writeString(
            directory.resolve("maven.log"),
            """
            [INFO] BUILD FAILURE
            [ERROR] Failed to execute goal on project any: Could not resolve dependencies
            [ERROR] dependency: org.example:db:jar:9 (compile)
            [ERROR] \t%s
            """
                .formatted(why));
    assertThat(DriverClasses.mavenError(log)).isEqualTo(why);
  }

  @Tag("nightly")
  @Test
  void aDriverIsCompiledAgainWhenAClassThatItMayUseHasChanged() throws Exception {
    Path source = Files.writeString(directory.resolve("Driver.java"), "public class Driver {}");
    Path classes = directory.resolve("classes");
    Path deep = Files.createDirectories(classes.resolve("com/example")).resolve("Used.class");
    Files.writeString(deep, "as it was");
    try (URLClassLoader uses = new URLClassLoader(new URL[] {classes.toUri().toURL()})) {
      URL first = compiled(source, uses);
      URL again = compiled(source, uses);
      Files.writeString(deep, "as it is now");
      URL later = compiled(source, uses);

      assertThat(again.toString()).isEqualTo(first.toString());
      assertThat(later.toString()).isNotEqualTo(first.toString());
      for (URL made : new URL[] {first, later}) {
        Files.delete(Path.of(made.toURI()).resolve("Driver.class"));
        Files.delete(Path.of(made.toURI()));
      }
    }
  }
}
