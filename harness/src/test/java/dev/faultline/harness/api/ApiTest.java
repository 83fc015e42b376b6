package dev.faultline.harness.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Compares the types that programs are written against with {@code api.txt}, where a review sees
 * what changes for them.
 *
 * <p>A member that goes breaks them, and so does an abstract one that comes. A new type needs its
 * full name there, on a line of its own; {@code -Dapi.write=true} writes its members below it.
 */
class ApiTest {

  private static final Path FILE = Path.of("src/test/resources/api/api.txt");
  private static final Pattern HEADING = Pattern.compile("(dev\\.[\\w.$]+).*");

  @Test
  void programsFindWhatTheyWereWrittenAgainst() throws Exception {
    List<String> lines = new ArrayList<>();
    for (String name : types()) {
      lines.addAll(new Signature(load(name)).lines());
    }
    if (Boolean.getBoolean("api.write")) {
      Files.write(FILE, lines);
    }
    assertEquals(String.join("\n", Files.readAllLines(FILE)), String.join("\n", lines));
  }

  @Test
  void theApiExposesNoUnlistedType() throws Exception {
    Set<String> unlisted = new TreeSet<>();
    for (String name : types()) {
      unlisted.addAll(new Signature(load(name)).mentioned());
    }
    unlisted.removeAll(types());
    assertEquals(Set.of(), unlisted);
  }

  private static Set<String> types() throws IOException {
    Set<String> names = new TreeSet<>();
    for (String line : Files.readAllLines(FILE)) {
      var heading = HEADING.matcher(line);
      if (heading.matches()) {
        names.add(heading.group(1));
      }
    }
    return names;
  }

  private static Class<?> load(String name) throws ClassNotFoundException {
    return Class.forName(name, false, ApiTest.class.getClassLoader());
  }
}
