package dev.faultline.harness.system;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Finding;

/**
 * A safety invariant among the nodes of a simulated cluster, which clients cannot observe directly.
 */
public interface Promise extends Finding.Kind {

  /** Returns a short statement of the invariant, including its name in the protocol's paper. */
  String text();

  /** The subject of a fact that nodes must agree on, such as a term. */
  interface Matter {

    /** Returns this subject in structured form. */
    About about();
  }

  /** Returns an invariant that is identified only by its {@code text}. */
  static Promise of(String text) {
    return new Spoken(text);
  }

  /** An invariant whose text also serves as its name. */
  record Spoken(String text) implements Promise {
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
