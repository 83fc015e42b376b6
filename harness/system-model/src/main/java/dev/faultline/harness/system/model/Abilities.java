package dev.faultline.harness.system.model;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The abilities of a system or of a role, in order of precedence. */
public record Abilities(List<Ability> all) {

  public Abilities {
    all = List.copyOf(all);
  }

  public static Abilities of(Ability... abilities) {
    return new Abilities(List.of(abilities));
  }

  /** Returns the first ability of the given type, if there is one. */
  public <T extends Ability> Optional<T> find(Class<T> type) {
    return all.stream().filter(type::isInstance).map(type::cast).findFirst();
  }

  /** Returns a copy in which {@code ability} takes precedence over any other of its type. */
  public Abilities with(Ability ability) {
    return new Abilities(Stream.concat(Stream.of(ability), all.stream()).toList());
  }

  /** Like {@link #with(Ability)}, but does nothing if {@code ability} is empty. */
  public Abilities with(Optional<? extends Ability> ability) {
    return ability.isPresent() ? with(ability.get()) : this;
  }

  /** Returns a copy without the abilities of the given type. */
  public Abilities without(Class<? extends Ability> type) {
    return new Abilities(all.stream().filter(each -> !type.isInstance(each)).toList());
  }
}
