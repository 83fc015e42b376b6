package dev.faultline.checkers.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Holds our verdicts against Elle's on hundreds of histories. Where we differ, the case stands in
 * the table with its reason, and the reason is proven of the case; nothing else may differ.
 */
class GoldenSetTest {

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("nightly")
  void verdictsModelsAnomaliesAndEdgesAreElles(boolean fromElle) throws IOException {
    Map<String, String> different = new TreeMap<>();
    List<String> unproven = new ArrayList<>();
    for (GoldenCase golden : GoldenData.transactions(fromElle)) {
      GoldenComparison comparison = new GoldenComparison(golden, golden.analyse());
      List<String> differences = comparison.differences();
      // A value that nobody wrote: Elle ignores it; it must really be one.
      assertThat(comparison.hasGarbage()).as(golden.name()).isEqualTo(golden.expectsGarbage());
      if (!differences.isEmpty()) {
        ElleDifference reason = ElleDifferences.TABLE.get(golden.name());
        if (reason == null || !reason.isProven(golden, comparison)) {
          unproven.add(golden.name() + " (" + reason + "): " + differences);
        } else {
          different.put(golden.name(), reason.name());
        }
      }
    }
    assertThat(unproven).isEmpty();
    assertThat(different.keySet())
        .containsExactlyInAnyOrderElementsOf(
            ElleDifferences.TABLE.keySet().stream()
                .filter(name -> GoldenData.isFromElle(name) == fromElle)
                .toList());
  }
}
