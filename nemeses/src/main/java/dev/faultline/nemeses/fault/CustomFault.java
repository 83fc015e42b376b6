package dev.faultline.nemeses.fault;

import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.fault.Variant.Target;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A custom fault, identified only by its name. A plan stores just that name and the target nodes,
 * so it can be read without the fault's implementation. The behavior is defined by the cluster that
 * {@linkplain OfferedFault offers} it.
 */
public record CustomFault(String word) implements FaultKind {

  /** Lowercase letters, digits and dashes, or a conventional fully qualified class name. */
  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]*|(\\w+\\.)+[A-Z][\\w$]*");

  /**
   * Returns whether {@code word} is a valid name for a custom fault, which excludes the {@linkplain
   * StandardFault#isReserved reserved} names.
   */
  public static boolean isName(String word) {
    return NAME.matcher(word).matches()
        && Arrays.stream(StandardFault.values())
            .noneMatch(ours -> ours.isReserved() && ours.word().equals(word));
  }

  /** Returns whether this fault is named by its implementing class. */
  public boolean isClass() {
    return word.contains(".");
  }

  @Override
  public List<Variant> variants() {
    return List.of(Target.values());
  }

  @Override
  public Set<Capability> needs(Variant variant, int nodes) {
    return variant.needsLeader() ? EnumSet.of(Capability.LEADER) : EnumSet.noneOf(Capability.class);
  }

  @Override
  public int minNodes(Variant variant) {
    return variant.minNodes();
  }
}
