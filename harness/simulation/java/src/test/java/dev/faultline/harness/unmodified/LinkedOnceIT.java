package dev.faultline.harness.unmodified;

import static java.lang.constant.ConstantDescs.CD_int;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the JVM links once for a class is right for each of the processes that share it. */
@Tag("nightly")
class LinkedOnceIT {

  @TempDir Path directory;

  /** Finds its enum constants and static fields by all the ways that there are. */
  static final class Program {

    private static final MethodHandles.Lookup OWN = MethodHandles.lookup();

    private static int count;
    private static volatile String text = "old";

    sealed interface Shape permits Color, Box {}

    enum Color implements Shape {
      RED,
      GREEN
    }

    record Box(int size) implements Shape {}

    private static String name(Shape shape) {
      return switch (shape) {
        case Color.RED -> "red";
        case Color.GREEN -> "green";
        case Box(int size) -> "box of " + size;
      };
    }

    private static String several(Color color, int number) {
      return switch (color) {
        case Color all when number > 1 -> "many " + all;
        case RED -> "one red";
        case GREEN -> "one green";
      };
    }

    private static void switches() {
      System.out.println(name(Color.RED) + ", " + name(Color.GREEN) + ", " + name(new Box(3)));
      System.out.println(
          several(Color.RED, 2) + ", " + several(Color.RED, 1) + ", " + several(Color.GREEN, 1));
    }

    private static void reflects() throws ReflectiveOperationException {
      Field field = Program.class.getDeclaredField("count");
      field.setInt(null, 5);
      System.out.println(count + " " + field.getInt(null) + " " + field.get(null));
      Program.class.getDeclaredField("text").set(null, "set");
      System.out.println(text);
    }

    private static void handles() throws Throwable {
      VarHandle number = OWN.findStaticVarHandle(Program.class, "count", int.class);
      int before = (int) number.getAndAdd(2);
      VarHandle word = OWN.findStaticVarHandle(Program.class, "text", String.class);
      boolean isSet = word.compareAndSet("set", "new");
      OWN.findStaticSetter(Program.class, "count", int.class).invokeExact(count + 1);
      int after = (int) OWN.findStaticGetter(Program.class, "count", int.class).invokeExact();
      System.out.println(before + " " + after + " " + count + " " + isSet + " " + text);
    }

    /** What classes use that are made at run time. */
    public static final class Open {
      public static int number = 1;
    }

    /** Returns a class whose method {@code next} adds the open number to a count, and sets both. */
    private static byte[] adder(String name) {
      ClassDesc self = ClassDesc.of(Program.class.getPackageName(), name);
      ClassDesc open = ClassDesc.ofDescriptor(Open.class.descriptorString());
      int access = ClassFile.ACC_PUBLIC | ClassFile.ACC_STATIC;
      return ClassFile.of()
          .build(
              self,
              made ->
                  made.withFlags(ClassFile.ACC_PUBLIC)
                      .withField("count", CD_int, access)
                      .withMethodBody(
                          "next",
                          MethodTypeDesc.of(CD_int),
                          access,
                          code ->
                              code.getstatic(self, "count", CD_int)
                                  .getstatic(open, "number", CD_int)
                                  .iadd()
                                  .dup()
                                  .putstatic(self, "count", CD_int)
                                  .dup()
                                  .putstatic(open, "number", CD_int)
                                  .ireturn()));
    }

    /** As libraries do that generate classes, and servers that have plugins. */
    private static void loads(Path folder) throws IOException, ReflectiveOperationException {
      Method next = OWN.defineClass(adder("Generated")).getMethod("next");
      String all = next.invoke(null) + " " + next.invoke(null);
      String name = Program.class.getPackageName() + ".Plugin";
      Path file = folder.resolve(name.replace('.', '/') + ".class");
      Files.createDirectories(file.getParent());
      Files.write(file, adder("Plugin"));
      try (var plugins =
          new URLClassLoader(new URL[] {folder.toUri().toURL()}, Program.class.getClassLoader())) {
        System.out.println(all + " " + plugins.loadClass(name).getMethod("next").invoke(null));
      }
    }

    public static void main(String[] arguments) throws Throwable {
      switches();
      reflects();
      handles();
      synchronized (Program.class) {
        System.out.println(Thread.holdsLock(Program.class));
      }
      loads(Path.of(arguments[0]));
    }
  }

  @Test
  void eachProcessFindsItsOwn() throws Exception {
    SimulatedProgram.run(Program.class, 1, Map.of(), 3, directory);

    assertThat(List.of("n1", "n2", "n3"))
        .allSatisfy(node ->
            assertThat(Files.readAllLines(directory.resolve(node).resolve("node.log")))
                .containsExactly(
                    "red, green, box of 3",
                    "many RED, one red, one green",
                    "5 5 5",
                    "set",
                    "5 8 8 true new",
                    "true",
                    "1 2 2",
                    "[exit code 0]"));
  }
}
