package dev.faultline.harness.unmodified;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.CompiledSource;
import java.io.File;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A simulated process has the options of its command that change what a program does. */
@Tag("nightly")
class OptionsIT {

  @TempDir Path directory;

  /** Tells whether its assertions are checked. */
  static final class Checked {

    private Checked() {}

    public static String tell() {
      try {
        assert Checked.class.getName().isEmpty();
        return "unchecked";
      } catch (AssertionError _) {
        return "checked";
      }
    }
  }

  /** Asks the class, and also one of a loader that the program makes, as Spring Boot does. */
  @SimulatedProgram.Options({"-da", "-ea:dev.faultline.harness.unmodified..."})
  static final class Asserting {

    public static void main(String[] unused) throws Exception {
      System.out.println(Checked.tell());
      URL[] places =
          Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
              .map(Asserting::url)
              .toArray(URL[]::new);
      try (URLClassLoader own = new URLClassLoader(places, ClassLoader.getPlatformClassLoader())) {
        var tell = own.loadClass(Checked.class.getName()).getMethod("tell");
        tell.setAccessible(true);
        System.out.println(tell.invoke(null));
      }
    }

    private static URL url(String place) {
      try {
        return Path.of(place).toUri().toURL();
      } catch (MalformedURLException e) {
        throw new IllegalArgumentException(place, e);
      }
    }
  }

  @Test
  void assertionsAreEnabledByTheCommandLine() throws Exception {
    assertThat(SimulatedProgram.run(Asserting.class, 1, directory))
        .containsExactly("checked", "checked", "[exit code 0]");
  }

  /** Without the option its assertions are off, as they are in any JVM. */
  static final class Silent {

    public static void main(String[] unused) {
      System.out.println(Checked.tell());
    }
  }

  @Test
  void withoutAnOptionNoAssertionIsChecked() throws Exception {
    assertThat(SimulatedProgram.run(Silent.class, 1, directory))
        .containsExactly("unchecked", "[exit code 0]");
  }

  /** Runs a class that was compiled with previews. */
  @SimulatedProgram.Options("--enable-preview")
  static final class Previewing {

    public static void main(String[] arguments) throws Exception {
      try (URLClassLoader own =
          new URLClassLoader(
              new URL[] {Path.of(arguments[1]).toUri().toURL()},
              Previewing.class.getClassLoader())) {
        own.loadClass("Sum").getMethod("main", String[].class).invoke(null, (Object) arguments);
      }
    }
  }

  /** As the other one, started without the option. */
  static final class Plain {

    public static void main(String[] arguments) throws Exception {
      try {
        Previewing.main(arguments);
      } catch (UnsupportedClassVersionError e) {
        System.out.println(e.getMessage());
      }
    }
  }

  @Test
  void previewsAreThereForThoseWhoEnableThem() throws Exception {
    String classes = sum().toString();

    assertThat(SimulatedProgram.run(Previewing.class, 1, directory, classes))
        .containsExactly("sum 7", "[exit code 0]");
    assertThat(
            SimulatedProgram.run(
                Plain.class, 1, Files.createDirectory(directory.resolve("plain")), classes))
        .containsExactly(
            "Preview features are not enabled for Sum. Try running with '--enable-preview'",
            "[exit code 0]");
  }

  /** Compiles a program that adds what two tasks return, by structured concurrency. */
  private Path sum() throws IOException, CompiledSource.DoesNotCompileException {
    Path source =
        Files.writeString(
            Files.createDirectory(directory.resolve("source")).resolve("Sum.java"),
            """
            import java.util.concurrent.StructuredTaskScope;

            public class Sum {
              public static void main(String[] unused) throws Exception {
                try (var scope = StructuredTaskScope.open()) {
                  var one = scope.fork(() -> { Thread.sleep(10); return 3; });
                  var other = scope.fork(() -> 4);
                  scope.join();
                  System.out.println("sum " + (one.get() + other.get()));
                }
              }
            }
            """);
    List<String> options =
        List.of("--enable-preview", "--release", "" + Runtime.version().feature());
    return CompiledSource.of(source, "", "", directory.resolve("classes"), options).directory();
  }
}
