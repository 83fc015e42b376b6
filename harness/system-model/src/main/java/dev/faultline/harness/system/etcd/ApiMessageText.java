package dev.faultline.harness.system.etcd;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import dev.faultline.harness.ByteText;
import io.etcd.jetcd.api.PutRequest;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Formats the messages of etcd's API in the text format of protocol buffers. */
final class ApiMessageText {

  /** Fields of etcd's response header that only identify the cluster and the sender. */
  private static final Pattern IDENTIFIERS = Pattern.compile("(cluster|member)_id: \\d+ ");

  private ApiMessageText() {}

  /** Formats a message of etcd's API whose type is named {@code type}. */
  static String of(String type, byte[] message) {
    return of(PutRequest.getDescriptor().getFile().findMessageTypeByName(type), message);
  }

  /** Formats a message. If its type is unknown, the fields are shown by number. */
  static String of(@Nullable Descriptor type, byte[] message) {
    try {
      TextFormat.Printer printer = TextFormat.printer().emittingSingleLine(true);
      String text =
          type == null
              ? printer.printToString(UnknownFieldSet.parseFrom(message)).strip()
              : printer.printToString(DynamicMessage.parseFrom(type, message)).strip();
      return IDENTIFIERS.matcher(text).replaceAll("");
    } catch (InvalidProtocolBufferException _) {
      return ByteText.of(message); // It may be compressed.
    }
  }
}
