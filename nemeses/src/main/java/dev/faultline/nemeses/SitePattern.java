package dev.faultline.nemeses;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Selects call sites, in the form {@code CALL[:TARGET[:FUNCTIONS][@HASH]]}. The name of a site,
 * such as {@code rename:db:backend.defrag@3fa2c1}, is a pattern that selects only that site. In the
 * target and in a function, {@code *} matches any text.
 *
 * @param target the kind of file or peer; for an instruction, its position among those of its kind
 *     in its function, from 1
 * @param functions functions that must be on the stack, outermost first. Each may omit leading
 *     parts of its qualified name.
 * @param hash identifies the whole stack, in which case {@code functions} only describe it; empty
 *     for any stack
 */
public record SitePattern(SiteCall call, String target, List<String> functions, String hash) {

  private static final String ANY = "*";

  private static final Pattern SYNTAX =
      Pattern.compile("([^:@]+)(?::([\\w.*/+-]*)(?::([\\w.*/+:$-]*))?)?(?:@([0-9a-f]{6}))?");

  public SitePattern {
    functions = List.copyOf(functions);
  }

  /** Returns the pattern that selects every site of {@code call}. */
  public static SitePattern any(SiteCall call) {
    return new SitePattern(call, ANY, List.of(), "");
  }

  /**
   * Parses a pattern.
   *
   * @throws PlanException if it is malformed
   */
  public static SitePattern parse(String text) {
    Matcher parts = SYNTAX.matcher(text);
    if (!parts.matches()) {
      throw new PlanException(
          "'" + text + "' is not a call site",
          "Write CALL:FILE:FUNCTION, such as fsync:db:defrag, or copy a name from a run's sites.txt.");
    }

    String target = parts.group(2);
    String functions = parts.group(3) == null ? "" : parts.group(3).replaceAll("::|\\$", ".");
    return new SitePattern(
        PlanException.requireKnown(
            SiteCall.values(), parts.group(1), "call", "The calls of a site are %s."),
        target == null || target.isEmpty() ? ANY : target,
        Arrays.stream(functions.split("/")).filter(each -> !each.isEmpty()).toList(),
        parts.group(4) == null ? "" : parts.group(4));
  }

  /**
   * Returns whether this pattern selects a site.
   *
   * @param name the site's name
   * @param stack its functions, innermost first, with a dot between the parts of each name
   */
  public boolean matches(SitePattern name, List<String> stack) {
    if (call != name.call || !matchesTarget(name.target)) {
      return false;
    }
    if (!hash.isEmpty()) {
      return hash.equals(name.hash);
    }
    int found = 0;
    for (String function : stack.reversed()) {
      if (found < functions.size()
          && function.matches("(.*\\.)?" + globToRegex(functions.get(found)))) {
        found++;
      }
    }
    return found == functions.size();
  }

  /** Returns whether this pattern's target selects that of a site. */
  public boolean matchesTarget(String siteTarget) {
    return target.equals(ANY) || siteTarget.matches(globToRegex(target));
  }

  private static String globToRegex(String glob) {
    return Arrays.stream(glob.split("\\*", -1))
        .map(Pattern::quote)
        .collect(Collectors.joining(".*"));
  }

  /** Returns the text that {@link #parse} reads. */
  @Override
  public String toString() {
    return call.label()
        + (target.equals(ANY) && functions.isEmpty() ? "" : ":" + target)
        + (functions.isEmpty() ? "" : ":" + String.join("/", functions))
        + (hash.isEmpty() ? "" : "@" + hash);
  }
}
