package dev.faultline.harness.differential;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The deliberate differences between the bundled server and etcd, which {@code docker/README.md}
 * lists. They are always accepted.
 */
final class KnownDifferences {

  private static final List<String> BUNDLED_SYSTEMS = List.of("raft", "paxos");
  private static final Pattern BEFORE_3_5_13 =
      Pattern.compile("3\\.([0-4]\\.\\d+|5\\.(\\d|1[0-2]))");

  private KnownDifferences() {}

  /** Returns the reason for each difference from this version of etcd, by its identifier. */
  static Map<String, String> from(String etcdVersion) {
    Map<String, String> reasons = new LinkedHashMap<>();
    String rejected = "rejected, as by etcd 3.5.24 and later";
    add(
        Symptom.Kind.RESPONSE,
        "canceled instead of created",
        "Watch.start_revision=negative",
        rejected,
        reasons);
    add(
        Symptom.Kind.VALUE,
        "WatchResponse.cancel_reason",
        "Watch.start_revision=negative",
        rejected,
        reasons);
    add(
        Symptom.Kind.VALUE,
        "LeaseGrantResponse.TTL",
        "LeaseGrant.TTL=short",
        "the shortest lease does not depend on the election timeout",
        reasons);
    add(
        Symptom.Kind.RESPONSE,
        "nothing instead of progress",
        "Watch.progress_request, after Watch.start_revision",
        "ignored until all watches have started, as by etcd 3.5.22 and later",
        reasons);
    if (BEFORE_3_5_13.matcher(etcdVersion).matches()) {
      add(
          Symptom.Kind.RESPONSE,
          "nothing instead of progress",
          "Watch.progress_request",
          "ignored unless all watches are current, as by etcd 3.5.16",
          reasons);
    }
    return reasons;
  }

  private static void add(
      Symptom.Kind kind,
      String subject,
      String features,
      String reason,
      Map<String, String> reasons) {
    BUNDLED_SYSTEMS.forEach(system ->
        reasons.put(
            new Signature(new Symptom(kind, subject), new TreeSet<>(List.of(features.split(", "))))
                .id(system),
            reason));
  }
}
