package dev.faultline.harness.unmodified;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.unmodified.hidden.Holder;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.net.URI;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.nio.Buffer;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A simulated process begins and ends as a JVM does, and finds what a JVM of its own would have.
 */
@Tag("nightly")
class ProcessIT {

  @TempDir Path directory;

  /** Its main method throws an exception, while another thread goes on. */
  static final class Thrower {

    public static void main(String[] unused) {
      new Thread(
              () -> {
                sleep();
                System.out.println("goes on");
              })
          .start();
      throw new IllegalStateException("main");
    }

    static void sleep() {
      try {
        Thread.sleep(1_000);
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  @Test
  void aJvmEndsWithItsLastThreadAndExitsWithOneIfMainThrew() throws Exception {
    assertThat(SimulatedProgram.run(Thrower.class, 1, directory))
        .contains("goes on")
        .endsWith("[exit code 1]");
  }

  /** All threads but the main one throw something. */
  static final class Returner {

    public static void main(String[] unused) {
      new Thread(
              () -> {
                Thrower.sleep();
                throw new IllegalStateException("another");
              })
          .start();
    }
  }

  @Test
  void exceptionsInOtherThreadsDoNotChangeTheExitCode() throws Exception {
    assertThat(SimulatedProgram.run(Returner.class, 1, directory)).endsWith("[exit code 0]");
  }

  /** Ends as soon as a client has been answered twice, whose library has threads that end. */
  static final class Server implements Supplier<CompletionStage<Void>> {

    @Override
    public CompletionStage<Void> get() {
      CompletableFuture<Void> answer = new CompletableFuture<>();
      new Thread(() -> answer.complete(null)).start();
      return answer;
    }

    public static void main(String[] arguments) throws InterruptedException {
      Path asked = Path.of(arguments[1]);
      while (!Files.exists(asked)) {
        Thread.sleep(100);
      }
      System.out.println("served");
    }
  }

  @Test
  void clientsGoOnWhenAThreadOfTheirLibraryEnds() throws Exception {
    String asked = directory.resolve("asked").toString();

    assertThat(SimulatedProgram.run(Server.class, 1, directory, asked))
        .containsExactly("served", "[exit code 0]");
  }

  /** Raises signals, by reflection since javac warns of the class whatever it is told. */
  static final class Signaller {

    private static Object signal(String name) throws ReflectiveOperationException {
      return Class.forName("sun.misc.Signal").getConstructor(String.class).newInstance(name);
    }

    private static void raise(String name) throws ReflectiveOperationException {
      Object signal = signal(name);
      signal.getClass().getMethod("raise", signal.getClass()).invoke(null, signal);
    }

    public static void main(String[] unused) throws Exception {
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      Object own =
          java.lang.reflect.Proxy.newProxyInstance(
              handler.getClassLoader(),
              new Class<?>[] {handler},
              (proxy, method, arguments) -> {
                System.out.println("got " + arguments[0]);
                return null;
              });
      Object usr = signal("USR2");
      usr.getClass().getMethod("handle", usr.getClass(), handler).invoke(null, usr, own);
      raise("USR2");
      Thread.sleep(100);
      raise("TERM");
      System.out.println("never said");
    }
  }

  @Test
  void aSignalThatAProcessRaisesIsItsOwn() throws Exception {
    assertThat(SimulatedProgram.run(Signaller.class, 1, directory))
        .containsExactly("got SIGUSR2", "[exit code 143]");
  }

  /** Prints what it learns of its machine and where its temporary files are. */
  static final class Observer {

    private static void print(String what, Object value) {
      System.out.println(what + " " + value);
    }

    private static String refusal(AutoCloseableMaker maker) {
      try {
        maker.make().close();
        return "none";
      } catch (Exception e) {
        return String.valueOf(e.getMessage());
      }
    }

    interface AutoCloseableMaker {
      AutoCloseable make() throws IOException;
    }

    public static void main(String[] arguments) throws Exception {
      Path own = Path.of(arguments[0]).toRealPath();
      print("io", own.equals(File.createTempFile("made", null).toPath().toRealPath().getParent()));
      print("nio", own.equals(Files.createTempFile(null, null).toRealPath().getParent()));
      print("folder", own.equals(Files.createTempDirectory(null).toRealPath().getParent()));
      print("watch", refusal(() -> FileSystems.getDefault().newWatchService()));
      print("asynchronous", refusal(() -> AsynchronousFileChannel.open(own.resolve("file"))));
      OperatingSystemMXBean machine = ManagementFactory.getOperatingSystemMXBean();
      var beans = ManagementFactory.getPlatformMBeanServer();
      for (String figure :
          List.of("FreeMemorySize", "SystemLoadAverage", "CpuLoad", "OpenFileDescriptorCount")) {
        print(figure, beans.getAttribute(machine.getObjectName(), figure));
      }
      print("load", machine.getSystemLoadAverage());
      print(
          "collections",
          ManagementFactory.getGarbageCollectorMXBeans().getFirst().getCollectionCount());
      print("threads", ManagementFactory.getThreadMXBean().getThreadCount());
      print("classes", ManagementFactory.getClassLoadingMXBean().getLoadedClassCount());
      print("room", own.toFile().getUsableSpace() == Files.getFileStore(own).getUsableSpace());
    }
  }

  @Test
  void aProgramHasItsOwnTemporaryFilesAndTheSameMachineInEachRun() throws Exception {
    assertThat(SimulatedProgram.run(Observer.class, 1, directory))
        .filteredOn(line -> !line.startsWith("[simulation:"))
        .containsExactly(
            "io true",
            "nio true",
            "folder true",
            "watch a simulated process has not a WatchService",
            "asynchronous a simulated process has not an AsynchronousFileChannel",
            "FreeMemorySize " + 3 * (1L << 28),
            "SystemLoadAverage 0.0",
            "CpuLoad 0.0",
            "OpenFileDescriptorCount 64",
            "load 0.0",
            "collections 0",
            "threads 1",
            "classes 0",
            "room true",
            "[exit code 0]");
  }

  /**
   * Has half of the JVM's memory in the heap and half beside it, all of which a selector leads to,
   * as in most servers. Its power fails ten times.
   */
  static final class Mortal {

    private static final int LIVES = 10;

    public static void main(String[] arguments) throws IOException {
      Path lives = Path.of(arguments[0], "lives");
      try (FileOutputStream life = new FileOutputStream(lives.toFile(), true);
          Selector selector = Selector.open();
          ServerSocketChannel server = ServerSocketChannel.open()) {
        life.write(1);
        server.bind(null).configureBlocking(false);
        server.register(
            selector,
            SelectionKey.OP_ACCEPT,
            List.of(
                new byte[SimulatedProgram.MEMORY_BYTES / 2],
                ByteBuffer.allocateDirect(SimulatedProgram.MEMORY_BYTES / 2)));
        if (Files.size(lives) < LIVES) {
          Thread.ofPlatform().start(() -> sync(life));
          selector.select(3_600_000);
        }
      }
    }

    private static void sync(FileOutputStream file) {
      try {
        file.getFD().sync();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Test
  void resourcesOfAKilledProcessAreAvailableAfterARestart() throws Exception {
    assertThat(
            SimulatedProgram.run(
                Mortal.class, 1, Map.of(SimulatorFault.POWER_LOSS, 1.0), 1, directory))
        .containsExactly("[exit code 0]");
  }

  /** Sets what a JVM has once, and looks where most programs may not. */
  static final class Setter {

    private static URLConnection connection(URL url) {
      return new URLConnection(url) {
        @Override
        public void connect() {}

        @Override
        public String getContentType() {
          return "own";
        }
      };
    }

    private static final class OwnHandler extends URLStreamHandler {
      @Override
      protected URLConnection openConnection(URL url) {
        return connection(url);
      }
    }

    public static void main(String[] unused) throws Exception {
      URL.setURLStreamHandlerFactory(protocol -> protocol.equals("own") ? new OwnHandler() : null);
      System.out.println(URI.create("own://x").toURL().openConnection().getContentType());
      ClassLoader loader = ClassLoader.getSystemClassLoader();
      System.out.println(loader.equals(Setter.class.getClassLoader()));
      Buffer.class.getDeclaredField("address").setAccessible(true);
      Object hidden = Holder.VALUE;
      System.out.println(hidden);
      Thread.setDefaultUncaughtExceptionHandler((_, e) -> System.out.println(e.getMessage()));
      throw new IllegalStateException("handled");
    }
  }

  @Test
  void eachProcessSetsWhatAJvmHasOnce() throws Exception {
    assertThat(SimulatedProgram.run(Setter.class, 1, Map.of(), 2, directory))
        .containsExactly("own", "true", "of a hidden type", "handled", "[exit code 1]");
  }
}
