package dev.faultline.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares what tests are written against with {@code api.txt}, where a review sees what changes
 * for them. {@code -Dapi.write=true} writes what is new there.
 */
class JunitApiTest {

  private static final Path FILE = Path.of("src/test/resources/api/api.txt");

  /** What the modules below this one promise. */
  private static final Path BELOW = Path.of("../src/test/resources/api/api.txt");

  private static final Pattern TYPE = Pattern.compile("dev\\.faultline\\.[\\w.$]*\\w");

  /** Public only because Logback makes it. */
  private static final Set<String> NOT_FOR_TESTS = Set.of("QuietLogging.class");

  @Tag("nightly")
  @Test
  void testsFindWhatTheyWereWrittenAgainst() throws Exception {
    String now = signatures();
    if (Boolean.getBoolean("api.write")) {
      Files.createDirectories(FILE.getParent());
      Files.writeString(FILE, now);
    }
    assertEquals(Files.readString(FILE), now);
  }

  @Test
  void theApiExposesNoUndocumentedType() throws Exception {
    Set<String> met = types(signatures());
    met.removeIf(type -> type.startsWith("dev.faultline.junit."));
    met.removeAll(types(Files.readString(BELOW)));
    assertEquals(Set.of(), met);
  }

  private static Set<String> types(String text) {
    return TYPE.matcher(text)
        .results()
        .map(MatchResult::group)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns what the JDK's own tool says of every public class. */
  private static String signatures() throws Exception {
    List<String> words =
        Stream.concat(Stream.of("-protected"), classes().stream().map(Path::toString)).toList();
    var out = new ByteArrayOutputStream();
    ToolProvider.findFirst("javap")
        .orElseThrow()
        .run(new PrintStream(out, true, UTF_8), System.err, words.toArray(String[]::new));
    return Pattern.compile("(?ms)^(public .*?^}\\n)")
        .matcher(out.toString(UTF_8))
        .results()
        .map(MatchResult::group)
        .collect(Collectors.joining());
  }

  private static List<Path> classes() throws Exception {
    Path root =
        Path.of(ChaosTest.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    try (Stream<Path> files = Files.walk(root)) {
      return files
          .filter(file -> file.toString().endsWith(".class"))
          .filter(file -> !NOT_FOR_TESTS.contains(String.valueOf(file.getFileName())))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new AssertionError("compile the module before its tests: " + e, e);
    }
  }
}
