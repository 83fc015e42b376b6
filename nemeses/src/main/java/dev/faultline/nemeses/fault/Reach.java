package dev.faultline.nemeses.fault;

import dev.faultline.nemeses.fault.Variant.Target;
import java.util.List;
import java.util.Locale;

/** The scope of a custom fault: how many nodes it can affect at a time. */
@SuppressWarnings("ImmutableEnumChecker") // The list is constant.
public enum Reach {
  /** One node. */
  NODE("one node at a time", Target.ONE, Target.LEADER),
  /** Any number of nodes. The fault is injected on each of them. */
  NODES("any number of nodes", Target.values()),
  /** The whole cluster. The fault is injected once, through any node that accepts it. */
  CLUSTER("the whole cluster", Target.ALL);

  private final String description;
  private final List<Variant> variants;

  Reach(String description, Variant... variants) {
    this.description = description;
    this.variants = List.of(variants);
  }

  /** Returns the lowercase name that users write for this scope. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns a description of this scope that completes the phrase "a fault of". */
  public String description() {
    return description;
  }

  List<Variant> variants() {
    return variants;
  }
}
