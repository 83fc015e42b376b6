package dev.faultline.harness.unmodified;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.simulation.SimulatorFault;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Processes share classes, and each finds them as if it had loaded them for itself. */
@Tag("nightly")
class SharedClassesIT {

  @TempDir Path directory;

  /** Prints what a program sees of its own classes, while another process does the same. */
  static final class Reader {

    private static int count;
    private static long sum = 1;
    private static final Map<String, Integer> SEEN = new HashMap<>();

    enum Color {
      RED,
      GREEN;

      private static final Map<String, Color> BY_NAME = new HashMap<>();

      static {
        for (Color color : values()) {
          BY_NAME.put(color.name().toLowerCase(java.util.Locale.ROOT), color);
        }
      }
    }

    interface Named {
      String NAME = String.valueOf(++count);
    }

    static class Base implements Named {
      static {
        System.out.println("Base is initialized, " + System.getProperty("later"));
      }

      Base(String unused) {}
    }

    static final class Derived extends Base {
      static final String CONSTANT = "without initialization";

      static {
        System.out.println("Derived too");
      }

      Derived(String argument) {
        super(argument);
      }
    }

    static final class Broken {
      static final int NUMBER = Integer.parseInt("no number");
    }

    private static synchronized void sleep() throws InterruptedException {
      Thread.sleep(1000);
    }

    @SuppressWarnings("ThreadPriorityCheck") // So that the other process comes in between.
    public static void main(String[] unused) throws Exception {
      for (int i = 0; i < 10; i++) {
        count++;
        sum *= 2;
        SEEN.merge("times", 1, Integer::sum);
        Thread.yield();
      }
      System.out.println(count + " " + sum + " " + SEEN);
      System.out.println(Reader.class.getDeclaredField("sum").get(null));

      System.out.println(Derived.CONSTANT);
      new Derived(System.setProperty("later", "set by an argument"));
      System.out.println(Named.NAME + " " + Derived.NAME + " " + count);

      Map<Color, String> colors = new EnumMap<>(Map.of(Color.GREEN, "green"));
      boolean isOne =
          colors.keySet().iterator().next() == Color.GREEN
              && Color.valueOf("GREEN") == Color.GREEN
              && Color.BY_NAME.get("green") == Color.GREEN
              && Color.class.getEnumConstants()[1] == Color.GREEN;
      System.out.println(isOne);

      for (int i = 0; i < 2; i++) {
        try {
          System.out.println(Broken.NUMBER);
        } catch (LinkageError e) {
          System.out.println(e.getClass().getSimpleName());
        }
      }

      long begin = System.nanoTime();
      sleep();
      synchronized (Reader.class) {
        Reader.class.wait(400);
        Reader.class.wait(300, 1);
        TimeUnit.MILLISECONDS.timedWait(Reader.class, 300);
      }
      System.out.println((System.nanoTime() - begin) / 1_000_000_000 + " s");
    }
  }

  @Test
  void aClassIsNewForEachProcess() throws Exception {
    List<String> last = SimulatedProgram.run(Reader.class, 1, Map.of(), 3, directory);

    assertThat(last)
        .containsExactly(
            "10 1024 {times=10}",
            "1024",
            "without initialization",
            "Base is initialized, null",
            "Derived too",
            "11 11 11",
            "true",
            "ExceptionInInitializerError",
            "NoClassDefFoundError",
            "2 s",
            "[exit code 0]");
    assertThat(Files.readAllLines(directory.resolve("n1/node.log"))).isEqualTo(last);
  }

  /** Counts without a lock. */
  static final class Counter {

    private static volatile int count;
    private static boolean isOver;

    @SuppressWarnings("NonAtomicVolatileUpdate") // That is the bug.
    public static void main(String[] unused) throws InterruptedException {
      Thread[] threads = new Thread[4];
      for (int i = 0; i < threads.length; i++) {
        threads[i] =
            new Thread(() -> {
              for (int j = 0; j < 50; j++) {
                count++;
              }
            });
        threads[i].start();
      }
      for (Thread thread : threads) {
        thread.join();
      }
      System.out.println(count == 200 ? "all" : "some were lost");

      new Thread(
              () -> {
                sleep();
                isOver = true;
              })
          .start();
      while (!isOver) {
        count++; // It never waits.
      }
      System.out.println("over");
    }

