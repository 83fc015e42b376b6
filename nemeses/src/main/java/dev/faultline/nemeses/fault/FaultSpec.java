package dev.faultline.nemeses.fault;

import dev.faultline.nemeses.NearestName;
import dev.faultline.nemeses.PlanException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A requested kind of fault with an optional variant, such as {@code kill} or {@code kill:leader}.
 * Without a variant, the plan chooses one at random for each step.
 *
 * <p>This is the only place where fault names are parsed. A name that is not built in is treated as
 * a {@link CustomFault}. Whether that fault exists depends on the cluster; see {@link
 * SupportedFaults#require(FaultSpec)}.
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

  /** Returns the names of all built-in faults, both with and without a variant. */
  public static List<String> names() {
    List<String> names = new ArrayList<>();
    for (FaultKind kind : StandardFault.values()) {
      names.add(kind.word());
      names.addAll(kind.variantNames());
    }
    return names;
  }

  /**
   * Parses a fault name.
   *
   * @throws PlanException if the name cannot be that of any fault; the message suggests the closest
   *     one
   */
  public static FaultSpec parse(String written) {
    String name = NearestName.spelled(written, names()).orElse(written);
    int colon = name.indexOf(':');
    String word = colon < 0 ? name : name.substring(0, colon);
    FaultKind kind =
        Arrays.<FaultKind>stream(StandardFault.values())
            .filter(k -> k.word().equals(word))
            .findFirst()
            .orElseGet(() -> new CustomFault(word));
    if (kind instanceof CustomFault && !CustomFault.isName(word)) {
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

  /** Returns the error for an unknown fault {@code name}. */
  static PlanException unknown(String name, List<String> names) {
    return new PlanException(
        "unknown fault '" + name + "'" + NearestName.hint(name, names),
        "The faults are "
            + names.stream().filter(each -> !each.contains(":")).collect(Collectors.joining(", "))
            + "; 'list faults' describes them.");
  }
}
