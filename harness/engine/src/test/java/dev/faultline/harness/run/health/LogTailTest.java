package dev.faultline.harness.run.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** What logs of servers in several languages tell of a failure. */
class LogTailTest {

  @Test
  void aCauseOfJavaIsTheDeepestOfTheFirstException() {
    LogTail log =
        LogTail.of(
            "",
            List.of(
                "12:00:01 INFO Starting",
                "12:00:02 ERROR Application run failed org.acme.BeanException: cannot make 'pool'",
                "\tat org.acme.Main.main(Main.java:7)",
                "Caused by: java.net.BindException: Address already in use",
                "\tat java.base/sun.nio.ch.Net.bind0(Native Method)",
                "\t... 12 common frames omitted",
                "java.lang.IllegalStateException: closed"));
    assertThat(log.cause()).contains("java.net.BindException: Address already in use");
    assertThat(log.last(3))
        .containsExactly(
            "12:00:02 ERROR Application run failed org.acme.BeanException: cannot make 'pool'",
            "Caused by: java.net.BindException: Address already in use",
            "java.lang.IllegalStateException: closed");
  }

  @Test
  void otherLanguagesSayItInWordsOfTheirOwn() {
    assertThat(cause("panic: runtime error: index out of range [3]", "", "goroutine 1 [running]:"))
        .isEqualTo("panic: runtime error: index out of range [3]");
    assertThat(cause("flag provided but not defined: -logger", "usage: etcd [flags]", ""))
        .isEqualTo("flag provided but not defined: -logger");
    assertThat(
            cause(
                "Traceback (most recent call last):",
                "  File \"server.py\", line 3, in <module>",
                "    import store",
                "ModuleNotFoundError: No module named 'store'"))
        .isEqualTo("ModuleNotFoundError: No module named 'store'");
  }

  @Test
  void aLogWithoutFailureNamesNone() {
    assertThat(LogTail.of("", List.of("ready at 127.0.0.1:80", "3 errors so far")).cause())
        .isEmpty();
  }

  private static String cause(String... lines) {
    return LogTail.of("", List.of(lines)).cause().orElseThrow();
  }
}
