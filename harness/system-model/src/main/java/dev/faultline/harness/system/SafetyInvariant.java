package dev.faultline.harness.system;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Finding;

/**
 * A safety invariant among the nodes of a simulated cluster, which clients cannot observe directly.
 */
public interface SafetyInvariant extends Finding.Kind {

  /** Returns a short statement of the invariant, including its name in the protocol's paper. */
  String text();

  /** The subject of a fact that nodes must agree on, such as a term. */
  interface Subject {

    /** Returns this subject in structured form. */
    About about();
  }

  /** Returns an invariant that is identified only by its {@code text}. */
  static SafetyInvariant of(String text) {
    return new TextOnly(text);
  }

  /** An invariant whose text also serves as its name. */
  record TextOnly(String text) implements SafetyInvariant {
    @Override
    public String name() {
      return text;
    }

    @Override
    public String word() {
      return text;
    }
  }
}
