package dev.faultline.results.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Control characters in a program's output reach neither the terminal nor Markdown files. */
class TerminalWriterTest {

  private static final String OUTPUT =
      "\u001b[2J\u001b]0;title\u0007\u009b2J\b\rVALID\u007f\u202e\ud800 é😀\t\u001b[32mok\u001b[0m\r\n";
  private static final String SHOWN =
      "\\u001b[2J\\u001b]0;title\\u0007\\u009b2J\\u0008\\u000dVALID\\u007f\\u202e\\ud800 é😀\tok\n";
  private static final String ERASE = "\u001b[4A\u001b[J";

  private final StringWriter terminal = new StringWriter();

  private PrintWriter writer(boolean colour) {
    return new TerminalWriter(new PrintWriter(terminal), colour);
  }

  @Test
  void escapesControlCharactersInEveryWayOfPrinting() {
    PrintWriter writer = writer(true);
    writer.print(OUTPUT);
    writer.printf("%s", OUTPUT);
    writer.write(OUTPUT.toCharArray());
    writer.println(OUTPUT);
    writer.write('\u001b');
    assertThat(terminal).hasToString(SHOWN.repeat(4) + "\n\\u001b");
  }

  @Test
  void keepsColouredVerdictsOnlyWhenColourIsEnabled() {
    String painted = new ScreenStyle(80, true).colourVerdicts("INVALID 1, VALID 2");
    writer(true).print(painted + " \u001b[8mHIDDEN\u001b[0m\n");
    writer(false).print(painted);
    assertThat(terminal).hasToString(painted + " HIDDEN\nINVALID 1, VALID 2");
  }

  @Test
  void erasesLiveProgressButNotOnBehalfOfALogLine() {
    PrintWriter writer = writer(false);
    writer.print(ERASE);
    writer.println(ERASE);
    writer.print(ERASE + "\n");
    assertThat(terminal).hasToString(ERASE + "\\u001b[4A\\u001b[J\n".repeat(2));
  }

  @Test
  void filtersWhatLibrariesPrintToTheStandardStreams() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream filter = TerminalWriter.filter(new PrintStream(bytes, true, UTF_8), () -> false);
    filter.print("é\u001b[2J\u009b");
    filter.flush();
    assertThat(bytes.toString(UTF_8)).isEqualTo("é\\u001b[2J\\u009b");
  }

  @Test
  void masksASecretThatADriverPrintsInPieces() {
    SecretMask.OUTPUT.add(List.of("Vb7qKz2LwX9r"), "password");
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream filter = TerminalWriter.filter(new PrintStream(bytes, true, UTF_8), () -> false);

    "login Vb7qKz2LwX9r\n".chars().forEach(filter::write);
    filter.printf("%s%s failed\n", "Vb7q", "Kz2LwX9r");

    assertThat(bytes.toString(UTF_8)).isEqualTo("login {secret}\n{secret} failed\n");
  }

  @Test
  void passesOnTheWritesOfASimulatedNodeAtOnceAndUnmasked() {
    SecretMask.OUTPUT.add(List.of("Vb7qKz2LwX9r"), "password");
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    TerminalWriter.filter(new PrintStream(bytes, true, UTF_8), () -> true).print("Vb7qKz2LwX9r");

    assertThat(bytes.toString(UTF_8)).isEqualTo("Vb7qKz2LwX9r");
  }

  @Test
  void markdownHasNoControlCharactersAndCodeCannotCloseItsFence() {
    MarkdownDocument document = new MarkdownDocument(OUTPUT);
    document.paragraph(OUTPUT);
    document.table(List.of("output"), List.of(List.of(OUTPUT)));
    document.code(OUTPUT + "```\n~~~~~~\n");
    assertThat(document.toString())
        .doesNotContainPattern("[\\p{Cc}&&[^\\t\\n]]")
        .endsWith("\n~~~~~~~text\n" + SHOWN + "```\n~~~~~~\n~~~~~~~\n");
  }
}
