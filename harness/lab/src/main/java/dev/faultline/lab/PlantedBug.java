package dev.faultline.lab;

import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import javax.tools.ToolProvider;

/**
 * A bug from another Raft implementation, expressed as a text replacement in a source file of the
 * bundled server.
 *
 * @param what a description of the faulty behavior
 * @param known the URL of the original bug report
 * @param file the source file to modify
 * @param text the text to replace, which must occur exactly once
 * @param becomes the replacement
 */
record PlantedBug(String what, String known, Path file, String text, String becomes) {

  private static final String DATA = "harness/lab/planted.yaml";
  private static final String SOURCES = "docker/raft-server/src/main/java/dev/faultline/raft";

  static Path checkout() {
    return Path.of(System.getProperty("faultline.home", "."));
  }

  /** Returns all bugs in {@code planted.yaml} by name, in file order. */
  static SequencedMap<String, PlantedBug> all() throws IOException {
    Path checkout = checkout();
    SequencedMap<String, PlantedBug> bugs = new LinkedHashMap<>();
    YamlNode.Mapping file = YamlNode.read(checkout.resolve(DATA)).mapping(DATA, List.of());
    for (Map.Entry<String, YamlNode.Entry> entry : file.entries().entrySet()) {
      YamlNode.Mapping bug =
          entry
              .getValue()
              .value()
              .mapping(entry.getKey(), List.of("what", "known", "in", "text", "becomes"));
      String why = "every bug needs this key";
      bugs.put(
          entry.getKey(),
          new PlantedBug(
              bug.required("what", why).value(),
              bug.required("known", why).value(),
              checkout.resolve(SOURCES).resolve(bug.required("in", why).value()),
              bug.required("text", why).value(),
              bug.text("becomes").map(YamlNode.Text::value).orElse("")));
    }
    return bugs;
  }

  /**
   * Returns the source file's content with the bug applied.
   *
   * @throws UserError if the text to replace does not occur exactly once
   */
  String source(String name) throws IOException {
    String sound = Files.readString(file);
    int place = sound.indexOf(text);
    if (place < 0 || sound.indexOf(text, place + 1) >= 0) {
      throw new UserError(
          name,
          "%s has %s for the text that %s replaces: %s"
              .formatted(
                  file.getFileName(), place < 0 ? "no match" : "several matches", DATA, text));
    }
    return sound.substring(0, place) + becomes + sound.substring(place + text.length());
  }

  /** Compiles the modified source into {@code classes}, against this JVM's class path. */
  void compile(String name, Path classes) throws IOException {
    Path source = classes.resolve("source").resolve(file.getFileName());
    Files.createDirectories(source.getParent());
    Files.writeString(source, source(name));
    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                null,
                null,
                "-nowarn",
                "-proc:none",
                "-parameters",
                "-cp",
                System.getProperty("java.class.path"),
                "-d",
                classes.toString(),
                source.toString());
    if (status != 0) {
      throw new UserError(name, "does not compile; see " + source);
    }
  }
}
