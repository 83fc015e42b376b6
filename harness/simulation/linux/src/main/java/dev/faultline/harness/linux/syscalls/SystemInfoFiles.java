package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Fcntl.AT_FDCWD;
import static dev.faultline.harness.linux.abi.Fcntl.O_CLOEXEC;
import static dev.faultline.harness.linux.abi.Fcntl.O_RDWR;
import static dev.faultline.harness.linux.abi.Fcntl.O_WRONLY;
import static dev.faultline.harness.linux.abi.Fcntl.SEEK_SET;
import static dev.faultline.harness.linux.abi.Mman.MFD_CLOEXEC;
import static dev.faultline.harness.linux.abi.Stat.PATH_MAX;
import static dev.faultline.harness.linux.abi.SystemCall.*;

import dev.faultline.harness.linux.fs.FileMetadata;
import dev.faultline.harness.linux.net.ProcNetTcp;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.LinuxClock;
import dev.faultline.harness.linux.task.LinuxProcess;
import dev.faultline.harness.linux.task.LinuxThread;
import dev.faultline.harness.linux.task.OpenDescriptor;
import dev.faultline.harness.linux.task.ProcPath;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.task.SyscallTable;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Handles open(2) and openat(2) of {@code /dev/urandom} and of files that describe the machine or a
 * process, such as {@code /proc/stat}, and gives them deterministic contents. The kernel opens all
 * other files.
 */
final class SystemInfoFiles implements SyscallHandler {

  /** The most bytes written to a memfd in one call. */
  private static final int CHUNK_BYTES = 1 << 14;

  private static final List<String> RANDOM_DEVICES = List.of("/dev/urandom", "/dev/random");

  /** The contents of the static files, by path. */
  private static final Map<String, String> FILE_CONTENTS = loadFileContents();

  private final LongSupplier now;
  private final LoopbackNetwork network;

  /** Creates the handler. {@code now} supplies the world time. */
  SystemInfoFiles(LongSupplier now, LoopbackNetwork network) {
    this.now = now;
    this.network = network;
  }

