package dev.faultline.raft.server;

import static java.util.Comparator.comparingInt;

import java.util.Collection;

record NearestName(Collection<String> names) {

  /**
   * Returns {@code "; did you mean X?"} for the closest name by edit distance, or an empty string
   * if none is close.
   */
  String hint(String input) {
    return names.stream()
        .min(comparingInt(name -> editDistance(input, name)))
        .filter(name -> 3 * editDistance(input, name) <= Math.max(input.length(), name.length()))
        .map(name -> "; did you mean " + name + "?")
        .orElse("");
  }

  private static int editDistance(String from, String to) {
    int[] row = new int[to.length() + 1];
    for (int j = 0; j <= to.length(); j++) {
      row[j] = j;
    }
    for (int i = 1; i <= from.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= to.length(); j++) {
        int substitutionCost = diagonal + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(substitutionCost, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[to.length()];
  }
}
