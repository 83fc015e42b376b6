package dev.faultline.results;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.assertions.AssertionsChecker;
import dev.faultline.checkers.commands.CommandsChecker;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.SecretMask;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Masks the history, the logs and the text files of a run once they have been checked.
 *
 * <p>Until then the run has the file {@code unmasked}. If Faultline is killed, that tells {@code
 * docs/ci/remove-unmasked} not to publish them. The file {@code masked} shows that something was
 * replaced.
 */
public record MaskedEvidence(RunDirectory run) {
  /** The name under which a run's results list the warning of {@link #finish(boolean, boolean)}. */
  public static final String WARNING_SOURCE = "secrets";

  private static final int CHUNK_BYTES = 1 << 20;

  /**
   * A file other than a log is binary, and is left alone, if it has a zero among this many first
   * bytes.
   */
  private static final int HEAD_BYTES = 4096;

  /** The checkers that interpret the text which nodes have logged or returned. */
  private static final List<String> TEXT_CHECKERS =
      List.of("logs", "rules", AssertionsChecker.NAME, CommandsChecker.NAME);

  private Path unmaskedMarker() {
    return run.path().resolve("unmasked");
  }

  private Path maskedMarker() {
    return run.path().resolve("masked");
  }

  /** Must be called before the nodes start. */
  public void begin() throws IOException {
    if (SecretMask.OUTPUT.isActive()) {
      Files.writeString(unmaskedMarker(), "The logs and the history may contain secrets.\n");
    }
  }

  /** Masks the logs and the history; see {@link #finish(boolean, boolean)}. */
  public void finish() {
    var _ = finish(false, false);
  }

  /**
   * Masks the files, and returns a warning if some may still contain a secret. If masking the logs
   * or the history fails, the run stays marked as unmasked.
   *
   * @param hasData whether the nodes' data stays in the run
   * @param preservesData whether that must stay as it is
   */
  public Optional<String> finish(boolean hasData, boolean preservesData) {
    List<Path> unmasked = new ArrayList<>();
    if (SecretMask.OUTPUT.isActive()) {
      boolean isMasked = true;
      for (Path root : List.of(run.historyNdjson(), run.logs(), run.path().resolve("chaos.txt"))) {
        isMasked &= maskAll(root, true, unmasked);
      }
      if (isMasked) {
        var _ = unmaskedMarker().toFile().delete();
      }
      if (hasData && SecretMask.OUTPUT.hasSecrets()) {
        maskAll(run.path().resolve("data"), !preservesData, unmasked);
      }
    }
    String others =
        unmasked.size() > 1 ? " and " + NumberText.count(unmasked.size() - 1, "other file") : "";
    return unmasked.stream()
        .findFirst()
        .map(first -> "a secret could not be masked in " + run.path().relativize(first) + others);
  }

  /** Adds to {@code unmasked} what remains of a file or a tree. Returns false if it fails. */
  private boolean maskAll(Path root, boolean mayChange, List<Path> unmasked) {
    try (Stream<Path> files = Files.exists(root) ? Files.walk(root) : Stream.empty()) {
      for (Path file : files.sorted().toList()) {
        if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
            && !((mayChange && isText(file)) ? rewrite(file) : hasNoSecret(file))) {
          unmasked.add(file);
        }
      }
      return true;
    } catch (IOException | UncheckedIOException _) {
      unmasked.add(
          root); // A full disk, or a file of a container's user, must not hide the verdict.
      return false;
    }
  }

  private static boolean hasNoSecret(Path file) throws IOException {
    return !hasSecret(Files.newInputStream(file));
  }

  /** Returns whether {@code in} contains a known secret, and closes it. */
  public static boolean hasSecret(InputStream in) throws IOException {
    try (in) {
      String text = "";
      for (byte[] chunk = in.readNBytes(CHUNK_BYTES);
          chunk.length > 0;
          chunk = in.readNBytes(CHUNK_BYTES)) {
        String overlap = text.substring(Math.max(0, text.length() - HEAD_BYTES));
        text = overlap + new String(chunk, StandardCharsets.ISO_8859_1);
        if (SecretMask.OUTPUT.isIn(text)) {
          return true;
        }
      }
      return false;
    }
  }

  private boolean isText(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return (file.startsWith(run.logs()) && file.toString().endsWith(".log"))
          || !new String(in.readNBytes(HEAD_BYTES), StandardCharsets.ISO_8859_1).contains("\0");
    }
  }

  /** Masks a text file, and returns whether it is then free of secrets. */
  private boolean rewrite(Path file) throws IOException {
    boolean isHistory = file.equals(run.historyNdjson());
    Charset charset = isHistory ? StandardCharsets.UTF_8 : StandardCharsets.ISO_8859_1;
    UnaryOperator<String> mask =
        isHistory ? SecretMask.OUTPUT.numberingJsonMask() : SecretMask.OUTPUT::mask;
    Path copy = run.path().resolve(".masked.tmp");
    try {
      boolean hasChanged = false;
      try (InputStream in = new BufferedInputStream(Files.newInputStream(file));
          OutputStream out = Files.newOutputStream(copy)) {
        for (String lines = readLines(in, charset);
            !lines.isEmpty();
            lines = readLines(in, charset)) {
          String masked = mask.apply(lines);
          hasChanged |= !masked.equals(lines);
          out.write(masked.getBytes(charset));
        }
      }
      if (hasChanged) {
        Files.writeString(maskedMarker(), "Secrets in this run were masked after the check.\n");
        Files.move(copy, file, StandardCopyOption.ATOMIC_MOVE);
      }
      return hasNoSecret(file);
    } finally {
      Files.deleteIfExists(copy);
    }
  }

  /** Reads a chunk, and the rest of its last line unless that would exhaust the heap. */
  private static String readLines(InputStream in, Charset charset) throws IOException {
    ByteArrayOutputStream lines = new ByteArrayOutputStream();
    lines.writeBytes(in.readNBytes(CHUNK_BYTES));
    for (int next = in.read(); next >= 0; next = in.read()) {
      lines.write(next);
      if (next == '\n') {
        break;
      }
      if (lines.size() > 32 * CHUNK_BYTES) {
        throw new IOException("a line is too long to be masked");
      }
    }
    return lines.toString(charset);
  }

  /**
   * Returns the results of checking the run again, except that those which depend on masked text
   * are the stored ones.
   *
   * @param notes receives a message if the masked files alone would give another verdict
   */
  public List<CheckResult> withOriginalResults(List<CheckResult> rechecked, Consumer<String> notes)
      throws IOException {
    if (!Files.exists(maskedMarker()) || !Files.exists(run.resultsJson())) {
      return rechecked;
    }
    List<CheckResult> results = new ArrayList<>(rechecked);
    for (RunResults.Check stored : RunResults.read(run.resultsJson()).checks()) {
      int index = rechecked.stream().map(CheckResult::checker).toList().indexOf(stored.checker());
      if (index < 0) {
        continue;
      }
      boolean agrees = rechecked.get(index).verdict().word().equals(stored.verdict());
      boolean quotesSecret =
          stored.findings().stream()
              .anyMatch(finding -> finding.about().which().contains("{secret}"));
      if (TEXT_CHECKERS.contains(stored.checker()) || (agrees && quotesSecret)) {
        results.set(index, stored.result());
        if (!agrees) {
          notes.accept(
              "secrets in this run were masked, so the stored result of '"
                  + stored.checker()
                  + "' is kept");
        }
      }
    }
    return results;
  }
}
