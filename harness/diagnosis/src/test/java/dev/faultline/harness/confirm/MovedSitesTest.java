package dev.faultline.harness.confirm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.simulation.sites.CallSite;
import dev.faultline.harness.simulation.sites.SiteCount;
import dev.faultline.harness.simulation.sites.StackFrame;
import dev.faultline.nemeses.SiteCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MovedSitesTest {

  /** Each stack is written as its functions, outermost first, with slashes between them. */
  private static List<SiteCount> sites(String stacks) {
    return Stream.of(stacks.split(" "))
        .map(stack ->
            Stream.of(stack.split("/"))
                .map(function -> new StackFrame(function, "", 0, "", 0))
                .toList()
                .reversed())
        .map(stack ->
            new SiteCount(
                CallSite.of(SiteCall.FSYNC, "db", stack),
                new TreeMap<>(Map.of("n1", 1L)),
                new ArrayList<>()))
        .toList();
  }

  /** The failpoint is at the first site of the old build. */
  @ParameterizedTest
  @CsvSource({
    "unchanged, put/save, put/save put/audit, put/save",
    "renamed, put/save defrag/save, put/persist defrag/persist, put/persist",
    "split, put/save, put/head put/tail, put/head put/tail",
    "removed, put/save defrag/copy, defrag/copy, put/save",
    "not reached yet, defrag/save put/save, put/persist, defrag/save"
  })
  void aFailpointFollowsItsSite(String change, String before, String after, String expected) {
    MovedSites moved = new MovedSites();
    moved.add(sites(before), false);
    moved.add(sites(after), true);

    assertThat(moved.successors(sites(before).getFirst().site().name()))
        .as(change)
        .isEqualTo(sites(expected).stream().map(each -> each.site().name()).toList());
  }
}
