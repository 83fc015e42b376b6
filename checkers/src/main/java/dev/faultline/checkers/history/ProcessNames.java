package dev.faultline.checkers.history;

import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Assigns numbers to named processes. A name gets its trailing digits, such as {@code 7} for {@code
 * client-7}, unless that number is taken.
 */
final class ProcessNames {

  private static final Pattern TRAILING_DIGITS = Pattern.compile(".*?(\\d{1,9})");

  private final Map<String, Integer> numbers = new HashMap<>();

  /** Numbers from this limit on are handled like names, to bound the size of the bit set. */
  private static final int MAX_NUMERIC = 1 << 24;

  /** The processes that the file identifies by number. */
  private final BitSet numeric = new BitSet();

  private final Set<Integer> takenNumbers = new HashSet<>();
  private int nextCandidateNumber;

  /** Reserves {@code number} for a process that the file identifies by that number. */
  void reserve(int number) {
    takenNumbers.add(number);
  }

  /** Returns the process names by number, omitting names that equal their number. */
  Map<Integer, String> byNumber() {
    Map<Integer, String> names = new HashMap<>();
    numbers.forEach((name, number) -> {
      if (!name.equals(Integer.toString(number))) {
        names.put(number, name);
      }
    });
    return names;
  }

  boolean contains(String name) {
    return numbers.containsKey(name);
  }

  /**
   * Returns the number for the process that the file calls {@code number}. It is unchanged unless a
   * named process has already taken it.
   */
  int getOrAssignNumber(int number) {
    if (number < MAX_NUMERIC && numeric.get(number)) {
      return number;
    }
    if (number >= MAX_NUMERIC || !takenNumbers.add(number)) {
      return getOrAssignNumber(Integer.toString(number));
    }
    numeric.set(number);
    return number;
  }

  int getOrAssignNumber(String name) {
    Integer existing = numbers.get(name);
    if (existing != null) {
      return existing;
    }
    Matcher digits = TRAILING_DIGITS.matcher(name);
    int number = digits.matches() ? Integer.parseInt(digits.group(1)) : nextCandidateNumber;
    while (!takenNumbers.add(number)) {
      number = nextCandidateNumber++;
    }
    numbers.put(name, number);
    return number;
  }

  /** Returns a new number for a process that has no name. */
  int allocateUnnamed() {
    while (!takenNumbers.add(nextCandidateNumber)) {
      nextCandidateNumber++;
    }
    return nextCandidateNumber;
  }
}
