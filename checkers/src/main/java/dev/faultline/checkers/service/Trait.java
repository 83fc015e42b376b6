package dev.faultline.checkers.service;

import dev.faultline.checkers.service.Subject.Scope;

/**
 * A key, arguments or a node that some requests have in common.
 *
 * @param names the arguments that it fixes, such as "amount"
 * @param text the same with their values, such as "with amount=5"
 */
record Trait(Scope scope, String names, String text) {
  static final Trait KIND = new Trait(Scope.KIND, "", "");
  static final Trait NODE = new Trait(Scope.NODE, "", "");

  Trait and(Trait other) {
    return new Trait(
        scope == Scope.ON_NODE ? scope : Scope.VALUE,
        (names + " " + other.names).strip(),
        text + " " + other.text);
  }
}
