package dev.faultline.harness.system.model;

/** The ability of a role to be restarted on the version that {@code --upgrade-to} names. */
@FunctionalInterface
public interface Upgradable extends Ability {

  /** For the role to which {@code --program} and {@code --image} apply. */
  Upgradable TO_ANY_VERSION = image -> true;

  /** Returns whether {@code image} is another version of the role's container image. */
  boolean acceptsImage(String image);
}
