package dev.faultline.harness.differential;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.faultline.workloads.etcd.CallFailure;
import dev.faultline.workloads.etcd.ErrorTable;
import dev.faultline.workloads.etcd.EtcdCall;
import dev.faultline.workloads.etcd.EtcdSchema;
import dev.faultline.workloads.etcd.RequestGenerator;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes a store that earlier sequences have used look empty to one execution of a sequence, and
 * removes from its answers what may differ between correct servers. Not thread-safe.
 */
final class Normalizer {

  /**
   * A lease with this ID or a higher 32-bit one is granted without an ID, and the ID then stands
   * for the one that the server chose.
   */
  static final long FIRST_GENERATED_LEASE = 100;

  /** A key or value of this form stands for that many bytes. */
  static final Pattern LARGE_VALUE = Pattern.compile("<(\\d+) bytes>");

  /** In the keys of a request, this stands for 1, 2, 3 and so on. */
  static final String COUNTER = "<n>";

  /** Replaces a revision or a lease ID that does not belong to this sequence. */
  static final long FOREIGN = Long.MIN_VALUE;

  private static final int MAX_SHOWN_BYTES = 200;
  private static final long LEASES_PER_EXECUTION = 1_000;
  private static final List<String> SERVER_SPECIFIC_FIELDS =
      List.of("cluster_id", "member_id", "raft_term");
  private static final List<String> TRANSIENT_ERRORS =
      List.of("timeout", "leader-changed", "no-leader", "server-stopped");

  /** For keys that start with a slash, which stores that were made for Kubernetes may require. */
  private final String pathPrefix;

  /** Sorts after all earlier keys, so that an unbounded range has only this execution's keys. */
  private final String prefix;

  private final long leaseOffset;
  private final Map<Long, Long> generatedLeases = new LinkedHashMap<>();
  private final Map<Long, Long> leasesByServerId = new LinkedHashMap<>();
  private long revisionOffset;

  /**
   * Creates a normalizer for the execution with this number, which must be higher than all earlier
   * ones.
   */
  Normalizer(int execution) {
    pathPrefix = String.format(Locale.ROOT, "/faultline/%07d", execution);
    prefix = String.format(Locale.ROOT, "~faultline/%07d/", execution);
    leaseOffset = execution * LEASES_PER_EXECUTION;
  }

  /** Makes the server's {@code revision} appear as revision 1. */
  void startAt(long revision) {
    revisionOffset = revision - 1;
  }

  Message toServer(Message request) {
    AtomicInteger counter = new AtomicInteger();
    return EtcdSchema.mapScalars(
        asksForLeaseId(request) ? Messages.without(request, "ID") : request,
        (field, value) ->
            switch (value) {
              case Long revision when EtcdSchema.isRevision(field) && revision > 0 ->
                  revision + revisionOffset;
              case Long lease when EtcdSchema.isLease(field) && lease != 0 -> {
                long id =
                    generatedLeases.getOrDefault(lease, lease + Long.signum(lease) * leaseOffset);
                leasesByServerId.putIfAbsent(id, lease);
                yield id;
              }
              case ByteString bytes ->
                  EtcdSchema.isKey(field)
                      ? withPrefix(expand(numbered(bytes, counter)))
                      : expand(bytes);
              default -> value;
            });
  }

  static boolean asksForLeaseId(Message request) {
    return request.getDescriptorForType().equals(EtcdCall.LEASE_GRANT.requestType())
        && Messages.number(request, "ID") >= FIRST_GENERATED_LEASE
        && Messages.number(request, "ID") < Features.LARGE_NUMBER;
  }

  private ByteString withPrefix(ByteString key) {
    String text = key.toStringUtf8();
    return text.equals(RequestGenerator.UNBOUNDED)
        ? key
        : ByteString.copyFromUtf8(text.startsWith("/") ? pathPrefix : prefix).concat(key);
  }

  private static ByteString numbered(ByteString key, AtomicInteger counter) {
    String text = key.toStringUtf8();
    return text.contains(COUNTER)
        ? ByteString.copyFromUtf8(
            text.replace(COUNTER, Integer.toString(counter.incrementAndGet())))
        : key;
  }

  private static ByteString expand(ByteString value) {
    Matcher large = LARGE_VALUE.matcher(value.toStringUtf8());
    return large.matches()
        ? ByteString.copyFromUtf8("x".repeat(Integer.parseInt(large.group(1))))
        : value;
  }

