package dev.faultline.harness.cli;

import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import dev.faultline.harness.ledger.ProcessTable;

/** Queries the terminal's current width, so that a resized window is noticed. */
final class TerminalWidth {

  /** The width to assume if the terminal does not report one. */
  static final int DEFAULT_COLUMNS = 80;

  private static final long TIOCGWINSZ = ProcessTable.IS_MAC_OS ? 0x40087468L : 0x5413L;
  private static final int STDERR_FILENO = 2;

  private interface LibC extends Library {
    LibC INSTANCE = Native.load("c", LibC.class);

    int ioctl(int descriptor, NativeLong request, Object... arguments);
  }

  private TerminalWidth() {}

  static int columns() {
    short[] size = new short[4]; // struct winsize: rows, columns, and size in pixels.
    try {
      for (int stream = STDERR_FILENO; stream >= 0 && size[1] == 0; stream--) {
        LibC.INSTANCE.ioctl(stream, new NativeLong(TIOCGWINSZ), size);
      }
    } catch (LinkageError _) {
      // No libc or ioctl on this platform; use the default.
    }
    return size[1] > 0 ? size[1] : DEFAULT_COLUMNS;
  }
}
