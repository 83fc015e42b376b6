package dev.faultline.results.text;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds secrets that were escaped, wrapped or cut off. It compares only ASCII letters and digits,
 * which no escaping changes, and skips all that lies between them. Immutable.
 */
final class SecretFragments {
  /** The fewest letters and digits of a secret that are found. */
  private static final int MIN_LENGTH = 6;

  /** A part of this length is no coincidence, even if it consists of words. */
  private static final int UNIQUE_LENGTH = 16;

  private static final int HASH_BITS = 20;

  /** An escape sequence of URLs, of JSON and programming languages, or of XML. */
  private static final Pattern ESCAPE =
      Pattern.compile(
          "%\\p{XDigit}{2}|\\\\(?:u\\p{XDigit}{4}|x\\p{XDigit}{2}|[\\\\nrt])|&#?\\w{2,6};");

  /**
   * Words, numbers and times, which a secret such as {@code postgres_password} shares with other
   * text.
   */
  private static final Pattern ORDINARY =
      Pattern.compile("(?:[A-Z]?[a-z]{3,}+|[A-Z]{3,}+){0,2}\\d*|[\\dTZ]+");

  private record Occurrence(String secret, int offset) {}

  /** The letters and digits of a text, and the position of each. */
  private static final class Alphanumerics {
    final String characters;
    final int[] positions;

    Alphanumerics(String characters, int[] positions) {
      this.characters = characters;
      this.positions = positions;
    }

    static Alphanumerics of(String text) {
      StringBuilder characters = new StringBuilder();
      int[] positions = new int[text.length()];
      Matcher escape = ESCAPE.matcher(text);
      int at = 0;
      while (at < text.length()) {
        char each = text.charAt(at);
        if (isAlphanumeric(each)) {
          positions[characters.length()] = at;
          characters.append(each);
        }
        boolean isEscape =
            (each == '%' || each == '\\' || each == '&')
                && escape.region(at, text.length()).lookingAt();
        at = isEscape ? escape.end() : at + 1;
      }
      return new Alphanumerics(characters.toString(), positions);
    }

    boolean isWordBoundary(int index) {
      return index == 0
          || index == characters.length()
          || positions[index] != positions[index - 1] + 1;
    }
  }

  private final Map<Integer, List<Occurrence>> occurrencesByHash = new HashMap<>();

  /**
   * The keys of {@link #occurrencesByHash}, which spare nearly all positions of a log the lookup.
   */
  private final BitSet hashes = new BitSet();

  SecretFragments(Collection<String> secrets) {
    secrets.stream()
        .map(secret -> Alphanumerics.of(secret).characters)
        .distinct()
        .forEach(secret -> {
          for (int i = 0; i + MIN_LENGTH <= secret.length(); i++) {
            hashes.set(hash(secret, i));
            occurrencesByHash
                .computeIfAbsent(hash(secret, i), _ -> new ArrayList<>())
                .add(new Occurrence(secret, i));
          }
        });
  }

  static boolean isAlphanumeric(char character) {
    return character <= 'z' && Character.isLetterOrDigit(character);
  }

  private static int hash(String characters, int start) {
    int hash = 0;
    for (int i = start; i < start + MIN_LENGTH; i++) {
      hash = hash * 67 + characters.charAt(i);
    }
    return hash & ((1 << HASH_BITS) - 1);
  }

  /** Passes the start and the end of each fragment in {@code text} to {@code found}. */
  void find(String text, BiConsumer<Integer, Integer> found) {
    if (hashes.isEmpty()) {
      return;
    }
    Alphanumerics view = Alphanumerics.of(text);
    int foundUntil = 0;
    for (int i = 0; i + MIN_LENGTH <= view.characters.length(); i++) {
      int hash = hash(view.characters, i);
      if (i + MIN_LENGTH <= foundUntil || !hashes.get(hash)) {
        continue;
      }
      for (Occurrence occurrence : occurrencesByHash.getOrDefault(hash, List.of())) {
        int end = endOfFragment(text, view, i, occurrence);
        if (end > i) {
          found.accept(view.positions[i], view.positions[end - 1] + 1);
          foundUntil = Math.max(foundUntil, end);
        }
      }
    }
  }

  /**
   * Returns the end of the fragment at index {@code start} of {@code view}; {@code start} if there
   * is none.
   */
  private static int endOfFragment(
      String text, Alphanumerics view, int start, Occurrence occurrence) {
    int remaining = occurrence.secret.length() - occurrence.offset;
    int length = 0;
    while (length < remaining
        && start + length < view.characters.length()
        && view.characters.charAt(start + length)
            == occurrence.secret.charAt(occurrence.offset + length)) {
      length++;
    }
    if (length >= UNIQUE_LENGTH) {
      return start + length;
    }
    while (length > 0 && length < remaining && !view.isWordBoundary(start + length)) {
      length--;
    }
    boolean isPrefix = occurrence.offset == 0;
    if (length < MIN_LENGTH) {
      return start;
    }
    int end = start + length;
    int after = view.positions[end - 1] + 1;
    if (!isPrefix && !view.isWordBoundary(start)) {
      return start;
    }
    boolean isCutOff = isPrefix && (text.startsWith("…", after) || text.startsWith("...", after));
    return isCutOff || !ORDINARY.matcher(view.characters).region(start, end).matches()
        ? end
        : start;
  }
}