  /**
   * Normalizes the response to a unary call.
   *
   * @param elapsed the time since the sequence began, which limits how far a lease can have run
   *     down
   */
  Message fromServer(Message request, Message response, Duration elapsed) {
    if (asksForLeaseId(request) && Messages.has(response, "ID")) {
      generatedLeases.put(Messages.number(request, "ID"), Messages.number(response, "ID"));
      leasesByServerId.putIfAbsent(Messages.number(response, "ID"), Messages.number(request, "ID"));
    } else if (Messages.has(request, "TTL")
        && Messages.number(request, "ID") >= Features.LARGE_NUMBER) {
      // Shows how a server has rounded or truncated the ID.
      long granted = Messages.number(response, "ID");
      leasesByServerId.putIfAbsent(granted, granted - leaseOffset);
    }
    return switch (EtcdCall.of(request)) {
      case RANGE ->
          fromServer(
              Messages.string(request, "key").equals(RequestGenerator.UNBOUNDED)
                  ? withOwnKeys(response)
                  : response);
      case LEASE_TIME_TO_LIVE -> sorted(withFullTtl(fromServer(response), elapsed), "keys");
      case LEASE_LEASES -> sorted(fromServer(withOwnLeases(response)), "leases");
      default -> fromServer(response);
    };
  }

  Message fromServer(Message response) {
    return EtcdSchema.mapScalars(
        response,
        (field, value) ->
            switch (value) {
              case Long _ when SERVER_SPECIFIC_FIELDS.contains(field.getName()) -> 0L;
              case Long revision when EtcdSchema.isRevision(field) && revision > 0 ->
                  revision > revisionOffset ? revision - revisionOffset : FOREIGN;
              case Long lease when EtcdSchema.isLease(field) && lease != 0 ->
                  leasesByServerId.getOrDefault(lease, FOREIGN);
              case ByteString bytes when EtcdSchema.isKey(field) ->
                  abbreviate(
                      ByteString.copyFrom(
                          withoutPrefix(bytes.toString(StandardCharsets.ISO_8859_1)),
                          StandardCharsets.ISO_8859_1));
              case ByteString bytes -> abbreviate(bytes);
              case String text -> withoutPrefix(text);
              default -> value;
            });
  }

  Answer.Status fromServer(CallFailure failure) {
    return isTransient(failure)
        ? Answer.Status.LOST
        : new Answer.Status(failure.status(), withoutPrefix(failure.message()));
  }

  static boolean isTransient(CallFailure failure) {
    return failure.requiresReconnect()
        || TRANSIENT_ERRORS.contains(ErrorTable.etcd().classify(failure).code());
  }

  private String withoutPrefix(String text) {
    return text.replace(prefix, "").replace(pathPrefix, "");
  }

  private static ByteString abbreviate(ByteString value) {
    if (value.size() <= MAX_SHOWN_BYTES) {
      return value;
    }
    String text = "<" + value.size() + " bytes>";
    return ByteString.copyFromUtf8(
        value.equals(expand(ByteString.copyFromUtf8(text)))
            ? text
            : text + " with hash " + value.hashCode());
  }

  /** Leaves out the leases that earlier sequences could not revoke, but not a repetition of one. */
  private Message withOwnLeases(Message list) {
    Set<Message> seen = new LinkedHashSet<>();
    return Messages.with(
        list,
        "leases",
        Messages.children(list, "leases").stream()
            .filter(lease ->
                !seen.add(lease) || leasesByServerId.containsKey(Messages.number(lease, "ID")))
            .toList());
  }

  private Message withOwnKeys(Message range) {
    List<Message> all = Messages.children(range, "kvs");
    List<Message> own =
        all.stream().filter(kv -> Messages.string(kv, "key").startsWith(prefix)).toList();
    return Messages.with(
        Messages.with(range, "kvs", own),
        "count",
        Messages.number(range, "count") - all.size() + own.size());
  }

  /**
   * Replaces a plausible remaining time with the granted one. A new leader extends leases, so it
   * may be higher.
   */
  private static Message withFullTtl(Message response, Duration elapsed) {
    long granted = Messages.number(response, "grantedTTL");
    boolean isPlausible =
        granted > 0
            && Math.abs(granted - Messages.number(response, "TTL")) <= elapsed.toSeconds() + 5;
    return isPlausible ? Messages.with(response, "TTL", granted) : response;
  }

  /** Sorts a list that etcd returns in the order of a Go map or of remaining times. */
  private static Message sorted(Message response, String list) {
    return Messages.with(
        response,
        list,
        Messages.elements(Messages.get(response, list).orElse(List.of())).stream()
            .sorted(Comparator.comparing(Messages::format))
            .toList());
  }
}
