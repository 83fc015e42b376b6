package dev.faultline.raft.server;

import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes this process exit when its parent, the owner, does.
 *
 * <p>Two mechanisms are used, because neither suffices alone. End of file on standard input works
 * on every platform, however the owner exits, but a process stopped by SIGSTOP does not notice it.
 * On Linux the kernel also kills the child, even if it is stopped (prctl, PR_SET_PDEATHSIG). For
 * that signal the parent is the <em>thread</em> that forked, so an owner must start its children
 * from a thread that lives as long as the owner does.
 *
 * <p>An owned process also ignores SIGINT, because the owner, not the terminal, decides when it
 * stops.
 */
final class ParentWatcher {

  private static final Logger LOG = LoggerFactory.getLogger(ParentWatcher.class);

  /** {@code PR_SET_PDEATHSIG} of {@code linux/prctl.h}. */
  private static final int PR_SET_PDEATHSIG = 1;

  private static final long SIGKILL = 9;

  /**
   * Environment variable set by an owner that has already configured the parent-death signal for
   * this process.
   */
  private static final String SIGNAL_VARIABLE = "FAULTLINE_PARENT_DEATH_SIGNAL";

  interface LibC extends Library {
    int prctl(int option, NativeLong argument);
  }

  private ParentWatcher() {}

  static void watch(InputStream input, Runnable onParentExit) {
    Thread.ofPlatform()
        .daemon()
        .name("owner")
        .start(() -> {
          // The signal is a per-thread setting, so set it on this thread, which lives until exit.
          dieWithParent();
          try {
            input.transferTo(OutputStream.nullOutputStream());
          } catch (IOException e) {
            // A read error counts as end of file.
            LOG.debug("standard input: {}", e.toString());
          }
          LOG.info("standard input has ended");
          onParentExit.run();
        });
  }

  /**
   * Ignores SIGINT. Ctrl-C reaches every process in the terminal's foreground group, but the owner
   * stops its children itself when it no longer needs them.
   *
   * <p>This uses reflection because javac's warning about {@code sun.misc.Signal} cannot be
   * suppressed. Calling signal(2) natively would add as much start-up time as the whole logging
   * setup.
   */
  static void ignoreInterrupts() {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      signal
          .getMethod("handle", signal, handler)
          .invoke(
              null,
              signal.getConstructor(String.class).newInstance("INT"),
              handler.getField("SIG_IGN").get(null));
    } catch (ReflectiveOperationException e) {
      LOG.warn("this process cannot ignore interrupts", e);
    }
  }

  /**
   * Asks the kernel to kill this process when the thread that started it exits; Linux only. It is
   * skipped if the owner has already done so, because loading a native library takes a tenth of the
   * start-up time.
   */
  private static void dieWithParent() {
    if (!System.getProperty("os.name", "").equals("Linux")
        || System.getenv(SIGNAL_VARIABLE) != null) {
      return;
    }
    LibC c = Native.load("c", LibC.class);
    if (c.prctl(PR_SET_PDEATHSIG, new NativeLong(SIGKILL)) != 0) {
      LOG.warn("the kernel refused a parent-death signal");
    }
  }
}
