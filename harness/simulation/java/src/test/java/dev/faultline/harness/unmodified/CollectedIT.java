package dev.faultline.harness.unmodified;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What a program has let go of does nothing when the JVM collects it, which it does at any time.
 */
class CollectedIT {

  @TempDir Path directory;

  /** Lets go of an executor, a client and a connection, and looks what has become of them. */
  static final class Forgetter {

    private static final int MANY = 4_000;

    private static Thread worker() throws InterruptedException, ExecutionException {
      AtomicReference<Thread> worker = new AtomicReference<>();
      Executors.newSingleThreadExecutor(
              task -> {
                Thread made = new Thread(task);
                made.setDaemon(true);
                worker.set(made);
                return made;
              })
          .submit(() -> {})
          .get();
      return worker.get();
    }

    private static Object within(Object object, String field) throws ReflectiveOperationException {
      Field found = object.getClass().getDeclaredField(field);
      found.setAccessible(true);
      return found.get(object);
    }

    /** Returns the thread of a client's own, which the client itself does not tell of. */
    private static Thread selector() throws ReflectiveOperationException {
      return (Thread) within(within(HttpClient.newHttpClient(), "impl"), "selmgr");
    }

    private static void connect(ServerSocket to) throws IOException {
      new Socket(to.getInetAddress(), to.getLocalPort()).getOutputStream().write(1);
    }

    /** Has the JVM collect what is not used, many times. */
    private static long collect() throws InterruptedException {
      long sum = 0;
      for (int i = 0; i < MANY; i++) {
        sum += new byte[1 << 20].length;
        Thread.sleep(10);
      }
      return sum;
    }

    public static void main(String[] unused) throws Exception {
      Thread worker = worker();
      Thread selector = selector();
      try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        connect(listener);
        Socket peer = listener.accept();
        InputStream in = peer.getInputStream();
        System.out.println(in.read());
        System.out.println(collect() > 0);
        peer.setSoTimeout(1000);
        try {
          System.out.println(in.read());
        } catch (SocketTimeoutException e) {
          System.out.println(e.getMessage());
        }
      }
      System.out.println(worker.isAlive() + " " + selector.isAlive());
      System.exit(0);
    }
  }

  @Tag("nightly")
  @Test
  void theCollectorClosesNothing() throws Exception {
    assertThat(SimulatedProgram.run(Forgetter.class, 1, directory))
        .containsExactly("1", "true", "Read timed out", "true true", "[exit code 0]");
  }
}
