package dev.faultline.nemeses.fault;

import dev.faultline.nemeses.NearestName;
import dev.faultline.nemeses.PlanException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A kind of fault that a user asks for, and perhaps one variant of it ({@code kill}, {@code
 * kill:leader}). Where no variant is given, the plan draws one for every step. The only place where
 * names of faults are read. A name that is none of ours is taken for an {@link OwnFault}; whether
 * there is such a one is known by the cluster, see {@link SupportedFaults#require(FaultSpec)}.
 */
public record FaultSpec(FaultKind kind, Optional<Variant> variant) {

  private static final int FEW = 12;

  public FaultSpec {
    if (variant.isPresent() && !kind.variants().contains(variant.get())) {
      throw new IllegalArgumentException(kind + " has no variant " + variant.get());
    }
  }

  public FaultSpec(FaultKind kind, Variant variant) {
    this(kind, Optional.of(variant));
  }

  /** Returns the names of all faults that Faultline brings: kinds and refined kinds. */
  public static List<String> names() {
    List<String> names = new ArrayList<>();
    for (FaultKind kind : StandardFault.values()) {
      names.add(kind.word());
      names.addAll(kind.variantNames());
    }
    return names;
  }

  /**
   * Reads one name.
   *
   * @throws PlanException if no fault can be called that; it names the nearest one
   */
  public static FaultSpec parse(String written) {
    String name = NearestName.spelled(written, names()).orElse(written);
    int colon = name.indexOf(':');
    String word = colon < 0 ? name : name.substring(0, colon);
    FaultKind kind =
        Arrays.<FaultKind>stream(StandardFault.values())
            .filter(k -> k.word().equals(word))
            .findFirst()
            .orElseGet(() -> new OwnFault(word));
    if (kind instanceof OwnFault && !OwnFault.isName(word)) {
      throw unknown(name, names());
    }
    return colon < 0
        ? new FaultSpec(kind, Optional.empty())
        : new FaultSpec(kind, variant(kind, name, name.substring(colon + 1)));
  }

  private static Variant variant(FaultKind kind, String name, String word) {
    return kind.variants().stream()
        .filter(variant -> variant.word().equals(word))
        .findFirst()
        .orElseThrow(() ->
            new PlanException(
                "unknown variant of %s '%s'%s"
                    .formatted(kind.word(), name, NearestName.hint(name, kind.variantNames())),
                kind.variantNames().size() > FEW
                    ? "See 'list faults'."
                    : "Choose one of " + String.join(", ", kind.variantNames()) + "."));
  }

  @Override
  public String toString() {
    return variant.map(v -> kind.word() + ":" + v.word()).orElse(kind.word());
  }

  /** Says that no fault is called {@code name}. */
  static PlanException unknown(String name, List<String> names) {
    return new PlanException(
        "unknown fault '" + name + "'" + NearestName.hint(name, names),
        "The faults are "
            + names.stream().filter(each -> !each.contains(":")).collect(Collectors.joining(", "))
            + "; 'list faults' describes them.");
  }
}
