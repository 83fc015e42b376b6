package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Fcntl.SEEK_CUR;
import static dev.faultline.harness.linux.abi.Fcntl.SEEK_SET;
import static dev.faultline.harness.linux.abi.Stat.DT_DIR;
import static dev.faultline.harness.linux.abi.Stat.D_NAME;
import static dev.faultline.harness.linux.abi.Stat.D_RECLEN;
import static dev.faultline.harness.linux.abi.Stat.D_TYPE;
import static dev.faultline.harness.linux.abi.SystemCall.*;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.faultline.harness.unmodified.descriptors.Errno;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Lists folders in the order of their names. A disk has an order of its own, which differs from run
 * to run. The position in a folder is how many entries were told.
 */
final class GetdentsCalls implements SyscallHandler {

  private static final int PART_BYTES = 1 << 14;

  private static final Path PROCESSES = Path.of("/proc");

  /** An entry of a folder. */
  record Entry(String name, long number, byte kind) {

    int length() {
      return Math.ceilDiv(D_NAME + name.length() + 1, Long.BYTES) * Long.BYTES;
    }

    private static Entry at(ByteBuffer data, int begin) {
      int end = begin + D_NAME;
      while (data.get(end) != 0) {
        end++;
      }
      byte[] name = new byte[end - begin - D_NAME];
      data.get(begin + D_NAME, name);
      return new Entry(new String(name, ISO_8859_1), data.getLong(begin), data.get(begin + D_TYPE));
    }
  }

  private final LongSupplier now;

  /** Makes them; {@code now} tells the time of the world. */
  GetdentsCalls(LongSupplier now) {
    this.now = now;
  }

  @Override
  public long answer(Call call) throws BadAddressException {
    int folder = (int) call.argument(0);
    long position = call.ask(LSEEK, folder, 0, SEEK_CUR);
    List<Entry> entries = call.process().listings().get(folder);
    if (position <= 0 || entries == null) {
      List<Entry> found = new ArrayList<>();
      long error = position < 0 ? position : read(call, folder, found);
      if (error < 0) {
        return error;
      }
      entries = found;
      call.process().listings().put(folder, entries);
    }
    ByteBuffer told = Structs.room((int) Math.min(call.argument(2), PART_BYTES));
    int next = (int) Math.min(position, entries.size());
    while (next < entries.size() && entries.get(next).length() <= told.remaining()) {
      Entry entry = entries.get(next);
      next++;
      int begin = told.position();
      told.putLong(entry.number).putLong(next).putShort((short) entry.length()).put(entry.kind);
      told.put(entry.name.getBytes(ISO_8859_1)).position(begin + entry.length());
    }
    if (told.position() == 0 && next < entries.size()) {
      return -Errno.EINVAL;
    }
    byte[] data = new byte[told.position()];
    told.get(0, data);
    call.write(call.argument(1), data);
    call.ask(LSEEK, folder, next, SEEK_SET);
    return data.length;
  }

  /** Reads all entries; returns a negative error if that is refused. */
  private long read(Call call, int folder, List<Entry> entries) throws BadAddressException {
    long room = call.room(PART_BYTES);
    long length = call.ask(GETDENTS64, folder, room, PART_BYTES);
    while (length > 0) {
      ByteBuffer data = Structs.read(call, room, (int) length);
      for (int at = 0; at < length; at += data.getShort(at + D_RECLEN)) {
        entries.add(Entry.at(data, at));
      }
      length = call.ask(GETDENTS64, folder, room, PART_BYTES);
    }
    if (length < 0) {
      return length;
    }
    Path place = DiskCalls.file(call, folder);
    try {
      Path directory = Files.readSymbolicLink(place);
      if (directory.equals(PROCESSES)) {
        showOwnProcesses(call.process().home(), entries);
      }
      for (Path hidden : call.process().home().view().passedThrough()) {
        if (directory.equals(hidden.getParent())) {
          String name =
              new String(String.valueOf(hidden.getFileName()).getBytes(UTF_8), ISO_8859_1);
          entries.removeIf(entry -> entry.name.equals(name));
        }
      }
      entries.sort(Comparator.comparing(Entry::name));
      long device = (long) Files.getAttribute(place, "unix:dev");
      long nanos = call.process().clock().wall(now.getAsLong());
      FileMetadata states = call.process().home().disk().states();
      entries.replaceAll(
          entry -> new Entry(entry.name, states.number(device, entry.number, nanos), entry.kind));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return 0;
  }

  private static void showOwnProcesses(LinuxNode node, List<Entry> entries) {
    entries.removeIf(entry -> Character.isDigit(entry.name.charAt(0)));
    for (LinuxProcess each : node.processes()) {
      if (!each.isGone()) {
        entries.add(new Entry(Integer.toString(each.number()), each.number(), DT_DIR));
      }
    }
  }
}
