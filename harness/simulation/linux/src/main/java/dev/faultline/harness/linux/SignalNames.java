package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Signal.SIGRTMAX;

import com.google.common.base.Splitter;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses signals as {@code STOPSIGNAL} spells them. See signal(7). */
final class SignalNames {
  /** The standard signals, from number 1. */
  private static final List<String> NAMES =
      Splitter.on(' ')
          .splitToList(
              "HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT"
                  + " STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS");

  /** The first real-time signal that glibc leaves to programs. */
  private static final int LIBC_SIGRTMIN = 34;

  private static final Pattern REAL_TIME = Pattern.compile("RT(MIN|MAX)([+-]\\d{1,2})?");

  private SignalNames() {}

  /**
   * Returns the number of a signal such as {@code SIGINT}, {@code quit}, {@code 15} or {@code
   * SIGRTMIN+3}.
   */
  static OptionalInt parse(String text) {
    String name = text.toUpperCase(Locale.ROOT).replaceFirst("^SIG", "");
    Matcher realTime = REAL_TIME.matcher(name);
    int number = name.matches("\\d{1,2}") ? Integer.parseInt(name) : NAMES.indexOf(name) + 1;
    if (realTime.matches()) {
      int offset = realTime.group(2) == null ? 0 : Integer.parseInt(realTime.group(2));
      number = (realTime.group(1).equals("MIN") ? LIBC_SIGRTMIN : SIGRTMAX) + offset;
    }
    return number >= 1 && number <= SIGRTMAX ? OptionalInt.of(number) : OptionalInt.empty();
  }
}
