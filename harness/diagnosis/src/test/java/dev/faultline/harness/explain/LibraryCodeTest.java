package dev.faultline.harness.explain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.simulation.sites.StackFrame;
import dev.faultline.results.explain.Explanation;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LibraryCodeTest {
  @Test
  void aStackKeepsOnlyTheFramesOfTheApplication() {
    List<StackFrame> stack =
        Stream.of(
                "org.postgresql.core.PGStream.flush",
                "shop.Payments.book",
                "shop.Payments$$SpringCGLIB$$0.pay",
                "org.apache.zookeeper.Leader.lead",
                "org.apache.catalina.Valve.invoke")
            .map(function -> new StackFrame(function, "A.java", 7, "", 0))
            .toList();

    assertThat(FrameText.ofApplication(stack))
        .containsExactly("Payments.book  A.java:7", "Leader.lead  A.java:7");
  }

  @Test
  void loggedStackTracesLoseTheFramesOfLibraries() {
    List<String> libraries =
        List.of(
            "\tat java.base/java.lang.Thread.run(Thread.java:1)",
            "    at send (/app/node_modules/pg/client.js:1:2)",
            "  File \"/usr/lib/python3/dist-packages/redis/client.py\", line 3, in get",
            "    return self.execute()");
    List<String> own =
        List.of(
            "  File \"/app/shop.py\", line 9, in pay",
            "    book()",
            "\tat shop.Payments.book(Payments.java:27)",
            "ConnectionError");

    assertThat(
            LibraryCode.removeFrames(
                Stream.concat(libraries.stream(), own.stream())
                    .map(text -> new Explanation.LogLine(null, "app1", text))
                    .toList()))
        .map(Explanation.LogLine::text)
        .isEqualTo(own);
  }
}
