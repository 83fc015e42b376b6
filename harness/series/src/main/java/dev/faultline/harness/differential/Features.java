package dev.faultline.harness.differential;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.faultline.workloads.etcd.EtcdCall;
import dev.faultline.workloads.etcd.RequestGenerator;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Names the calls and options that requests use, such as {@code Range}, {@code Range.limit} and
 * {@code Range.sort_order=DESCEND}. They are the rows of the compatibility table, and the
 * identifiers of differences depend on them.
 */
final class Features {

  /** The prefix of a feature that another step of the sequence has. */
  static final String AFTER = "after ";

  static final String MANY_KEYS = "Put.key=many";

  /** The lowest number that does not fit into 32 bits. */
  static final long LARGE_NUMBER = 1L << 32;

  /** A transaction with more comparisons or operations in one list tests a limit. */
  static final int MAX_SHORT_LIST = 8;

  /** The features whose effect shows only in later answers. */
  private static final List<String> WITH_LATER_EFFECT =
      List.of(
          "Put.lease",
          "Put.ignore_value",
          "Put.ignore_lease",
          "Put.value=large",
          "Put.key=large",
          MANY_KEYS,
          "DeleteRange",
          "Compact",
          "LeaseRevoke");

  /**
   * These affect later requests on the same stream: the IDs of new watches, and whether progress is
   * reported.
   */
  private static final String WATCH_ID = "Watch.watch_id";

  private static final String WATCH_START = "Watch.start_revision";

  private Features() {}

  static SequencedSet<String> of(Step step) {
    SequencedSet<String> features = new LinkedHashSet<>();
    if (step instanceof Step.Request(Message request)) {
      add(request, "", features);
    }
    return features;
  }

  /**
   * Returns the features of step {@code index}, and those of other steps that can affect its
   * answer.
   */
  static SequencedSet<String> of(List<Step> steps, int index) {
    SequencedSet<String> features = of(steps.get(index));
    boolean isWatch = steps.get(index).sets("create_request");
    for (int i = 0; i < (isWatch ? steps.size() : index); i++) {
      if (steps.get(i) instanceof Step.Action action && action != Step.Action.PAUSE) {
        if (i > index && action.closesWatches()) {
          break;
        }
        features.add(AFTER + action.label);
      }
      boolean precedesOnStream = i < index && steps.get(index).is(EtcdCall.WATCH);
      of(steps.get(i)).stream()
          .filter(each ->
              WITH_LATER_EFFECT.contains(each)
                  || (precedesOnStream
                      && (each.equals(WATCH_ID) || (each.equals(WATCH_START) && !isWatch))))
          .forEach(each -> features.add(AFTER + each));
    }
    return features;
  }

  /**
   * Returns whether {@code feature} belongs to another request, rather than to the answered one or
   * an action.
   */
  static boolean isOfOtherRequest(String feature) {
    return feature.startsWith(AFTER)
        && Stream.of(Step.Action.values())
            .noneMatch(action -> feature.equals(AFTER + action.label));
  }

  /** Returns the call of an option. Any other feature is returned unchanged. */
  static String callOf(String feature) {
    return feature.split("\\.", 2)[0];
  }

  /**
   * Leaves out the features that another one implies, as {@code Range.limit} implies {@code Range}.
   */
  static List<String> mostSpecific(Collection<String> features) {
    return features.stream()
        .filter(each ->
            features.stream()
                .noneMatch(other -> other.length() > each.length() && other.startsWith(each)))
        .toList();
  }

  private static void add(Message message, String parent, Set<String> features) {
    Descriptor type = message.getDescriptorForType();
    String owner =
        EtcdCall.taking(type)
            .map(EtcdCall::methodName)
            .orElse(type.getName().equals("Compare") ? "Txn.compare" : parent);
    features.add(owner);
    if (type.findFieldByName("key") != null && !Messages.has(message, "key")) {
      features.add(owner + ".key=empty");
    }
    message
        .getAllFields()
        .forEach((field, values) -> {
          String option = owner + "." + field.getName();
          if (Messages.elements(values).size() > MAX_SHORT_LIST) {
            features.add(owner + ".size=large");
          }
          for (Object value : new LinkedHashSet<>(Messages.elements(values))) {
            switch (value) {
              case Message _
                  when field.getName().equals("cancel_request")
                      || field.getName().equals("progress_request") ->
                  features.add(option);
              case Message nested -> {
                add(nested, owner, features);
                if (field.getName().equals("request_txn")) {
                  features.add("Txn.nested");
                } else if (field.getName().equals("failure")) {
                  features.add(option);
                }
              }
              case EnumValueDescriptor constant -> features.add(option + "=" + constant.getName());
              default -> {
                if (field.getContainingOneof()
                    == null) { // The operand of a comparison is no option.
                  if (isOptional(message, field)) {
                    features.add(option);
                  }
                  describeBoundary(message, field, value)
                      .ifPresent(boundary -> features.add(option + "=" + boundary));
                }
              }
            }
          }
        });
  }

  static boolean isOptional(Message message, FieldDescriptor field) {
    return switch (field.getName()) {
      case "key", "value", "TTL" -> false;
      case "ID" ->
          field.getContainingType().equals(EtcdCall.LEASE_GRANT.requestType())
              && !Normalizer.asksForLeaseId(message);
      case "revision" -> !field.getContainingType().equals(EtcdCall.COMPACT.requestType());
      default -> true;
    };
  }

  private static Optional<String> describeBoundary(
      Message message, FieldDescriptor field, Object value) {
    String text = value instanceof ByteString bytes ? bytes.toStringUtf8() : "";
    if (value instanceof Long number && field.getName().equals("TTL")) {
      return Optional.of("short").filter(_ -> number <= 2);
    }
    if (value instanceof Long number && (number < 0 || number >= LARGE_NUMBER)) {
      return Optional.of(number < 0 ? "negative" : "large");
    }
    if (text.equals(RequestGenerator.UNBOUNDED)) {
      return Optional.of("unbounded");
    }
    if (text.contains(Normalizer.COUNTER)) {
      return Optional.of("many");
    }
    if (field.getName().equals("range_end")
        && text.compareTo(Messages.string(message, "key")) <= 0) {
      return Optional.of("reversed");
    }
    return Optional.of("large").filter(_ -> Normalizer.LARGE_VALUE.matcher(text).matches());
  }
}
