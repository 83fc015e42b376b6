package dev.faultline.harness.unmodified;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A server's own loader reads its files inside a lock, and other threads read them too. The JVM
 * cannot let others go on while it asks the loader for a class.
 */
@Tag("nightly")
class OwnLoaderIT {

  @TempDir Path directory;

  /** Takes longer to read than a thread has before it loses its turn. */
  private static int read() {
    int sum = 0;
    for (int i = 0; i < 1_000_000; i++) {
      sum += i & 1;
    }
    return sum;
  }

  /** A jar as most loaders have it. */
  private static final class Jar {

    synchronized int read() {
      return OwnLoaderIT.read();
    }

    int readInBlock() {
      synchronized (this) {
        return OwnLoaderIT.read();
      }
    }

    synchronized int readSlowly() {
      ProcessIT.Thrower.sleep();
      return OwnLoaderIT.read();
    }
  }

  /** A loader that reads for each class, and has none. */
  static final class Loader extends ClassLoader {

    private final IntSupplier jar;

    Loader(IntSupplier jar) {
      super(Loader.class.getClassLoader());
      this.jar = jar;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      throw new ClassNotFoundException(name + " " + jar.getAsInt());
    }
  }

  /** Has the JVM itself ask for a class, as it does when code uses one for the first time. */
  private static void load(Loader loader, String name) {
    try {
      Class.forName(name, false, loader);
    } catch (ClassNotFoundException e) {
      System.out.println(e.getMessage());
    }
  }

  /** Reads on one thread, and loads a class on another one when the first has begun. */
  @SuppressWarnings("ThreadPriorityCheck") // The other thread is to come first.
  private static void both(String name, IntSupplier reading, Loader loader)
      throws InterruptedException {
    AtomicInteger sum = new AtomicInteger();
    Thread first = new Thread(() -> sum.set(reading.getAsInt()));
    first.start();
    Thread.yield();
    load(loader, name);
    first.join();
    System.out.println(sum);
  }

  static final class Readers {

    public static void main(String[] unused) throws InterruptedException {
      Jar jar = new Jar();
      both("Method", jar::read, new Loader(jar::read));
      both("Block", jar::readInBlock, new Loader(jar::readInBlock));
      both("Sleeper", jar::readSlowly, new Loader(jar::read));
      Map<String, Integer> known = new ConcurrentHashMap<>();
      both(
          "Map",
          () -> known.computeIfAbsent("jar", _ -> read()),
          new Loader(() -> known.computeIfAbsent("jar", _ -> 0)));
    }
  }

  @Test
  void aThreadThatLoadsAClassLetsTheOneGoOnThatReadsTheJar() throws Exception {
    assertThat(SimulatedProgram.run(Readers.class, 1, directory))
        .containsExactly(
            "Method 500000",
            "500000",
            "Block 500000",
            "500000",
            "Sleeper 500000",
            "500000",
            "Map 500000",
            "500000",
            "[exit code 0]");
  }

  /** Has two threads load a class from one loader, whose lock the JVM may take by itself. */
  static final class Loaders {

    public static void main(String[] unused) throws InterruptedException {
      Jar jar = new Jar();
      Loader loader = new Loader(jar::read);
      Thread first =
          new Thread(() -> {
            try {
              loader.loadClass("First");
            } catch (ClassNotFoundException e) {
              System.out.println(e.getMessage());
            }
          });
      first.start();
      load(loader, "Second");
      first.join();
    }
  }

  /** Has the JVM load a class from a loader whose monitor a thread without its turn has. */
  static final class Holders {

    public static void main(String[] unused) throws InterruptedException {
      Loader loader = new Loader(() -> 1);
      both(
          "Held",
          () -> {
            synchronized (loader) {
              return read();
            }
          },
          loader);
      System.out.println(loader.isRegisteredAsParallelCapable());
    }
  }

  @Test
  void theJvmWaitsForNoLoader() throws Exception {
    assertThat(SimulatedProgram.run(Holders.class, 1, directory))
        .containsExactly("Held 1", "500000", "false", "[exit code 0]");
  }

  @Test
  void noThreadLosesItsTurnWhileItLoadsAClass() throws Exception {
    assertThat(SimulatedProgram.run(Loaders.class, 1, directory))
        .containsExactlyInAnyOrder("First 500000", "Second 500000", "[exit code 0]");
  }
}
