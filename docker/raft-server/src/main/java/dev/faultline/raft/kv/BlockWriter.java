package dev.faultline.raft.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * Builds one block of a snapshot from records, each a kind byte followed by byte strings and
 * varints.
 */
public final class BlockWriter {
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  final CodedOutputStream out = CodedOutputStream.newInstance(bytes);

  public BlockWriter put(byte kind, List<ByteString> byteStrings, long... numbers) {
    try {
      out.write(kind);
      for (ByteString text : byteStrings) {
        out.writeBytesNoTag(text);
      }
      for (long number : numbers) {
        out.writeUInt64NoTag(number);
      }
      return this;
    } catch (IOException e) {
      throw new UncheckedIOException(e); // In-memory writes cannot fail.
    }
  }

  public byte[] toBytes() {
    try {
      out.flush();
      return bytes.toByteArray();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
