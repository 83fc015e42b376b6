package dev.faultline.results.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.results.compare.Comparisons;
import dev.faultline.results.compare.SystemComparison;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens the page of a comparison in a browser, from disk. */
@Tag("nightly")
class ComparePageIT {

  @TempDir Path scratch;

  @Test
  void beginsWithWhatFollowsAndLaysTheRunsOfARoundOverEachOther() throws Exception {
    SystemComparison comparison = Comparisons.twoSystems();
    for (String run : new String[] {"raft-1", "etcd-1", "raft-2", "etcd-2"}) {
      Path directory = Files.createDirectories(scratch.resolve("runs").resolve(run));
      Files.writeString(directory.resolve("history.ndjson"), Pages.STALE_READ);
    }
    Path page = scratch.resolve("compare.html");
    new ComparePage().write(page, comparison);

    try (Chromium browser = Chromium.start(scratch)) {
      browser.look(1200, 900, false);
      browser.open(page);

      assertThat(browser.text("h1")).isEqualTo(comparison.conclusion().getFirst());
      assertThat(browser.text("#systems thead")).containsSubsequence("raft", "etcd");
      browser.await("document.querySelector('#faults path')");
      assertThat(browser.text("#faults .drawing svg")).contains("partition n4", "raft", "etcd");
      browser.evaluate(
          "(choice => { choice.selectedIndex = 1; choice.dispatchEvent(new Event('change')); })"
              + "(document.querySelector('#faults select'))");
      assertThat(
              browser
                  .evaluate("document.querySelector('#faults .drawing svg').ariaLabel")
                  .asString())
          .startsWith("Round 2");
      assertThat(browser.evaluate("document.querySelectorAll('#latency path').length").asInt())
          .isEqualTo(2);
      assertThat(browser.complaints()).isEmpty();
    }
  }
}
