package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Fcntl.O_CLOEXEC;
import static dev.faultline.harness.linux.abi.Sched.ADDR_NO_RANDOMIZE;
import static dev.faultline.harness.linux.abi.Signal.SIGKILL;
import static dev.faultline.harness.linux.abi.Signal.SIGUSR1;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.fs.Confinement;
import dev.faultline.harness.linux.fs.FdTable;
import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.trace.CLibrary;
import dev.faultline.harness.linux.trace.InjectedCalls;
import dev.faultline.harness.linux.trace.Tracee;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts a traced and confined program, by way of a shell:
 *
 * <ol>
 *   <li>The shell waits for a line on its standard input, while the tracer attaches to it.
 *   <li>It opens the log and sends itself SIGUSR1. The tracer intercepts the signal and applies the
 *       {@link Confinement}. If the tracer has died, the signal kills the shell.
 *   <li>It executes the program. The program's file and standard input are therefore opened inside
 *       the confinement, and their links in {@code /proc/self} give no write access to the host.
 * </ol>
 *
 * <p>An image may have no shell, and a shell changes the environment. For a container, the tracer
 * therefore injects the last step too.
 */
public record ProgramLauncher(CLibrary libc) {

  /** Thrown if the host does not allow programs to be traced deterministically. */
  public static final class TracingException extends IOException {

    TracingException(String message) {
      super(message);
    }
  }

  /** A series of system calls that the tracer makes in a new process. */
  public interface Injection {
    void apply(InjectedCalls calls) throws IOException;
  }

  /**
   * The limit on open files keeps the kernel's descriptors below the emulated ones. See {@link
   * FdAllocator}.
   */
  private static final String SCRIPT =
      "read go; ulimit -c 0; ulimit -s 8192; ulimit -S -n "
          + FdTable.FIRST_EMULATED
          + "; umask 022; exec >>\"$1\" 2>&1; shift; unset PWD OLDPWD SHLVL;"
          + " kill -s USR1 $$ && exec \"$@\" </dev/null";

  /**
   * Starts a program and stops it before its first instruction.
   *
   * @param command the executable, followed by its arguments
   * @param log the file to which standard output and standard error are appended
   * @param writableFiles single files that it may write to, besides what {@code view} allows
   */
  public Tracee start(
      List<String> command,
      List<String> environment,
      Path log,
      FileSystemView view,
      List<Path> writableFiles)
      throws IOException {
    String failureMessage =
        "cannot start " + command.getFirst() + "; see " + log + " for the reason";
    List<String> words = new ArrayList<>(command);
    if (words.getFirst().startsWith(view.scratch().visible() + "/")) {
      words.set(0, view.forKernel(view.onHost(Path.of(words.getFirst()))).toString());
    }
    Tracee shell = startShell(words, environment, log, failureMessage);
    injectOrKill(
        shell,
        calls -> {
          view.confinement().apply(calls, view, writableFiles);
          calls.finish();
        });
    resumeUntilStop(Tracee.EXEC_STOP, shell, shell.resume(Tracee.Until.SECCOMP, 0), failureMessage);
    return shell;
  }

  /** Makes calls in a new process, and then ends it. */
  public void runInHelper(Injection injection) throws IOException {
    kill(startWith(injection));
  }

  /** Starts a process, makes calls in it, and returns it stopped. */
  Tracee startWith(Injection injection) throws IOException {
    Tracee shell =
        startShell(List.of("/bin/false"), List.of(), Path.of("/dev/null"), "cannot start /bin/sh");
    injectOrKill(shell, injection);
    return shell;
  }

  /** Starts the shell, and stops it at its SIGUSR1. */
  private Tracee startShell(
      List<String> command, List<String> environment, Path log, String failureMessage)
      throws IOException {
    long persona = libc.call(SystemCall.PERSONALITY, ADDR_NO_RANDOMIZE, 0, 0);
    if (persona < 0) {
      throw new TracingException(
          "cannot disable address space randomization: personality failed with errno " + -persona);
    }
    MemorySegment pipe = libc.arena().allocate(2L * Integer.BYTES);
    requireSuccess(libc.call(SystemCall.PIPE2, pipe.address(), O_CLOEXEC, 0), "create a pipe");
    int input = pipe.get(JAVA_INT, 0);
    int output = pipe.get(JAVA_INT, Integer.BYTES);
    try {
      List<String> shellCommand =
          new ArrayList<>(List.of("/bin/sh", "-c", SCRIPT, "sh", log.toString()));
      shellCommand.addAll(command);
      int pid =
          libc.spawn(
              shellCommand.toArray(String[]::new), environment.toArray(String[]::new), input);
      requireSuccess(pid, "start " + command.getFirst());
      Tracee tracee = new Tracee(libc, pid);
      long error = tracee.seize();
      if (error < 0) {
        libc.call(SystemCall.KILL, pid, SIGKILL, 0);
        tracee.await();
        throw new TracingException("cannot trace programs: ptrace failed with errno " + -error);
      }
      MemorySegment line = libc.buffer(1);
      line.set(JAVA_BYTE, 0, (byte) '\n');
      requireSuccess(libc.call(SystemCall.WRITE, output, line.address(), 1), "start a program");
      resumeUntilStop(SIGUSR1, tracee, tracee.await(), failureMessage);
      return tracee;
    } finally {
      libc.call(SystemCall.CLOSE, input, 0, 0);
      libc.call(SystemCall.CLOSE, output, 0, 0);
    }
  }

  private static void resumeUntilStop(
      int expectedStop, Tracee shell, int currentStop, String failureMessage) throws IOException {
    for (int stop = currentStop; stop != expectedStop; ) {
      if (stop < 0) {
        throw new IOException(failureMessage);
      }
      stop = shell.resume(Tracee.Until.SECCOMP, stop >> Byte.SIZE == 0 ? stop : 0);
    }
  }

  private void injectOrKill(Tracee shell, Injection injection) throws IOException {
    try {
      injection.apply(new InjectedCalls(shell));
    } catch (IOException | RuntimeException e) {
      kill(shell);
      throw e;
    }
  }

  private void kill(Tracee shell) {
    libc.call(SystemCall.KILL, shell.tid(), SIGKILL, 0);
    shell.runToExit();
  }

  private static void requireSuccess(long result, String action) throws IOException {
    if (result < 0) {
      throw new IOException("cannot " + action + ": errno " + -result);
    }
  }
}
