package dev.faultline.harness.unmodified;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Executable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reflection tells of methods in one order. The JVM has another one each time, and a program that
 * looks for a method takes more steps or fewer, and so loses its turn elsewhere.
 */
@Tag("nightly")
class ReflectionIT {

  @TempDir Path directory;

  /** Has methods of one name, and one that the compiler adds: that which returns an Object. */
  @SuppressWarnings("unused") // They are looked at only.
  static final class Service implements Supplier<String> {

    Service(String name, int port) {}

    Service(int port) {}

    Service() {}

    void zero() {}

    void put(String key, String value) {}

    void put(String key) {}

    void put(int key) {}

    void clear() {}

    @Override
    public String get() {
      return "";
    }

    void last() {}

    void add() {}

    static void main() {}

    void begin() {}
  }

  static final class Finder {

    private static String told(Executable[] all) {
      return Arrays.stream(all)
          .filter(one -> !one.getName().startsWith("faultline$")) // What the simulation has added.
          .map(one ->
              one.getName().substring(one.getName().lastIndexOf('.') + 1)
                  + Arrays.stream(one.getParameterTypes())
                      .map(Class::getSimpleName)
                      .collect(Collectors.joining(",", "(", ")"))
                  + (one.isSynthetic() ? "*" : ""))
          .collect(Collectors.joining(" "));
    }

    public static void main(String[] unused) {
      System.out.println(told(Service.class.getDeclaredMethods()));
      System.out.println(told(Service.class.getDeclaredConstructors()));
    }
  }

  /** Prints names that the JVM would make of addresses. */
  static final class Namer {

    public static void main(String[] unused) {
      Runnable one = () -> System.out.println("one");
      Runnable other = () -> System.out.println("other");
      System.out.println(one.getClass().getName() + " " + other.getClass().getName());
      System.out.println(one.getClass().getName().equals(other.getClass().getName()));
      System.out.println(one.getClass().getDeclaredMethods()[0].hashCode());
    }
  }

  @Test
  void classesOfLambdasHaveTheSameNamesInEachJvm() throws Exception {
    List<String> first =
        SimulatedProgram.run(Namer.class, 1, Files.createDirectory(directory.resolve("first")));
    List<String> again =
        SimulatedProgram.run(Namer.class, 1, Files.createDirectory(directory.resolve("again")));

    assertThat(first).hasSize(4).contains("false").isEqualTo(again);
    assertThat(first.getFirst()).matches("(.*ReflectionIT\\$Namer\\$\\$Lambda/0x[0-9a-f]{16}){2}");
  }

  @Test
  void methodsHaveOneOrder() throws Exception {
    assertThat(SimulatedProgram.run(Finder.class, 1, directory))
        .containsExactly(
            "add() begin() clear() get() get()* last() main() put(int) put(String)"
                + " put(String,String) zero()",
            "ReflectionIT$Service() ReflectionIT$Service(int) ReflectionIT$Service(String,int)",
            "[exit code 0]");
  }
}