  /** Parses {@code machine-files.txt}, in which each file starts with a line {@code >PATH}. */
  private static Map<String, String> loadFileContents() {
    Map<String, String> texts = new LinkedHashMap<>();
    try (InputStream file = SystemInfoFiles.class.getResourceAsStream("machine-files.txt")) {
      String all = new String(Objects.requireNonNull(file).readAllBytes(), StandardCharsets.UTF_8);
      for (String each : all.substring(1).split("\n>", -1)) {
        int end = each.indexOf('\n');
        texts.put(each.substring(0, end), each.substring(end + 1).stripTrailing() + "\n");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return texts;
  }

  void registerIn(SyscallTable table) {
    table.register(this, OPEN, OPENAT);
    table.register(_ -> PASS_THROUGH, OPENAT2, CREAT);
  }

  @Override
  public long handle(Call call) throws BadAddressException {
    int pathIndex = call.syscall() == OPEN ? 0 : 1;
    String path = call.readString(call.argument(pathIndex));
    long flags = call.argument(pathIndex + 1);
    if (RANDOM_DEVICES.contains(path)) {
      return OpenDescriptor.open(call, new DevRandom(call.process().node()), flags);
    }
    ProcPath proc = ProcPath.of(call, pathIndex == 0 ? AT_FDCWD : (int) call.argument(0), path);
    if (proc == null) {
      String text = systemFile(call, path);
      return text == null ? PASS_THROUGH : openMemfd(call, text, flags);
    }
    LinuxProcess process = proc.process();
    if (process == null) {
      return -Errno.ENOENT; // Processes of the host and of other nodes are invisible.
    }
    LinuxThread thread = proc.thread();
    String text =
        proc.subpath().startsWith("/net/")
            ? systemFile(call, "/proc" + proc.subpath())
            : processFile(process, thread == null ? process.pid() : thread.tid(), proc.subpath());
    if (text == null && proc.subpath().equals("/comm") && (flags & (O_WRONLY | O_RDWR)) != 0) {
      text =
          ""; // pthread_setname_np(3) must succeed although /proc is read-only. The name is lost.
    }
    if (text != null) {
      return openMemfd(call, text, flags);
    }
    return proc.hasVirtualIds()
        ? call.inject(OPENAT, AT_FDCWD, proc.copyTo(call, call.scratch(PATH_MAX)), flags, 0)
        : PASS_THROUGH;
  }

  private static long copyString(Call call, String text) throws BadAddressException {
    byte[] bytes = (text + '\0').getBytes(StandardCharsets.UTF_8);
    long scratch = call.scratch(bytes.length);
    call.write(scratch, bytes);
    return scratch;
  }

  /**
   * Creates a memfd in the program that contains {@code text}. Returns its descriptor or a negated
   * errno.
   */
  private static long openMemfd(Call call, String text, long flags) throws BadAddressException {
    long fd =
        call.inject(
            MEMFD_CREATE, copyString(call, "file"), (flags & O_CLOEXEC) == 0 ? 0 : MFD_CLOEXEC);
    if (fd >= 0) {
      for (int from = 0; from < text.length(); from += CHUNK_BYTES) {
        String part = text.substring(from, Math.min(from + CHUNK_BYTES, text.length()));
        call.inject(WRITE, fd, copyString(call, part), part.length());
      }
      call.inject(LSEEK, fd, 0, SEEK_SET);
    }
    return fd;
  }

  private @Nullable String systemFile(Call call, String path) {
    long seconds = 1000 + TimeUnit.NANOSECONDS.toSeconds(now.getAsLong());
    return switch (path) {
      case "/etc/passwd" -> {
        Path home = call.process().node().view().directories().home();
        yield Objects.requireNonNull(FILE_CONTENTS.get(path)).replace("{home}", home.toString());
      }
      case "/etc/hostname", "/proc/sys/kernel/hostname" ->
          network.hostName(call.process().node()) + "\n";
      case "/etc/hosts" ->
          network.hosts().stream()
              .map(host -> host.address().getHostAddress() + " " + host.name() + "\n")
              .collect(Collectors.joining("", Objects.requireNonNull(FILE_CONTENTS.get(path)), ""));
      case "/proc/uptime" -> seconds + ".00 " + seconds + ".00\n";
      case "/proc/stat" -> {
        String cpu = " " + cpuTicks() + " 0 0 " + 100 * seconds + " 0 0 0 0 0 0\n";
        yield "cpu " + cpu + "cpu0" + cpu + "btime 1704066200\nprocesses 200\n";
      }
      case "/proc/sys/kernel/random/uuid" -> {
        byte[] bytes = new byte[16];
        call.process().node().random().nextBytes(bytes);
        yield UUID.nameUUIDFromBytes(bytes) + "\n";
      }
      case "/proc/sys/kernel/random/boot_id" ->
          UUID.nameUUIDFromBytes(call.process().nodeName().getBytes(StandardCharsets.UTF_8)) + "\n";
      case "/proc/net/tcp", "/proc/net/tcp6" ->
          FILE_CONTENTS.get(path) + ProcNetTcp.of(call.process().node(), path.endsWith("6"));
      default -> FILE_CONTENTS.get(path);
    };
  }

  /**
   * Returns a file of {@code /proc/PID} or of {@code /proc/PID/task/TID}, where {@code id} is the
   * last id.
   */
  private @Nullable String processFile(LinuxProcess process, int id, String file) {
    LinuxProcess parent = process.parent();
    int parentPid = parent == null ? 1 : parent.pid();
    return switch (file) {
      case "/stat" ->
          "%d (program) S %d %d %d 0 -1 4194560 100 0 0 0 %d 0 0 0 20 0 %d 0 100 100000000 5000%s\n"
              .formatted(
                  id,
                  parentPid,
                  process.pgid(),
                  process.sid(),
                  cpuTicks(),
                  process.threads().size(),
                  " 0".repeat(28));
      case "/statm" -> "25000 5000 1000 1000 0 10000 0\n";
      case "/status" ->
          """
          Name:\tprogram
          Umask:\t0022
          State:\tS (sleeping)
          Tgid:\t%1$d
          Pid:\t%5$d
          PPid:\t%2$d
          TracerPid:\t0
          Uid:\t%3$d\t%3$d\t%3$d\t%3$d
          Gid:\t%3$d\t%3$d\t%3$d\t%3$d
          VmPeak:\t  100000 kB
          VmSize:\t  100000 kB
          VmRSS:\t   20000 kB
          Threads:\t%4$d
          Cpus_allowed:\t1
          Cpus_allowed_list:\t0
          """
              .formatted(process.pid(), parentPid, FileMetadata.UID, process.threads().size(), id);
      default -> FILE_CONTENTS.get("/proc/self" + file);
    };
  }

  /** Returns the reported CPU time in clock ticks of 10 ms. */
  private long cpuTicks() {
    return TimeUnit.NANOSECONDS.toMillis(LinuxClock.cpuNanos(now.getAsLong())) / 10;
  }
}