    private static void sleep() {
      try {
        Thread.sleep(1);
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  @Test
  void threadsRaceOnlyWithTheRaceFault() throws Exception {
    Path calm = Files.createDirectory(directory.resolve("calm"));
    Path racing = Files.createDirectory(directory.resolve("racing"));

    assertThat(SimulatedProgram.run(Counter.class, 1, calm))
        .containsExactly("all", "over", "[exit code 0]");
    assertThat(SimulatedProgram.run(Counter.class, 1, Map.of(SimulatorFault.RACE, 0.05), 1, racing))
        .containsExactly("some were lost", "over", "[exit code 0]");
  }

  /** Clients that want the same things milliseconds apart; nobody should get what is taken. */
  static final class CheckThenAct {

    private static final int CLIENTS = 4;
    private static final ConcurrentHashMap<Integer, Boolean> TAKEN = new ConcurrentHashMap<>();
    private static final AtomicInteger GIVEN = new AtomicInteger();

    public static void main(String[] unused) throws InterruptedException {
      Thread[] clients = new Thread[CLIENTS];
      for (int i = 0; i < CLIENTS; i++) {
        int own = i;
        clients[i] = new Thread(() -> take(own));
        clients[i].start();
      }
      for (Thread client : clients) {
        client.join();
      }
      System.out.println(GIVEN.get() == TAKEN.size() ? "each once" : "some twice");
    }

    @SuppressWarnings("NonAtomicOperationOnConcurrentMap") // That is the bug.
    private static void take(int client) {
      LockSupport.parkNanos(1_000_000L * client);
      for (int thing = 0; thing < 3_000; thing++) {
        LockSupport.parkNanos(1_000_000L * CLIENTS);
        if (!TAKEN.containsKey(thing)) {
          TAKEN.put(thing, true);
          GIVEN.incrementAndGet();
        }
      }
    }
  }

  @Test
  void aThreadMayStayAwayWhileOthersServeRequests() throws Exception {
    Path racing = Files.createDirectory(directory.resolve("racing"));
    Path lasting = Files.createDirectory(directory.resolve("lasting"));

    assertThat(
            SimulatedProgram.run(
                CheckThenAct.class, 1, Map.of(SimulatorFault.RACE, 0.05), 1, racing))
        .containsExactly("each once", "[exit code 0]");
    assertThat(
            SimulatedProgram.run(
                CheckThenAct.class, 1, Map.of(SimulatorFault.THREAD_STALLS, 1.0), 1, lasting))
        .containsExactly("some twice", "[exit code 0]");
  }

  /** Clients that take numbers milliseconds apart; nobody should get one that is taken. */
  static final class PlainCounter {

    private static final int CLIENTS = 4;
    private static final int EACH = 3_000;
    private static int next;

    public static void main(String[] unused) throws InterruptedException {
      Thread[] clients = new Thread[CLIENTS];
      for (int i = 0; i < CLIENTS; i++) {
        int own = i;
        clients[i] = new Thread(() -> take(own));
        clients[i].start();
      }
      for (Thread client : clients) {
        client.join();
      }
      System.out.println(next == CLIENTS * EACH ? "each once" : "some twice");
    }

    private static void take(int client) {
      LockSupport.parkNanos(1_000_000L * client);
      for (int i = 0; i < EACH; i++) {
        LockSupport.parkNanos(1_000_000L * CLIENTS);
        int taken = next;
        next = taken + 1;
      }
    }
  }

  @Test
  void aThreadMayStayAwayBetweenTwoAccessesToAPlainField() throws Exception {
    Path absent = Files.createDirectory(directory.resolve("absent"));
    Path plain = Files.createDirectory(directory.resolve("plain"));

    assertThat(
            SimulatedProgram.run(
                PlainCounter.class, 1, Map.of(SimulatorFault.THREAD_STALLS, 1.0), 1, absent))
        .containsExactly("each once", "[exit code 0]");
    assertThat(
            SimulatedProgram.run(
                PlainCounter.class, 1, Map.of(SimulatorFault.STATIC_FIELD_RACES, 1.0), 1, plain))
        .containsExactly("some twice", "[exit code 0]");
  }
}
