package dev.faultline.harness.system.model;

import com.google.common.collect.ImmutableMap;
import dev.faultline.harness.system.SystemUnderTest.KnownBug;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The system metadata shown in listings and reports.
 *
 * @param description one line
 * @param version the declared version; empty if the nodes must be queried
 * @param facts properties, such as a memory limit, that distinguish it in a comparison
 * @param deviations the bugs that can be enabled deliberately
 */
public record SystemInfo(
    String name,
    String description,
    Optional<String> version,
    Map<String, String> facts,
    List<KnownBug> deviations) {

  public SystemInfo {
    facts = ImmutableMap.copyOf(facts);
    deviations = List.copyOf(deviations);
  }
}
