package dev.faultline.harness.mutation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Changes one field of a response, in every element of the lists on its path. Unknown fields are
 * kept.
 *
 * @param path the fields that lead from the response to the changed one, inclusive
 * @param edit what happens to the field
 */
record FieldChange(List<FieldDescriptor> path, Edit edit) implements Change {

  /** How a field is changed. */
  enum Edit {
    CLEAR,
    PLUS_ONE,
    MINUS_ONE,
    FLIP,
    APPEND_BYTE,
    TRIM,
    TO_LOWER_CASE,
    TO_UTF8,
    DROP_FIRST,
    DROP_LAST,
    DUPLICATE_LAST,
    SWAP_LAST_TWO
  }

  private static final List<String> NORMALIZED = List.of("cluster_id", "member_id", "raft_term");
  private static final List<String> UNORDERED = List.of("keys", "leases");

  /** Returns all changes of a response, down to those of a transaction within a transaction. */
  static List<FieldChange> all(Descriptor response) {
    List<FieldChange> changes = new ArrayList<>();
    collect(response, List.of(), changes);
    return changes;
  }

  private static void collect(
      Descriptor type, List<FieldDescriptor> parent, List<FieldChange> changes) {
    for (FieldDescriptor field : type.getFields()) {
      if (NORMALIZED.contains(field.getName())
          || (field.getName().equals("response_txn") && parent.contains(field))) {
        continue;
      }
      List<FieldDescriptor> path = Stream.concat(parent.stream(), Stream.of(field)).toList();
      edits(field).forEach(edit -> changes.add(new FieldChange(path, edit)));
      if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        collect(field.getMessageType(), path, changes);
      }
    }
  }

  private static List<Edit> edits(FieldDescriptor field) {
    if (field.isRepeated()) {
      return List.of(
          Edit.CLEAR, Edit.DROP_FIRST, Edit.DROP_LAST, Edit.DUPLICATE_LAST, Edit.SWAP_LAST_TWO);
    }
    return switch (field.getJavaType()) {
      case LONG -> List.of(Edit.CLEAR, Edit.PLUS_ONE, Edit.MINUS_ONE);
      case BOOLEAN, ENUM -> List.of(Edit.CLEAR, Edit.FLIP);
      case STRING -> List.of(Edit.CLEAR, Edit.APPEND_BYTE);
      case BYTE_STRING ->
          List.of(Edit.CLEAR, Edit.APPEND_BYTE, Edit.TRIM, Edit.TO_LOWER_CASE, Edit.TO_UTF8);
      case MESSAGE -> List.of(Edit.CLEAR);
      case INT, FLOAT, DOUBLE ->
          throw new IllegalArgumentException("no edits for " + field.getFullName());
    };
  }

  String name() {
    return path.stream().map(FieldDescriptor::getName).collect(joining("."));
  }

  @Override
  public String describe() {
    return name() + " " + edit;
  }

  /** Returns whether no client could notice this change in requests that set {@code options}. */
  boolean isEquivalent(List<FieldDescriptor> options) {
    String name = name();
    boolean countOnly = options.stream().anyMatch(option -> option.getName().equals("count_only"));
    boolean keysOnly = options.stream().anyMatch(option -> option.getName().equals("keys_only"));
    boolean alwaysEmpty =
        name.equals("error")
            || name.endsWith("response_txn.header.revision")
            || (countOnly && name.equals("more"))
            || (keysOnly && name.equals("kvs.value"));
    return (alwaysEmpty
            && List.of(Edit.CLEAR, Edit.TRIM, Edit.TO_LOWER_CASE, Edit.TO_UTF8).contains(edit))
        || (countOnly && name.startsWith("kvs"))
        || (UNORDERED.contains(name) && edit == Edit.SWAP_LAST_TWO);
  }

  Message apply(Message response) {
    // The remaining time may differ between servers, but -1 means that the lease does not exist.
    if (response instanceof LeaseTimeToLiveResponse lease
        && name().equals("TTL")
        && lease.getTTL() != -1) {
      return response;
    }
    return apply(response, 0);
  }

  private Message apply(Message message, int depth) {
    FieldDescriptor field = path.get(depth);
    Object value = message.getField(field);
    Message.Builder changed = message.toBuilder();
    if (depth < path.size() - 1) {
      if (value instanceof List<?> list) {
        changed.setField(
            field, list.stream().map(element -> apply((Message) element, depth + 1)).toList());
      } else if (message.hasField(field)) {
        changed.setField(field, apply((Message) value, depth + 1));
      }
    } else if (edit == Edit.CLEAR) {
      changed.clearField(field);
    } else {
      changed.setField(field, edited(value));
    }
    return changed.build();
  }

  private Object edited(Object value) {
    return switch (value) {
      case Long number -> number + (edit == Edit.PLUS_ONE ? 1 : -1);
      case Boolean flag -> !flag;
      case EnumValueDescriptor constant ->
          constant.getType().getValues().get(constant.getIndex() == 0 ? 1 : 0);
      case String text -> text + "x";
      case ByteString bytes when edit == Edit.TRIM ->
          ByteString.copyFrom(bytes.toString(ISO_8859_1).strip(), ISO_8859_1);
      case ByteString bytes when edit == Edit.TO_LOWER_CASE ->
          ByteString.copyFrom(bytes.toString(ISO_8859_1).toLowerCase(Locale.ROOT), ISO_8859_1);
      case ByteString bytes when edit == Edit.TO_UTF8 ->
          ByteString.copyFromUtf8(bytes.toStringUtf8());
      case ByteString bytes -> bytes.concat(ByteString.copyFromUtf8("x"));
      case List<?> list -> list.isEmpty() ? list : editedList(list);
      default -> throw new IllegalStateException(describe());
    };
  }

  private List<Object> editedList(List<?> original) {
    List<Object> list = new ArrayList<>(original);
    switch (edit) {
      case DROP_FIRST -> list.removeFirst();
      case DROP_LAST -> list.removeLast();
      case DUPLICATE_LAST -> list.add(list.getLast());
      case SWAP_LAST_TWO -> Collections.swap(list, Math.max(0, list.size() - 2), list.size() - 1);
      case CLEAR, PLUS_ONE, MINUS_ONE, FLIP, APPEND_BYTE, TRIM, TO_LOWER_CASE, TO_UTF8 ->
          throw new IllegalStateException(describe());
    }
    return list;
  }
}
