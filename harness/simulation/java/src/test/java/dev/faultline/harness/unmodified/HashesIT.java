package dev.faultline.harness.unmodified;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Identity hashes differ from object to object, and are the same in each run. */
class HashesIT {

  private static final int OBJECTS = 10_000;

  @TempDir Path directory;

  /** Prints the order of hash tables, which is the same in each process and run. */
  static final class Tables {

    private record Holder(Object one, int two) {}

    /** Has a hash of its own that begins with that of Object. */
    private static final class Marked {
      private final Object within = new Object();

      @Override
      @SuppressWarnings("SuperCallToObjectMethod") // Just this is tried.
      public int hashCode() {
        return within.hashCode() + super.hashCode();
      }

      @Override
      public boolean equals(Object other) {
        return this == other;
      }
    }

    public static void main(String[] unused) {
      List<Object> all =
          Stream.generate(Object::new)
              .limit(OBJECTS)
              .collect(Collectors.toCollection(ArrayList::new));
      System.out.println(all.stream().map(Object::hashCode).distinct().count() > OBJECTS - 10);
      Object one = all.getFirst();
      Function<Object, Integer> hash = System::identityHashCode;
      var holder = new Holder(one, 1);
      var equal = new Holder(one, 1);
      System.out.println(
          one.hashCode() == System.identityHashCode(one)
              && Objects.hashCode(one) == hash.apply(one)
              && one.toString().endsWith("@" + Integer.toHexString(one.hashCode()))
              && holder.hashCode() == equal.hashCode());
      Map<Object, Integer> table = new HashMap<>();
      IdentityHashMap<Object, Integer> identities = new IdentityHashMap<>();
      List<Object> keys = new ArrayList<>(all.subList(0, 5));
      keys.addAll(List.of(Object.class, Tables.class, int[].class, TimeUnit.DAYS, TimeUnit.HOURS));
      keys.add(new Marked());
      keys.add(new Marked());
      keys.addAll(List.of(new Thread("made"), new int[0]));
      keys.add((Runnable) () -> {});
      keys.add((Runnable) keys::clear);
      for (Object key : keys) {
        table.put(key, table.size());
        identities.put(key, identities.size());
      }
      System.out.println(table.values());
      System.out.println(identities.values());
      System.out.println(new Object() + " " + new Marked().hashCode());
    }
  }

  @Tag("nightly")
  @Test
  void hashesDifferAndAreTheSameInEachProcessAndRun() throws Exception {
    List<String> first = SimulatedProgram.run(Tables.class, 1, made("first"));
    List<String> twice = SimulatedProgram.runTwice(Tables.class, 2, made("twice"));
    List<String> third = SimulatedProgram.run(Tables.class, 3, Map.of(), 3, made("third"));

    assertThat(first).startsWith("true", "true").endsWith("[exit code 0]").hasSize(6);
    assertThat(first.get(2)).isNotEqualTo("[0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15]");
    assertThat(twice).hasSize(12);
    assertThat(twice.subList(0, 6)).isEqualTo(first);
    assertThat(twice.subList(6, 12)).isEqualTo(first);
    assertThat(third).isEqualTo(first);
  }

  private Path made(String name) throws Exception {
    return Files.createDirectory(directory.resolve(name));
  }
}
