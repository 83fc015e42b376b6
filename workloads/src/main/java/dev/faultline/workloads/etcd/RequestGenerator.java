package dev.faultline.workloads.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Generates random requests by walking the descriptors of {@link EtcdSchema}, so that every field
 * and enum value occurs. Most requests are valid and refer to things that exist.
 *
 * <p>Keys have no prefix. A key can be empty, and a range can end at {@link #UNBOUNDED}, so a
 * caller that shares the store must confine them.
 *
 * @param revisions the revisions to refer to, along with their neighbors; not empty
 * @param leases the lease IDs to refer to; not empty
 */
public record RequestGenerator(RandomGenerator random, List<Long> revisions, List<Long> leases) {

  /**
   * There are few keys, so that requests conflict. With more than six, the order of ties in a
   * sorted range would depend on etcd's version of Go.
   */
  public static final List<String> KEYS = List.of("a", "b", "c", "d");

  /** As the end of a range, this means all further keys. */
  public static final String UNBOUNDED = "\0";

  /** A revision that no test reaches. */
  public static final long FAR_FUTURE = 1_000_000_000;

  private static final int MAX_TXN_DEPTH = 2;
  private static final List<String> RANGE_ENDS =
      List.of("a", "b", "c", "d", "z", "z", "z", "z", "z", UNBOUNDED);

  /** Returns a request for {@code call}. */
  public Message next(EtcdCall call) {
    return message(call.requestType(), 0);
  }

  private Message message(Descriptor type, int txnDepth) {
    int depth = txnDepth + (type.equals(EtcdCall.TXN.requestType()) ? 1 : 0);
    Message.Builder message = DynamicMessage.newBuilder(type);
    for (FieldDescriptor field : type.getFields()) {
      if (field.isRepeated()) {
        for (int i = 0; i < 3 && depth <= MAX_TXN_DEPTH; i++) {
          if (isSet(field)) {
            message.addRepeatedField(field, value(field, depth));
          }
        }
      } else if (field.getContainingOneof() == null && isSet(field)) {
        message.setField(field, value(field, depth));
      }
    }
    for (OneofDescriptor oneof : type.getOneofs()) {
      FieldDescriptor field;
      do {
        field = pick(oneof.getFields());
      } while (!isSet(field));
      message.setField(field, value(field, depth));
    }
    if (random.nextInt(10) > 0) {
      removeContradictions(message);
    }
    return message.build();
  }

  private boolean isSet(FieldDescriptor field) {
    int percent =
        switch (field.getName()) {
          case "ID", "TTL" -> 100;
          case "key" -> 99;
          case "value", "create_request", "request_put", "request_range" -> 90;
          case "revision" ->
              field.getContainingType().equals(EtcdCall.COMPACT.requestType()) ? 95 : 25;
          case "range_end" ->
              List.of("Compare", "DeleteRangeRequest").contains(field.getContainingType().getName())
                  ? 25
                  : 75;
          case "result", "target" -> 85;
          case "success",
              "failure",
              "prev_kv",
              "keys",
              "version",
              "create_revision",
              "mod_revision" ->
              50;
          case "compare",
              "lease",
              "limit",
              "sort_order",
              "sort_target",
              "start_revision",
              "request_delete_range",
              "request_txn" ->
              33;
          default -> 12;
        };
    return random.nextInt(100) < percent;
  }

  private Object value(FieldDescriptor field, int depth) {
    return switch (field.getJavaType()) {
      case MESSAGE -> message(field.getMessageType(), depth);
      case ENUM -> pick(field.getEnumType().getValues());
      case BOOLEAN -> true;
      case LONG -> number(field);
      case BYTE_STRING ->
          ByteString.copyFromUtf8(
              pick(
                  switch (field.getName()) {
                    case "key" -> KEYS;
                    case "range_end" -> RANGE_ENDS;
                    default -> List.of("0", "1", "2", "3");
                  }));
      default -> throw new IllegalArgumentException("no values for " + field.getFullName());
    };
  }

  private long number(FieldDescriptor field) {
    if (EtcdSchema.isLease(field)) {
      return pick(leases);
    }
    if (field.getName().equals("TTL")) {
      return pick(List.of(3_600L, 7_200L)); // Nothing expires during a test.
    }
    if (field.getName().equals("watch_id")) {
      return random.nextInt(3); // Responses use -1 for "no watch".
    }
    int choice = random.nextInt(30);
    if (choice == 0) {
      return -1;
    }
    if (!EtcdSchema.isRevision(field)) {
      return random.nextInt(4);
    }
    return switch (choice) {
      case 1 -> FAR_FUTURE;
      case 2, 3 -> 0;
      case 4, 5, 6 -> pick(revisions) - 1;
      case 7, 8, 9 -> pick(revisions) + 1;
      default -> pick(revisions);
    };
  }

  /**
   * Makes fields agree that the descriptors do not relate. Otherwise few requests would pass
   * validation.
   */
  private static void removeContradictions(Message.Builder message) {
    for (FieldDescriptor field : List.copyOf(message.getAllFields().keySet())) {
      if (field.getName().startsWith("ignore_")) {
        message.clearField(
            EtcdSchema.field(message, field.getName().substring("ignore_".length())));
      }
      OneofDescriptor oneof = field.getContainingOneof();
      if (oneof != null && oneof.getName().equals("target_union")) {
        FieldDescriptor target = EtcdSchema.field(message, "target");
        message.setField(
            target, target.getEnumType().getValues().get(oneof.getFields().indexOf(field)));
      }
    }
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
