package dev.faultline.harness.differential;

import com.google.common.collect.Sets;
import dev.faultline.results.series.FindingIds;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A symptom, and the {@link Features} with which it occurs. The signature of a minimized mismatch
 * stands for every mismatch that has the same symptom and at least those features.
 */
record Signature(Symptom symptom, Set<String> features) {

  /** Limits the number of subsets that {@link #findAccepted} tries. */
  private static final int MAX_FEATURES_IN_ID = 4;

  boolean covers(Signature other) {
    return symptom.equals(other.symptom) && other.features.containsAll(features);
  }

  /**
   * Leaves out the features of other requests, for a mismatch that is not known to need them. The
   * number of keys stays, so that accepting a size limit does not accept wrong answers for few
   * keys.
   */
  Signature withoutOtherRequests() {
    return new Signature(
        symptom,
        new LinkedHashSet<>(
            Sets.filter(
                features,
                each ->
                    !Features.isOfOtherRequest(each)
                        || each.equals(Features.AFTER + Features.MANY_KEYS))));
  }

  /**
   * Returns the identifier of this difference of {@code system}. It does not depend on the seed.
   */
  String id(String system) {
    return id(system, Features.mostSpecific(features).stream().limit(MAX_FEATURES_IN_ID).toList());
  }

  private String id(String system, Collection<String> selected) {
    String text =
        system + " " + symptom.kind() + " " + symptom.subject() + " " + new TreeSet<>(selected);
    return FindingIds.ofDifference(text);
  }

  /**
   * Returns a signature that covers this one and has one of {@code ids}. Acceptance thus does not
   * depend on how far a mismatch is minimized.
   */
  Optional<Signature> findAccepted(String system, Set<String> ids) {
    for (int size = 1;
        !ids.isEmpty() && size <= Math.min(MAX_FEATURES_IN_ID, features.size());
        size++) {
      for (Set<String> subset : Sets.combinations(features, size)) {
        if (ids.contains(id(system, subset))) {
          return Optional.of(new Signature(symptom, new LinkedHashSet<>(subset)));
        }
      }
    }
    return Optional.empty();
  }

  String describe() {
    return String.join(", ", Features.mostSpecific(features)) + ": " + symptom.describe();
  }
}
