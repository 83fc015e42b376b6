package dev.faultline.harness.mutation;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Truncates the lists or bytes, or caps the numbers, in all fields with one name. */
record Limit(String fieldName, int maximum) implements Change {

  /** The highest limit of each field. etcd allows more. */
  static final Map<String, Integer> HIGHEST =
      Map.of(
          "kvs",
          1024,
          "prev_kvs",
          1024,
          "events",
          1024,
          "keys",
          1024,
          "count",
          1024,
          "deleted",
          1024,
          "key",
          1024,
          "value",
          1 << 20,
          "grantedTTL",
          Integer.MAX_VALUE);

  /** Returns a limit that only unusually large answers exceed. */
  static Limit random(String fieldName, RandomGenerator random) {
    return new Limit(fieldName, HIGHEST.get(fieldName) >> random.nextInt(4));
  }

  @Override
  public String describe() {
    return fieldName + " limited to " + maximum;
  }

  Message apply(Message message) {
    Message.Builder changed = message.toBuilder();
    message.getAllFields().forEach((field, value) -> changed.setField(field, apply(field, value)));
    return changed.build();
  }

  private Object apply(FieldDescriptor field, Object value) {
    boolean isLimited = field.getName().equals(fieldName);
    return switch (value) {
      case List<?> list when isLimited -> list.stream().limit(maximum).toList();
      case ByteString bytes when isLimited -> bytes.substring(0, Math.min(maximum, bytes.size()));
      case Long number when isLimited -> Math.min(maximum, number);
      case List<?> list -> list.stream().map(each -> apply(field, each)).toList();
      case Message nested -> apply(nested);
      default -> value;
    };
  }
}
