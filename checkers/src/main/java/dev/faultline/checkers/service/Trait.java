package dev.faultline.checkers.service;

/**
 * What some requests have in common.
 *
 * @param names the arguments that it fixes, such as "amount"
 * @param text the same with their values, such as "with amount=5"
 */
record Trait(String names, String text) {
  static final Trait NONE = new Trait("", "");

  Trait and(Trait other) {
    return new Trait(names + " " + other.names, text + " " + other.text);
  }
}
