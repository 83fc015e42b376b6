package dev.faultline.results.migration;

import dev.faultline.results.text.SecretMask;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The unmasked names of findings that quote a secret, and the identifiers that earlier releases
 * computed from them. Such an identifier allows testing guesses of the secret, so it exists only in
 * memory, where it still accepts its finding. Global like {@link SecretMask#OUTPUT}, and
 * thread-safe.
 */
public final class FormerNames {
  private static final String NOTE = " (replace its former identifier in accepted.yaml)";
  private static final Map<String, String> CURRENT_BY_FORMER = new ConcurrentHashMap<>();

  private FormerNames() {}

  /** Returns {@code name} without secrets and their checksums, and remembers the original. */
  public static String mask(String name) {
    String masked = SecretMask.OUTPUT.mask(NameChecksum.withoutSeal(name));
    if (!masked.equals(name)) {
      CURRENT_BY_FORMER.putIfAbsent(name, masked);
    }
    return masked;
  }

  /** Records that {@code current} replaces {@code former}, and all that it has replaced. */
  public static void add(String former, String current) {
    if (!former.equals(current) && !current.equals(CURRENT_BY_FORMER.put(former, current))) {
      CURRENT_BY_FORMER.replaceAll((_, name) -> name.equals(former) ? current : name);
    }
  }

  /** Returns the names that {@code current} replaces. */
  public static List<String> of(String current) {
    return CURRENT_BY_FORMER.keySet().stream()
        .filter(former -> current.equals(CURRENT_BY_FORMER.get(former)))
        .toList();
  }

  public static Map<String, String> currentByFormer() {
    return Collections.unmodifiableMap(CURRENT_BY_FORMER);
  }

  /**
   * Returns a view of the reasons for accepted identifiers, in which a former identifier is
   * replaced as soon as the current one has been computed.
   */
  public static Map<String, String> withCurrentIds(Map<String, String> reasons) {
    return new AbstractMap<>() {
      @Override
      public Set<Entry<String, String>> entrySet() {
        Map<String, String> current = new LinkedHashMap<>();
        reasons.forEach((id, reason) -> {
          String replacement = CURRENT_BY_FORMER.getOrDefault(id, id);
          current.put(replacement, replacement.equals(id) ? reason : reason + NOTE);
        });
        return Collections.unmodifiableMap(current).entrySet();
      }
    };
  }

  /**
   * Returns what two shards have both accepted. Only one that has seen a finding can have replaced
   * its identifier.
   */
  public static Map<String, String> acceptedByBoth(
      Map<String, String> one, Map<String, String> other) {
    Map<String, String> both = new LinkedHashMap<>(one);
    other.forEach(both::putIfAbsent);
    both.entrySet()
        .removeIf(each ->
            !(one.containsKey(each.getKey()) && other.containsKey(each.getKey()))
                && !each.getValue().endsWith(NOTE));
    return both;
  }
}
