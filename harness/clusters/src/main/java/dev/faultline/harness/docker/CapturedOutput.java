package dev.faultline.harness.docker;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.model.Frame;
import com.github.dockerjava.api.model.StreamType;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CodingErrorAction;
import java.util.EnumMap;
import java.util.Map;

/**
 * Collects the end of a container's or command's combined output as text. A frame may end in the
 * middle of a UTF-8 character, and the next frame may belong to the other stream. Thread-safe.
 */
class CapturedOutput extends ResultCallback.Adapter<Frame> {

  private static final int MAX_CHARS = 1 << 16;

  private final StringBuilder text = new StringBuilder();

  /** The incomplete last character of each stream. */
  private final Map<StreamType, ByteBuffer> undecoded = new EnumMap<>(StreamType.class);

  @Override
  public final synchronized void onNext(Frame frame) {
    ByteBuffer leftover = undecoded.getOrDefault(frame.getStreamType(), ByteBuffer.allocate(0));
    ByteBuffer bytes =
        ByteBuffer.allocate(leftover.remaining() + frame.getPayload().length)
            .put(leftover)
            .put(frame.getPayload())
            .flip();
    CharBuffer chars = CharBuffer.allocate(bytes.remaining());
    var _ =
        UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE).decode(bytes, chars, false);
    undecoded.put(frame.getStreamType(), bytes);
    text.append(chars.flip());
    if (text.length() > 2 * MAX_CHARS) {
      text.delete(0, text.length() - MAX_CHARS);
    }
  }

  final synchronized String text() {
    return text.toString();
  }
}
