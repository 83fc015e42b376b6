package dev.faultline.results.series;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.faults.DiskLosses;
import dev.faultline.checkers.faults.FileSystemType;
import dev.faultline.checkers.history.History;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The circumstances of a run's violations.
 *
 * @param system see {@link Signature#system}
 * @param fileSystems those on which its power losses can happen; empty if they lost nothing
 * @param extents by kind of violation; empty if an earlier release stored the run
 * @param unplannedFaults those outside the plan, if the run had a violation
 */
@JsonIgnoreProperties("trigger")
public record RunContext(
    String system,
    Conditions conditions,
    List<String> fileSystems,
    @JsonProperty(isRequired = OptBoolean.FALSE)
        @JsonSetter(nulls = Nulls.AS_EMPTY)
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        Map<String, Extent> extents,
    @JsonProperty(isRequired = OptBoolean.FALSE)
        @JsonSetter(nulls = Nulls.AS_EMPTY)
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<UnplannedFault> unplannedFaults) {
  static final List<String> ONLY_POSIX = List.of(FileSystemType.POSIX.label());

  /** Returns the context of a run of which only the kinds of fault are known. */
  public static RunContext of(String system, Conditions conditions) {
    return new RunContext(system, conditions, List.of(), Map.of(), List.of());
  }

  public static RunContext of(String system, History history, List<CheckResult> results) {
    Map<String, Extent> extents = Extent.byKind(history, results);
    DiskLosses losses = DiskLosses.beforeViolation(history, results);
    List<String> fileSystems =
        losses.needsPosix()
            ? ONLY_POSIX
            : losses.fileSystems().stream().map(FileSystemType::label).toList();
    return new RunContext(
        system,
        Conditions.of(history, results),
        losses.losses().isEmpty() ? List.of() : fileSystems,
        extents,
        extents.isEmpty() ? List.of() : UnplannedFault.allIn(history));
  }

  /** Returns the extent of {@code harm}. Symptoms that only accompany it may be of another bug. */
  @Nullable Extent extentOf(Harm harm, List<Identity> symptoms) {
    boolean hasOwn = symptoms.stream().anyMatch(each -> harm.isClassOf(each.kind()));
    return symptoms.stream()
        .filter(each -> !hasOwn || harm.isClassOf(each.kind()))
        .flatMap(each -> Stream.ofNullable(extents.get(each.kind().toString())))
        .max(Comparator.comparingLong(Extent::violations))
        .orElse(null);
  }

  /** Returns the identifier that accepts each of the run's {@code symptoms}, if one does. */
  public Map<Identity, String> accepted(List<Identity> symptoms, Set<String> acceptedIds) {
    Map<Identity, String> accepted = new LinkedHashMap<>();
    Harm.group(symptoms)
        .forEach((harm, group) -> {
          Signature signature = new Signature(system, harm, conditions);
          Optional<String> id =
              signature.acceptedAs(acceptedIds).stream()
                  .map(Signature::id)
                  .findFirst()
                  .or(() -> signature.acceptedAs(group, acceptedIds));
          group.forEach(symptom ->
              id.or(() -> symptom.acceptedAs(acceptedIds))
                  .ifPresent(found -> accepted.put(symptom, found)));
        });
    return accepted;
  }
}
