package dev.faultline.workloads.etcd;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.TextFormat;
import io.etcd.jetcd.api.PutRequest;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/**
 * The protobuf descriptors of etcd 3.5's KV, Watch and Lease services. jetcd's descriptors are
 * older, so this class adds the fields and messages that they lack. Their messages are therefore
 * {@link DynamicMessage}s.
 */
public final class EtcdSchema {

  private static final FileDescriptor FILE = extend(PutRequest.getDescriptor().getFile());

  private EtcdSchema() {}

  /** Returns the message type with this name, such as {@code RangeRequest}. */
  public static Descriptor type(String name) {
    return requireNonNull(FILE.findMessageTypeByName(name), name);
  }

  /** Parses a message of {@code type} from protobuf's text format. */
  public static Message parse(Descriptor type, String text) {
    Message.Builder message = DynamicMessage.newBuilder(type);
    merge(text, message);
    return message.build();
  }

  /** Converts between a message of this schema and jetcd's class for it, in either direction. */
  @SuppressWarnings("unchecked") // A message's parser returns its own class.
  public static <M extends Message> M convert(Message message, M prototype) {
    try {
      return (M) prototype.getParserForType().parseFrom(message.toByteString());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("not a " + prototype.getDescriptorForType().getName(), e);
    }
  }

  /** Returns the field of {@code message} with this name. */
  public static FieldDescriptor field(MessageOrBuilder message, String name) {
    return requireNonNull(message.getDescriptorForType().findFieldByName(name), name);
  }

  /** Returns whether {@code field} holds a revision of the store. */
  public static boolean isRevision(FieldDescriptor field) {
    return field.getName().endsWith("revision");
  }

  /** Returns whether {@code field} holds the ID of a lease. */
  public static boolean isLease(FieldDescriptor field) {
    return field.getName().equals("lease") || field.getName().equals("ID");
  }

  /** Returns whether {@code field} holds a key, or the end of a range of keys. */
  public static boolean isKey(FieldDescriptor field) {
    return field.getType() == FieldDescriptor.Type.BYTES && !field.getName().equals("value");
  }

  /**
   * Returns a copy of {@code message} in which {@code mapper} has replaced each scalar that is set,
   * at any depth.
   */
  public static Message mapScalars(
      Message message, BiFunction<FieldDescriptor, Object, Object> mapper) {
    Message.Builder copy = message.newBuilderForType();
    message
        .getAllFields()
        .forEach((field, value) -> {
          UnaryOperator<Object> map =
              each ->
                  each instanceof Message nested
                      ? mapScalars(nested, mapper)
                      : mapper.apply(field, each);
          copy.setField(
              field,
              value instanceof List<?> list ? list.stream().map(map).toList() : map.apply(value));
        });
    return copy.build();
  }

  private static FileDescriptor extend(FileDescriptor jetcd) {
    FileDescriptorProto.Builder file = jetcd.toProto().toBuilder();
    for (DescriptorProto.Builder type : file.getMessageTypeBuilderList()) {
      switch (type.getName()) {
        case "Compare" -> {
          // The members of a oneof must be adjacent, and range_end follows them.
          merge(
              "name: 'lease' number: 8 type: TYPE_INT64 oneof_index: 0",
              type.addFieldBuilder(type.getFieldCount() - 1));
          type.getEnumTypeBuilder(1).addValueBuilder().setName("LEASE").setNumber(4);
        }
        case "WatchCreateRequest" -> {
          merge("name: 'watch_id' number: 7 type: TYPE_INT64", type.addFieldBuilder());
          merge("name: 'fragment' number: 8 type: TYPE_BOOL", type.addFieldBuilder());
        }
        case "WatchResponse" ->
            merge("name: 'fragment' number: 7 type: TYPE_BOOL", type.addFieldBuilder());
        default -> {}
      }
    }
    merge(
        """
        message_type { name: 'LeaseLeasesRequest' }
        message_type { name: 'LeaseStatus' field { name: 'ID' number: 1 type: TYPE_INT64 } }
        message_type {
          name: 'LeaseLeasesResponse'
          field { name: 'header' number: 1 type_name: 'ResponseHeader' }
          field { name: 'leases' number: 2 type_name: 'LeaseStatus' label: LABEL_REPEATED }
        }
        """,
        file);
    try {
      return FileDescriptor.buildFrom(
          file.build(), jetcd.getDependencies().toArray(FileDescriptor[]::new));
    } catch (DescriptorValidationException e) {
      throw new IllegalStateException("jetcd's descriptors have changed", e);
    }
  }

  private static void merge(String text, Message.Builder message) {
    try {
      TextFormat.merge(text, message);
    } catch (TextFormat.ParseException e) {
      throw new IllegalArgumentException(e.getMessage() + " in " + text, e);
    }
  }
}
