package dev.faultline.harness.differential;

import com.google.common.collect.ImmutableMultiset;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One way in which an answer differs from the reference's, without the values that depend on the
 * request.
 *
 * @param subject the path of a field, such as {@code RangeResponse.kvs.version}, or the errors or
 *     responses concerned
 */
record Symptom(Kind kind, String subject) {

  /** The names are part of the identifiers of differences. */
  enum Kind {
    UNIMPLEMENTED,
    LOST,
    ERROR,
    ERROR_TEXT,
    RESPONSE,
    VALUE,
    MISSING,
    EXTRA,
    ORDER,
    SPLIT
  }

  /** Returns all symptoms of {@code actual}; none if the answers are equal. */
  static Set<Symptom> between(Answer expected, Answer actual) {
    Set<Symptom> symptoms = new LinkedHashSet<>();
    if (!expected.error().equals(actual.error())) {
      symptoms.add(ofErrors(expected, actual));
    } else if (!expected.responses().equals(actual.responses())) {
      compareResponses(expected.responses(), actual.responses(), symptoms);
    }
    if (actual.splitsRevision() && !expected.splitsRevision()) {
      symptoms.add(new Symptom(Kind.SPLIT, "WatchResponse.events"));
    }
    return symptoms;
  }

  /** The other server's text is left out, because it may quote the request. */
  private static Symptom ofErrors(Answer expected, Answer actual) {
    String code = actual.error().map(Answer.Status::code).orElse("OK");
    String reference =
        expected.error().map(error -> error.toString().replaceAll("\\d+", "N")).orElse("OK");
    if (expected.isLost() || actual.isLost()) {
      return new Symptom(Kind.LOST, expected.isLost() ? "reference" : "server");
    }
    if (expected.error().filter(error -> error.code().equals(code)).isPresent()) {
      return new Symptom(Kind.ERROR_TEXT, reference);
    }
    return code.equals("UNIMPLEMENTED")
        ? new Symptom(Kind.UNIMPLEMENTED, "")
        : new Symptom(Kind.ERROR, code + " instead of " + reference);
  }

  /** Only a watch can have more or fewer responses than one. */
  private static void compareResponses(
      List<Message> expected, List<Message> actual, Set<Symptom> symptoms) {
    if (isPermutation(expected, actual)) {
      symptoms.add(new Symptom(Kind.ORDER, "WatchResponse.events"));
      return;
    }
    for (int i = 0; i < Math.max(expected.size(), actual.size()); i++) {
      List<String> kinds = List.of(kindOf(expected, i), kindOf(actual, i));
      int surplus = countEvents(actual) - countEvents(expected);
      if (kinds.contains("events")
          && List.of("events", "nothing").containsAll(kinds)
          && surplus != 0) {
        symptoms.add(new Symptom(surplus < 0 ? Kind.MISSING : Kind.EXTRA, "WatchResponse.events"));
        return;
      } else if (!kinds.getFirst().equals(kinds.getLast())) {
        symptoms.add(
            new Symptom(Kind.RESPONSE, kinds.getLast() + " instead of " + kinds.getFirst()));
        return;
      }
      compare("", expected.get(i), actual.get(i), symptoms);
    }
  }

  private static int countEvents(List<Message> responses) {
    return responses.stream().mapToInt(each -> Messages.children(each, "events").size()).sum();
  }

  private static String kindOf(List<Message> responses, int index) {
    return index >= responses.size()
        ? "nothing"
        : Stream.of("events", "canceled", "created")
            .filter(name -> Messages.has(responses.get(index), name))
            .findFirst()
            .orElse("progress");
  }

  private static void compare(String path, Object expected, Object actual, Set<Symptom> symptoms) {
    if (expected.equals(actual)) {
      return;
    }
    if (expected instanceof List<?> left && actual instanceof List<?> right) {
      if (left.size() != right.size()) {
        symptoms.add(new Symptom(right.size() < left.size() ? Kind.MISSING : Kind.EXTRA, path));
      } else if (isPermutation(left, right)) {
        symptoms.add(new Symptom(Kind.ORDER, path));
      } else {
        for (int i = 0; i < left.size(); i++) {
          compare(path, left.get(i), right.get(i), symptoms);
        }
      }
    } else if (expected instanceof Message left && actual instanceof Message right) {
      compareFields(path, left, right, symptoms);
    } else {
      symptoms.add(new Symptom(Kind.VALUE, path));
    }
  }

  private static void compareFields(
      String parent, Message expected, Message actual, Set<Symptom> symptoms) {
    Descriptor type = expected.getDescriptorForType();
    // A response has the same path in a transaction as on its own.
    String path = (type.getName().endsWith("Response") ? type.getName() : parent) + ".";
    // With another key or branch, all other fields differ as a consequence.
    for (String identity : List.of("key", "succeeded")) {
      if (!Messages.get(expected, identity).equals(Messages.get(actual, identity))) {
        symptoms.add(new Symptom(Kind.VALUE, path + identity));
        return;
      }
    }
    for (FieldDescriptor field : type.getFields()) {
      // A field that is left out usually has another cause than one with a wrong value.
      boolean isLeftOut =
          !field.isRepeated()
              && field.getType() != FieldDescriptor.Type.BOOL
              && expected.hasField(field)
              && !actual.hasField(field);
      if (isLeftOut
          || (field.hasPresence() && actual.hasField(field) && !expected.hasField(field))) {
        symptoms.add(
            new Symptom(
                expected.hasField(field) ? Kind.MISSING : Kind.EXTRA, path + field.getName()));
      } else {
        compare(path + field.getName(), expected.getField(field), actual.getField(field), symptoms);
      }
    }
  }

  private static boolean isPermutation(List<?> left, List<?> right) {
    return ImmutableMultiset.<Object>copyOf(left).equals(ImmutableMultiset.<Object>copyOf(right));
  }

  String describe() {
    String field = subject.substring(subject.indexOf('.') + 1);
    return switch (kind) {
      case UNIMPLEMENTED -> "not implemented";
      case LOST -> "the " + subject + " does not answer";
      case ERROR -> subject;
      case ERROR_TEXT -> "another text for " + subject;
      case RESPONSE -> "the stream sends " + subject;
      case VALUE -> field + " differs";
      case MISSING -> "missing " + field;
      case EXTRA -> "unexpected " + field;
      case ORDER -> field + " in another order";
      case SPLIT -> "the events of one revision arrive in separate responses";
    };
  }
}
