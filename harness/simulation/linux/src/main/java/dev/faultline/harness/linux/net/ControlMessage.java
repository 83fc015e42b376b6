package dev.faultline.harness.linux.net;

import static dev.faultline.harness.simulation.kernel.Socket.MSG_CTRUNC;
import static dev.faultline.harness.simulation.kernel.Socket.SIZEOF_CMSGHDR;

import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One item of ancillary data. See cmsg(3). */
public record ControlMessage(int level, int type, ByteBuffer data) {

  /** The default of net.core.optmem_max, which limits the ancillary data of one call. */
  private static final int MAX_BYTES = 20_480;

  public static ControlMessage ofInt(int level, int type, int value) {
    return new ControlMessage(level, type, Structs.allocate(Integer.BYTES).putInt(0, value));
  }

  /** Returns the messages that a program sends, or null if they are malformed. */
  public static @Nullable List<ControlMessage> readAll(Call call, MessageHeader header)
      throws BadAddressException {
    if (header.control() == 0) {
      return List.of();
    }
    if (header.controlLength() < 0 || header.controlLength() > MAX_BYTES) {
      return null;
    }
    List<ControlMessage> messages = new ArrayList<>();
    ByteBuffer control = Structs.read(call, header.control(), (int) header.controlLength());
    while (control.remaining() >= SIZEOF_CMSGHDR) {
      long length = control.getLong() - SIZEOF_CMSGHDR;
      int level = control.getInt();
      int type = control.getInt();
      if (length < 0 || length > control.remaining()) {
        return null;
      }
      byte[] data = new byte[(int) length];
      control.get(data).position(Math.min(cmsgAlign(control.position()), control.limit()));
      messages.add(new ControlMessage(level, type, Structs.of(data)));
    }
    return Collections.unmodifiableList(messages);
  }

  public boolean hasLevelAndType(int otherLevel, int otherType) {
    return level == otherLevel && type == otherType;
  }

  /** Appends as much of this message to the program's buffer as fits, and else sets MSG_CTRUNC. */
  public void deliver(Call call, MessageHeader header, MessageHeader.Received received)
      throws BadAddressException {
    long room = header.control() == 0 ? 0 : header.controlLength() - received.controlLength;
    int fullLength = SIZEOF_CMSGHDR + data.capacity();
    if (room < fullLength) {
      received.flags |= MSG_CTRUNC;
    }
    if (room >= SIZEOF_CMSGHDR) {
      int length = (int) Math.min(room, fullLength);
      ByteBuffer message = Structs.allocate(length).putLong(length).putInt(level).putInt(type);
      Structs.write(
          call,
          header.control() + received.controlLength,
          message.put(SIZEOF_CMSGHDR, data, 0, length - SIZEOF_CMSGHDR));
      received.controlLength += Math.min(room, cmsgAlign(fullLength));
    }
  }

  /** Reports that this message, which a program has sent, has no effect. */
  public void reportIgnored(Call call) {
    call.process().node().reportIgnored("control message " + type + " of level " + level);
  }

  private static int cmsgAlign(int length) {
    return Math.ceilDiv(length, Long.BYTES) * Long.BYTES;
  }
}
