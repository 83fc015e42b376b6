package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Stat.PATH_MAX;
import static dev.faultline.harness.linux.abi.SystemCall.ACCESS;
import static dev.faultline.harness.linux.abi.SystemCall.FACCESSAT;
import static dev.faultline.harness.linux.abi.SystemCall.FACCESSAT2;
import static dev.faultline.harness.linux.abi.SystemCall.READLINK;
import static dev.faultline.harness.linux.abi.SystemCall.READLINKAT;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.fs.MachineFiles;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.simulation.kernel.Errno;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A path in or below {@code /proc/PID}, with its virtual ids resolved. See proc_pid(5).
 *
 * @param process the process, or null if the node has no such process or thread
 * @param thread the thread if the path is in {@code task/TID}, otherwise null
 * @param subpath what follows the ids: empty, or a path that starts with a slash
 * @param hasVirtualIds whether the program wrote a virtual id, so that the kernel needs {@link
 *     #hostPath}
 */
public record ProcPath(
    @Nullable LinuxProcess process,
    @Nullable LinuxThread thread,
    String subpath,
    boolean hasVirtualIds) {

  /** The calls that stop only so that {@link #intercept} can translate their path. */
  static final Set<SystemCall> UNSCHEDULED =
      EnumSet.of(READLINK, READLINKAT, ACCESS, FACCESSAT, FACCESSAT2);

  private static final Pattern PATH =
      Pattern.compile("/proc/(self|thread-self|\\d{1,9})(?:/task/(\\d{1,9}))?(|/.*)");
  private static final Pattern NUMERIC_ID_COMPONENT = Pattern.compile("(^|^/proc/|task/)\\d+(/|$)");

  /**
   * Parses a path that is absolute or relative to {@code dirfd}. Returns null for any other file.
   */
  public static @Nullable ProcPath of(Call call, int dirfd, String text) {
    String path =
        text.startsWith("/") || text.isEmpty() || dirfd < 0
            ? text
            : directory(call, dirfd) + "/" + text;
    if (!path.startsWith("/proc/")) {
      return null;
    }
    Matcher match = PATH.matcher(path);
    if (!match.matches()) {
      return null;
    }
    LinuxNode node = call.process().node();
    String pid = match.group(1);
    LinuxProcess process =
        pid.endsWith("self") ? call.process() : node.process(Integer.parseInt(pid));
    LinuxThread thread = pid.equals("thread-self") ? (LinuxThread) call : null;
    if (match.group(2) != null) {
      thread = node.thread(Integer.parseInt(match.group(2)));
      process = thread != null && thread.process() == process ? process : null;
    }
    return new ProcPath(process, thread, match.group(3), NUMERIC_ID_COMPONENT.matcher(text).find());
  }

  /** Returns the path of an open directory, with virtual ids if it is in {@code /proc}. */
  public static String directory(Call call, int fd) {
    String path;
    try {
      path = Files.readSymbolicLink(FdInfo.procLink(call, fd)).toString();
    } catch (IOException _) {
      return ""; // The kernel reports the invalid descriptor.
    }
    Matcher match = PATH.matcher(path);
    if (match.matches()) {
      for (LinuxProcess process : call.process().node().processes()) {
        for (LinuxThread thread : process.threads()) {
          boolean isTask = match.group(2) != null;
          if (match.group(1).equals("" + process.hostPid())
              && (!isTask || match.group(2).equals("" + thread.tracee.tid()))) {
            return "/proc/"
                + process.pid()
                + (isTask ? "/task/" + thread.tid() : "")
                + match.group(3);
          }
        }
      }
    }
    return path;
  }

  /** Returns the absolute path with the host's ids. Processes outside the node do not exist. */
  public String hostPath() {
    return process == null
        ? "/proc/none"
        : "/proc/"
            + process.hostPid()
            + (thread == null ? "" : "/task/" + thread.tracee.tid())
            + subpath;
  }

  /**
   * Copies {@link #hostPath} to {@code address} in the calling program, and returns that address.
   */
  public long copyTo(Call call, long address) throws BadAddressException {
    call.write(address, (hostPath() + '\0').getBytes(StandardCharsets.ISO_8859_1));
    return address;
  }

  /**
   * Completes a readlink(2) or access(2) that takes or returns a process id, or names a hidden
   * file. Returns false for any other call.
   */
  static boolean intercept(LinuxThread thread) {
    if (!UNSCHEDULED.contains(thread.syscall())) {
      return false;
    }
    try {
      PathArgument argument = PathArgument.of(thread.syscall()).getFirst();
      long[] arguments = thread.arguments();
      int index = argument.pathIndex();
      String text = thread.readString(arguments[index]);
      Path name = PathArgument.absolute(thread, argument.dirfd(arguments), text);
      if (name != null && MachineFiles.isHidden(name.normalize())) {
        thread.complete(-Errno.ENOENT);
        return true;
      }
      ProcPath path = of(thread, argument.dirfd(arguments), text);
      if (path == null) {
        return false;
      }
      boolean isReadlink = thread.syscall() == READLINK || thread.syscall() == READLINKAT;
      if (path.hasVirtualIds) {
        arguments[index] = path.copyTo(thread, thread.scratch(PATH_MAX));
        thread.complete(thread.inject(thread.syscall(), arguments));
      } else if (isReadlink && path.subpath.isEmpty() && (int) arguments[index + 2] > 0) {
        String target =
            thread.process().pid() + (path.thread == null ? "" : "/task/" + thread.tid());
        int length = Math.min(target.length(), (int) arguments[index + 2]);
        thread.write(
            arguments[index + 1],
            target.substring(0, length).getBytes(StandardCharsets.ISO_8859_1));
        thread.complete(length);
      } else {
        return false;
      }
      return true;
    } catch (BadAddressException _) {
      return false; // The kernel returns EFAULT.
    }
  }
}
