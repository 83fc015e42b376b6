package dev.faultline.workloads.requests;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.etcd.EtcdCall;
import dev.faultline.workloads.etcd.EtcdSchema;
import dev.faultline.workloads.etcd.RequestGenerator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** Converts the messages of {@link dev.faultline.workloads.etcd.RequestGenerator}. */
final class RequestMessages {

  private RequestMessages() {}

  /** Returns {@code request} with its keys moved into {@code group}. An empty key stays empty. */
  static Message inGroup(String group, Message request) {
    return EtcdSchema.mapScalars(
        request,
        (field, value) ->
            EtcdSchema.isKey(field)
                ? ByteString.copyFromUtf8(group + "/" + boundedText(value))
                : value);
  }

  /** Returns the form of {@code request} in a history. */
  static StoreRequest toStoreRequest(Message request) {
    EtcdCall call = EtcdCall.of(request);
    Map<String, Json> members = new LinkedHashMap<>();
    String type =
        switch (call) {
          case RANGE -> StoreRequest.GET;
          case PUT -> StoreRequest.PUT;
          case DELETE_RANGE -> StoreRequest.DELETE;
          case TXN -> StoreRequest.IF;
          case COMPACT -> StoreRequest.COMPACT;
          case LEASE_GRANT -> StoreRequest.GRANT;
          case LEASE_REVOKE -> StoreRequest.REVOKE;
          case LEASE_KEEP_ALIVE -> StoreRequest.RENEW;
          case LEASE_TIME_TO_LIVE -> StoreRequest.TIME_TO_LIVE;
          case LEASE_LEASES -> StoreRequest.LEASES;
          case WATCH -> throw new IllegalArgumentException("a watch is not a single request");
        };
    // The first field, if there is one, is named after the type.
    members.put(type, Json.NULL);
    for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
      if (field.getIndex() == 0 || field.isRepeated() || request.hasField(field)) {
        members.put(
            field.getIndex() == 0 ? type : memberName(field), json(request.getField(field)));
      }
    }
    // In a history, "by" alone means the ascending order.
    if (members.remove("sort-order") instanceof Json.Text(String order)) {
      members.putIfAbsent("by", Json.of("key"));
      if (order.equals("descend")) {
        members.put(order, Json.of(true));
      }
    } else if (members.containsKey("by")) {
      members.put("default-order", Json.of(true));
    }
    return new StoreRequest(new Json.Obj(members));
  }

  private static String memberName(FieldDescriptor field) {
    return switch (field.getName()) {
      case "range_end" -> "to";
      case "revision" -> "at";
      case "sort_target" -> "by";
      case "prev_kv" -> "previous";
      case "min_mod_revision" -> "least-modified";
      case "success" -> "then";
      case "failure" -> "else";
      default -> field.getName().replace('_', '-');
    };
  }

  private static Json json(Object value) {
    return switch (value) {
      case Long number -> Json.of(number.longValue());
      case Boolean flag -> Json.of(flag.booleanValue());
      case EnumValueDescriptor constant -> Json.of(constantName(constant));
      case List<?> list -> new Json.Array(list.stream().map(RequestMessages::json).toList());
      case Message compare when compare.getDescriptorForType().getName().equals("Compare") ->
          condition(compare).json();
      case Message operation ->
          toStoreRequest((Message) operation.getAllFields().values().iterator().next()).json();
      default -> Json.of(boundedText(value));
    };
  }

  /**
   * etcd reads only the operand that belongs to the target, and takes a missing one for 0 or "".
   */
  private static StoreRequest.Condition condition(Message compare) {
    Function<String, Object> field = name -> compare.getField(EtcdSchema.field(compare, name));
    var target = (EnumValueDescriptor) field.apply("target");
    FieldDescriptor operand =
        compare.getDescriptorForType().getOneofs().getFirst().getField(target.getIndex());
    return new StoreRequest.Condition(
        constantName(target),
        boundedText(field.apply("key")),
        constantName((EnumValueDescriptor) field.apply("result")),
        json(compare.getField(operand)),
        boundedText(field.apply("range_end")));
  }

  private static String constantName(EnumValueDescriptor constant) {
    return switch (constant.getName()) {
      case "CREATE" -> "created";
      case "MOD" -> "modified";
      case "EQUAL" -> "=";
      case "NOT_EQUAL" -> "!";
      case "LESS" -> "<";
      case "GREATER" -> ">";
      default -> constant.getName().toLowerCase(Locale.ROOT);
    };
  }

  /** Decodes a key or value. An unbounded range ends with the group's keys. */
  private static String boundedText(Object bytes) {
    return ((ByteString) bytes)
        .toStringUtf8()
        .replace(RequestGenerator.UNBOUNDED, StoreRequest.RANGE_END);
  }
}
