package dev.faultline.harness.explain.wire;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import io.etcd.jetcd.api.PutRequest;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Formats protocol buffers in their text format. The fields of etcd's API have their names, and
 * those of other messages their numbers.
 */
final class ProtobufText {

  /** Fields of etcd's response header that only identify the cluster and the sender. */
  private static final Pattern IDENTIFIERS = Pattern.compile("(cluster|member)_id: \\d+ ");

  private ProtobufText() {}

  /** Formats a request or a response of the gRPC method at {@code path}. */
  static String ofCall(String path, boolean isRequest, byte[] message) {
    for (ServiceDescriptor service : PutRequest.getDescriptor().getFile().getServices()) {
      for (MethodDescriptor method : service.getMethods()) {
        if (path.equals("/" + service.getFullName() + "/" + method.getName())) {
          return of(isRequest ? method.getInputType() : method.getOutputType(), message);
        }
      }
    }
    return of(null, message);
  }

  /** Formats a message of etcd's API whose type is named {@code type}. */
  static String ofEtcd(String type, byte[] message) {
    return of(PutRequest.getDescriptor().getFile().findMessageTypeByName(type), message);
  }

  private static String of(@Nullable Descriptor type, byte[] message) {
    try {
      TextFormat.Printer printer = TextFormat.printer();
      String text =
          type == null
              ? printer.shortDebugString(UnknownFieldSet.parseFrom(message))
              : printer.shortDebugString(DynamicMessage.parseFrom(type, message));
      return IDENTIFIERS.matcher(text).replaceAll("");
    } catch (InvalidProtocolBufferException unused) {
      return ByteText.of(message); // It may be compressed.
    }
  }
}
