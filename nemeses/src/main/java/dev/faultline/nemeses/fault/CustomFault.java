package dev.faultline.nemeses.fault;

import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.fault.FaultAction.Custom;
import dev.faultline.nemeses.fault.Variant.Target;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * A custom fault, identified only by its name. A plan stores just that name and the target nodes,
 * so it can be read without the fault's implementation. The behavior is defined by the cluster that
 * {@linkplain OfferedFault offers} it.
 */
public record CustomFault(String label) implements FaultKind {

  /** Lowercase letters, digits and dashes, or a conventional fully qualified class name. */
  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]*|(\\w+\\.)+[A-Z][\\w$]*");

  /**
   * Returns whether {@code label} is a valid name for a custom fault, which excludes the
   * {@linkplain StandardFault#isReserved reserved} names.
   */
  public static boolean isValidName(String label) {
    return NAME.matcher(label).matches()
        && Arrays.stream(StandardFault.values())
            .noneMatch(builtIn -> builtIn.isReserved() && builtIn.label().equals(label));
  }

  /** Returns whether this fault is named by its implementing class. */
  public boolean isClassName() {
    return label.contains(".");
  }

  @Override
  public List<Variant> variants() {
    return List.of(Target.values());
  }

  @Override
  public Set<Capability> requiredCapabilities(Variant variant, int nodes) {
    return variant.needsLeader() ? EnumSet.of(Capability.LEADER) : EnumSet.noneOf(Capability.class);
  }

  @Override
  public int minNodes(Variant variant) {
    return variant.minNodes();
  }

  @Override
  public FaultAction action(Variant variant, FaultParameters parameters) {
    return new Custom(this);
  }

  @Override
  public FaultAction randomAction(Variant variant, RandomGenerator random) {
    return new Custom(this);
  }
}
