package dev.faultline.harness.differential;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.faultline.workloads.etcd.EtcdSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads protobuf messages by field name. A field that the type lacks counts as not set. */
final class Messages {

  private Messages() {}

  static Optional<Object> get(Message message, String name) {
    return Optional.ofNullable(message.getDescriptorForType().findFieldByName(name))
        .filter(field ->
            field.isRepeated() ? message.getRepeatedFieldCount(field) > 0 : message.hasField(field))
        .map(message::getField);
  }

  static boolean has(Message message, String name) {
    return get(message, name).isPresent();
  }

  static long number(Message message, String name) {
    return (Long) get(message, name).orElse(0L);
  }

  static String string(Message message, String name) {
    return ((ByteString) get(message, name).orElse(ByteString.EMPTY)).toStringUtf8();
  }

  /** Returns a nested message, which is empty if it is not set. */
  static Message child(Message message, String name) {
    return (Message) message.getField(EtcdSchema.field(message, name));
  }

  static List<Message> children(Message message, String name) {
    return elements(get(message, name).orElse(List.of())).stream()
        .map(Message.class::cast)
        .toList();
  }

  /** Returns the values of a repeated field, or the one value of another. */
  static List<?> elements(Object value) {
    return value instanceof List<?> list ? list : List.of(value);
  }

  static long headerRevision(Message response) {
    return number(child(response, "header"), "revision");
  }

  static Message with(Message message, String name, Object value) {
    return value.equals(List.of())
        ? without(message, name)
        : message.toBuilder().setField(EtcdSchema.field(message, name), value).build();
  }

  static Message without(Message message, String name) {
    return message.toBuilder().clearField(EtcdSchema.field(message, name)).build();
  }

  /**
   * Formats a message or a field's value in protobuf's text format. A run of equal messages is
   * written as {@code name{…}*N}.
   */
  static String format(Object value) {
    if (value.equals(WatchLog.BATCH_REVISION)) {
      return "<recent>";
    }
    if (value.equals(Normalizer.FOREIGN)) {
      return "<not of this sequence>";
    }
    if (value instanceof ByteString bytes) {
      return '"' + TextFormat.escapeBytes(bytes) + '"';
    }
    if (!(value instanceof Message message)) {
      return value instanceof String ? "\"" + value + '"' : value.toString();
    }
    List<String> parts = new ArrayList<>();
    message
        .getAllFields()
        .forEach((field, values) -> {
          List<?> all = elements(values);
          boolean isRun = all.size() > 3 && all.stream().distinct().count() == 1;
          for (Object each : isRun ? all.subList(0, 1) : all) {
            parts.add(
                field.getName()
                    + (each instanceof Message ? "{" + format(each) + "}" : ":" + format(each))
                    + (isRun ? "*" + all.size() : ""));
          }
        });
    return String.join(" ", parts);
  }
}
