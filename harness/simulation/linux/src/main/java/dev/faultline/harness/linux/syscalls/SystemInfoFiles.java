package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Fcntl.AT_FDCWD;
import static dev.faultline.harness.linux.abi.Fcntl.O_CLOEXEC;
import static dev.faultline.harness.linux.abi.Fcntl.O_EXCL;
import static dev.faultline.harness.linux.abi.Fcntl.O_NOFOLLOW;
import static dev.faultline.harness.linux.abi.Fcntl.O_RDWR;
import static dev.faultline.harness.linux.abi.Fcntl.O_WRONLY;
import static dev.faultline.harness.linux.abi.Fcntl.SEEK_SET;
import static dev.faultline.harness.linux.abi.Mman.MFD_CLOEXEC;
import static dev.faultline.harness.linux.abi.Stat.PATH_MAX;
import static dev.faultline.harness.linux.abi.SystemCall.*;

import dev.faultline.harness.linux.fs.ContainerFileSystem;
import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.fs.MachineFiles;
import dev.faultline.harness.linux.fs.MountTable;
import dev.faultline.harness.linux.net.NetworkInterfaces;
import dev.faultline.harness.linux.net.ProcNetTcp;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.LinuxClock;
import dev.faultline.harness.linux.task.LinuxNode;
import dev.faultline.harness.linux.task.LinuxProcess;
import dev.faultline.harness.linux.task.LinuxThread;
import dev.faultline.harness.linux.task.MachineBoot;
import dev.faultline.harness.linux.task.OpenDescriptor;
import dev.faultline.harness.linux.task.PathArgument;
import dev.faultline.harness.linux.task.ProcPath;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.task.SyscallTable;
import dev.faultline.harness.linux.task.ThreadCredentials;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Handles open(2) and openat(2) of {@code /dev/urandom} and of files that describe the machine or a
 * process, such as {@code /proc/stat}, and gives them deterministic contents. The kernel opens all
 * other files, unless {@link MachineFiles} hides them.
 *
 * @param now supplies the simulation time
 */
