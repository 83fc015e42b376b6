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
 * @param description a description of the faulty behavior
 * @param reportUrl the URL of the original bug report
 * @param file the source file to modify
 * @param text the text to replace, which must occur exactly once
 * @param replacement the replacement
 */
record PlantedBug(
    String description, String reportUrl, Path file, String text, String replacement) {

  private static final String BUGS_FILE = "harness/lab/planted.yaml";
  private static final String SOURCES = "docker/raft-server/src/main/java/dev/faultline/raft";

  static Path checkoutDirectory() {
    return Path.of(System.getProperty("faultline.home", "."));
  }

  /** Returns all bugs in {@code planted.yaml} by name, in file order. */
  static SequencedMap<String, PlantedBug> all() throws IOException {
    Path checkout = checkoutDirectory();
    SequencedMap<String, PlantedBug> bugs = new LinkedHashMap<>();
    YamlNode.Mapping file =
        YamlNode.read(checkout.resolve(BUGS_FILE)).mapping(BUGS_FILE, List.of());
    for (Map.Entry<String, YamlNode.Entry> entry : file.entries().entrySet()) {
      YamlNode.Mapping bug =
          entry
              .getValue()
              .value()
              .mapping(entry.getKey(), List.of("what", "known", "in", "text", "becomes"));
      String hint = "every bug needs this key";
      bugs.put(
          entry.getKey(),
          new PlantedBug(
              bug.required("what", hint).value(),
              bug.required("known", hint).value(),
              checkout.resolve(SOURCES).resolve(bug.required("in", hint).value()),
              bug.required("text", hint).value(),
              bug.text("becomes").map(YamlNode.Text::value).orElse("")));
    }
    return bugs;
  }

  /**
   * Returns the source file's content with the bug applied.
   *
   * @throws UserError if the text to replace does not occur exactly once
   */
  String patchedSource(String bugName) throws IOException {
    String original = Files.readString(file);
    int index = original.indexOf(text);
    if (index < 0 || original.indexOf(text, index + 1) >= 0) {
      throw new UserError(
          bugName,
          "%s has %s for the text that %s replaces: %s"
              .formatted(
                  file.getFileName(), index < 0 ? "no match" : "several matches", BUGS_FILE, text));
    }
    return original.substring(0, index) + replacement + original.substring(index + text.length());
  }

  /** Compiles the modified source into {@code classes}, against this JVM's class path. */
  void compile(String bugName, Path classes) throws IOException {
    Path source = classes.resolve("source").resolve(file.getFileName());
    Files.createDirectories(source.getParent());
    Files.writeString(source, patchedSource(bugName));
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
      throw new UserError(bugName, "does not compile; see " + source);
    }
  }
}
