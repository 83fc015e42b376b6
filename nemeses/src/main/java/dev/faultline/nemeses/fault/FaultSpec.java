package dev.faultline.nemeses.fault;

import dev.faultline.nemeses.NearestName;
import dev.faultline.nemeses.PlanException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A requested kind of fault with an optional target and an optional variant, such as {@code kill},
 * {@code kill:leader}, {@code kill:db} or {@code kill:db:leader}. Without a variant, the plan
 * chooses one at random for each step.
 *
 * <p>This is the only place where fault names are parsed. A name that is not built in is treated as
 * a {@link CustomFault}, and a word that is not a variant as a target. Whether they exist depends
 * on the cluster; see {@link SupportedFaults#require(FaultSpec)}.
 *
 * @param target a role, a node or a link, as {@link FaultScope} describes; empty if there is none
 */
public record FaultSpec(FaultKind kind, Optional<Variant> variant, String target) {

  private static final int MAX_LISTED_VARIANTS = 12;

  public FaultSpec {
    if (variant.isPresent() && !variants(kind, target).contains(variant.get())) {
      throw new IllegalArgumentException(kind + " has no variant " + variant.get());
    }
  }

  public FaultSpec(FaultKind kind, Optional<Variant> variant) {
    this(kind, variant, "");
  }

  public FaultSpec(FaultKind kind, Variant variant) {
    this(kind, Optional.of(variant));
  }

  /** A partition with a target may also cut off the target's nodes from the rest of the cluster. */
  private static List<Variant> variants(FaultKind kind, String target) {
    return kind == StandardFault.PARTITION && !target.isEmpty()
        ? Stream.concat(kind.variants().stream(), Variant.Target.LINK_VARIANTS.stream()).toList()
        : kind.variants();
  }

  /**
   * Returns the names of the built-in faults that {@code --faults} accepts, both with and without a
   * variant.
   */
  public static List<String> names() {
    List<String> names = new ArrayList<>();
    for (FaultKind kind : EnumSet.complementOf(EnumSet.of(StandardFault.FAILPOINT))) {
      names.add(kind.label());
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
  public static FaultSpec parse(String input) {
    String name = NearestName.matchNormalized(input, names()).orElse(input);
    int colon = name.indexOf(':');
    String label = colon < 0 ? name : name.substring(0, colon);
    FaultKind kind =
        Arrays.<FaultKind>stream(StandardFault.values())
            .filter(k -> k.label().equals(label))
            .filter(k -> !namesCustomVariant(k, name))
            .findFirst()
            .orElseGet(() -> new CustomFault(label));
    if (kind instanceof CustomFault && !CustomFault.isValidName(label)) {
      throw unknown(name, names());
    }
    if (colon < 0) {
      return new FaultSpec(kind, Optional.empty());
    }
    String[] parts = name.substring(colon + 1).split(":", 2);
    Optional<Variant> variant = variant(kind, "", parts[0]);
    if (parts.length == 1 && variant.isPresent()) {
      return new FaultSpec(kind, variant);
    }
    if (variant.isPresent() || parts[0].isEmpty()) {
      throw unknownVariantError(kind, name);
    }
    if (parts.length == 1) {
      return new FaultSpec(kind, Optional.empty(), parts[0]);
    }
    return new FaultSpec(
        kind,
        Optional.of(
            variant(kind, parts[0], parts[1])
                .orElseThrow(() -> unknownVariantError(kind, kind.label() + ":" + parts[1]))),
        parts[0]);
  }

  /**
   * Returns whether {@code name}, such as {@code upgrade:one}, can only be the variant of a custom
   * fault that has the same name as the built-in {@code kind}.
   */
  private static boolean namesCustomVariant(FaultKind kind, String name) {
    String last = name.substring(name.lastIndexOf(':') + 1);
    return CustomFault.isValidName(kind.label())
        && variant(kind, "", last).isEmpty()
        && variant(new CustomFault(kind.label()), "", last).isPresent();
  }

  private static Optional<Variant> variant(FaultKind kind, String target, String label) {
    return variants(kind, target).stream()
        .filter(variant -> variant.label().equals(label))
        .findFirst();
  }

  static PlanException unknownVariantError(FaultKind kind, String name) {
    return new PlanException(
        "unknown variant of %s '%s'%s"
            .formatted(kind.label(), name, NearestName.hint(name, kind.variantNames())),
        kind.variantNames().size() > MAX_LISTED_VARIANTS
            ? "See 'list faults'."
            : "Choose one of " + String.join(", ", kind.variantNames()) + ".");
  }

  @Override
  public String toString() {
    return kind.label()
        + (target.isEmpty() ? "" : ":" + target)
        + variant.map(chosen -> ":" + chosen.label()).orElse("");
  }

  /** Returns the error for an unknown fault {@code name}. */
  static PlanException unknown(String name, List<String> knownNames) {
    return new PlanException(
        "unknown fault '" + name + "'" + NearestName.hint(name, knownNames),
        "The faults are "
            + knownNames.stream()
                .filter(each -> !each.contains(":"))
                .collect(Collectors.joining(", "))
            + "; 'list faults' describes them.");
  }
}