record SystemInfoFiles(LongSupplier now, LoopbackNetwork network, LoaderCache loaderCache)
    implements SyscallHandler {

  /** The most bytes written to a memfd in one call. */
  private static final int CHUNK_BYTES = 1 << 14;

  private static final List<String> RANDOM_DEVICES = List.of("/dev/urandom", "/dev/random");

  void registerIn(SyscallTable table) {
    table.register(this, OPEN, OPENAT);
    table.register(_ -> PASS_THROUGH, OPENAT2, CREAT);
  }

  @Override
  public long handle(Call call) throws BadAddressException {
    int pathIndex = call.syscall() == OPEN ? 0 : 1;
    String path = call.readString(call.argument(pathIndex));
    long flags = call.argument(pathIndex + 1);
    int dirfd = pathIndex == 0 ? AT_FDCWD : (int) call.argument(0);
    long result = openEmulated(call, dirfd, path, flags);
    Path name =
        result == PASS_THROUGH && !path.isEmpty() ? PathArgument.absolute(call, dirfd, path) : null;
    return name == null ? result : openResolved(call, name, flags);
  }

  /**
   * Handles a path that may lead to an emulated file from the working directory, or through links.
   */
  private long openResolved(Call call, Path name, long flags) throws BadAddressException {
    LinuxNode node = call.process().node();
    int hostPid = call.process().hostPid();
    boolean follows = (flags & (O_NOFOLLOW | O_EXCL)) == 0;
    Path target = follows ? null : node.view().aliases().targetOf(name.normalize());
    if (target != null) {
      return call.inject(OPENAT, AT_FDCWD, copyString(call, target.toString()), flags, 0);
    }
    // Links in /proc contain the host's process ids.
    Path file =
        MachineFiles.isKernelFile(name.normalize())
            ? name.normalize()
            : node.view().resolve(hostPid, name, follows).path();
    if ((flags & (O_WRONLY | O_RDWR)) != 0 && !MachineFiles.isKernelFile(file)) {
      return PASS_THROUGH;
    }
    Path self = Path.of("/proc", Integer.toString(hostPid));
    String path = file.startsWith(self) ? "/proc/self/" + self.relativize(file) : file.toString();
    long result = openEmulated(call, AT_FDCWD, path, flags);
    if (result != PASS_THROUGH) {
      return result;
    }
    node.recordUseOf(file);
    return MachineFiles.isHidden(file) ? -Errno.ENOENT : PASS_THROUGH;
  }

  private long openEmulated(Call call, int dirfd, String path, long flags)
      throws BadAddressException {
    if (path.equals(LoaderCache.PATH)
        && call.process().node().view().container() == null
        && (flags & (O_WRONLY | O_RDWR)) == 0) {
      Path cache = call.process().node().view().forKernel(loaderCache.file());
      return call.inject(OPENAT, AT_FDCWD, copyString(call, cache.toString()), flags, 0);
    }
    if (path.equals("/dev/ptmx")) {
      return call.refuse("pseudo-terminals", Errno.ENODEV);
    }
    if (RANDOM_DEVICES.contains(path)) {
      return OpenDescriptor.open(call, new DevRandom(call.process().node()), flags);
    }
    ProcPath proc = ProcPath.of(call, dirfd, path);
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
    if (proc.subpath().startsWith("/net/") && !proc.subpath().equals("/net/")) {
      return -Errno.ENOENT;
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
      byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
      for (int from = 0; from < bytes.length; from += CHUNK_BYTES) {
        byte[] part = Arrays.copyOfRange(bytes, from, Math.min(from + CHUNK_BYTES, bytes.length));
        long scratch = call.scratch(part.length);
        call.write(scratch, part);
        call.inject(WRITE, fd, scratch, part.length);
      }
      call.inject(LSEEK, fd, 0, SEEK_SET);
    }
    return fd;
  }

  /** Returns the content of an emulated file that belongs to no process, or null. */
  @Nullable String systemFile(Call call, String path) {
    if (call.process().node().view().container() != null && path.startsWith("/etc/")) {
      return null;
    }
    MachineBoot boot = call.process().node().boot();
    return switch (path) {
      case "/etc/passwd" -> {
        FileSystemView view = call.process().node().view();
        Path home = view.scratch().toVisible(view.directories().home());
        yield Objects.requireNonNull(MachineFiles.content(path)).replace("{home}", home.toString());
      }
      case "/etc/hostname", "/proc/sys/kernel/hostname" ->
          call.process().node().hostName(network) + "\n";
      case "/etc/hosts" ->
          network.hosts().stream()
              .map(host -> host.address().getHostAddress() + " " + host.name() + "\n")
              .collect(
                  Collectors.joining("", Objects.requireNonNull(MachineFiles.content(path)), ""));
      case "/proc/mounts" -> processFile(call.process(), call.process().pid(), "/mounts");
      case "/proc/uptime" -> "%1$s %1$s\n".formatted(BigDecimal.valueOf(boot.uptimeTicks(), 2));
      case "/proc/stat" -> {
        String cpu = " " + cpuTicks() + " 0 0 " + boot.uptimeTicks() + " 0 0 0 0 0 0\n";
        yield "cpu "
            + cpu
            + "cpu0"
            + cpu
            + "btime "
            + boot.bootEpochSeconds()
            + "\nprocesses 200\n";
      }
      case "/proc/sys/kernel/random/uuid" -> {
        byte[] bytes = new byte[16];
        call.process().node().random().nextBytes(bytes);
        yield UUID.nameUUIDFromBytes(bytes) + "\n";
      }
      case "/proc/sys/kernel/random/boot_id" -> boot.id() + "\n";
      case "/proc/net/route" ->
          MachineFiles.content(path)
              + new NetworkInterfaces(call.process().node(), network).formatRoutes();
      case "/proc/net/tcp", "/proc/net/tcp6" ->
          MachineFiles.content(path) + ProcNetTcp.of(call.process().node(), path.endsWith("6"));
      default -> MachineFiles.content(path);
    };
  }

  /**
   * Returns a file of {@code /proc/PID} or of {@code /proc/PID/task/TID}, where {@code id} is the
   * last id.
   */
  private @Nullable String processFile(LinuxProcess process, int id, String file) {
    int parentPid = process.parentPid();
    LinuxThread thread = process.node().thread(id);
    ThreadCredentials credentials = thread == null ? process.credentials() : thread.credentials();
    ContainerFileSystem container = process.node().view().container();
    if (container != null && (file.equals("/mounts") || file.equals("/mountinfo"))) {
      MountTable table = container.mountTable(process.node().disk().metadata());
      return file.equals("/mounts") ? table.mounts() : table.mountinfo();
    }
    return switch (file) {
      case "/stat" ->
          "%d (%s) S %d %d %d 0 -1 4194560 100 0 0 0 %d 0 0 0 20 0 %d 0 %d 100000000 5000%s\n"
              .formatted(
                  id,
                  commandName(process, thread),
                  parentPid,
                  process.pgid(),
                  process.sid(),
                  cpuTicks(),
                  process.threads().size(),
                  (thread == null ? process.startTime() : thread.startTime()).ticks(),
                  " 0".repeat(28));
      case "/statm" -> "25000 5000 1000 1000 0 10000 0\n";
      case "/status" ->
          """
          Name:\t%7$s
          Umask:\t0022
          State:\tS (sleeping)
          Tgid:\t%1$d
          Pid:\t%5$d
          PPid:\t%2$d
          TracerPid:\t0
          Uid:\t%3$s
          Gid:\t%6$s
          VmPeak:\t  100000 kB
          VmSize:\t  100000 kB
          VmRSS:\t   20000 kB
          Threads:\t%4$d
          Cpus_allowed:\t1
          Cpus_allowed_list:\t0
          """
                  .formatted(
                      process.pid(),
                      parentPid,
                      credentials.user().format(),
                      process.threads().size(),
                      id,
                      credentials.group().format(),
                      commandName(process, thread).replace("\n", "\\n"))
              + (container == null ? "" : credentials.formatPrivileges());
      default -> MachineFiles.content("/proc/self" + file);
    };
  }

  /**
   * Returns the name of a thread, or else of its process. See proc_pid_comm(5). Outside containers
   * it is fixed, so that a run does not depend on what the host's files are called.
   */
  private static String commandName(LinuxProcess process, @Nullable LinuxThread thread) {
    if (process.node().view().container() == null) {
      return "program";
    }
    try {
      byte[] line =
          Files.readAllBytes(
              Path.of(
                  new ProcPath(process, thread, "/comm", /* hasVirtualIds= */ true).hostPath()));
      return new String(line, 0, line.length - 1, StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the reported CPU time in clock ticks of 10 ms. */
  private long cpuTicks() {
    return TimeUnit.NANOSECONDS.toMillis(LinuxClock.cpuNanos(now.getAsLong())) / 10;
  }
}
