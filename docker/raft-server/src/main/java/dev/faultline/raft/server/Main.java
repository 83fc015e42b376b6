package dev.faultline.raft.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import com.google.common.net.HostAndPort;
import dev.faultline.raft.deviation.Deviation;
import dev.faultline.raft.server.StartException.ConfigException;
import dev.faultline.raft.server.StartException.ServerExitCode;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entry point that runs one server as a process. The package documentation describes its
 * output, and {@code --help} lists its exit codes.
 */
public final class Main {

  private final InputStream in;
  private final PrintStream out;
  private final PrintStream err;
  private volatile @Nullable NodeServer server;
  private volatile int exitCode = ServerExitCode.OK;

  Main(InputStream in, PrintStream out, PrintStream err) {
    this.in = in;
    this.out = out;
    this.err = err;
  }

  public static void main(String[] args) {
    // By default Netty allocates two buffer arenas per core, and several servers share a machine.
    System.setProperty("io.netty.allocator.numDirectArenas", "1");
    System.setProperty("io.netty.allocator.numHeapArenas", "1");
    System.setProperty("io.netty.jfr.enabled", "false"); // Its events slow down start-up.
    // Leak detection records a stack trace for every 128th buffer, costing 5% of the node's time.
    System.setProperty("io.netty.leakDetection.level", "disabled");
    Main main = new Main(System.in, System.out, System.err);
    // Installed first, so that SIGTERM is handled the same way at any time.
    Runtime.getRuntime().addShutdownHook(new Thread(main::shutDown, "shutdown"));
    int exitCode = ServerExitCode.INTERNAL;
    try {
      exitCode = main.run(List.of(args));
    } finally {
      main.exitCode = exitCode; // Set only now, so that an earlier SIGTERM exits with 0.
      System.exit(exitCode);
    }
  }

  /**
   * The shutdown hook: closes the server and halts. Without the halt, the exit code after SIGTERM
   * would be 128 + 15, as if the process had been killed. A server that is still starting is not
   * waited for, since it has acknowledged nothing that a halt could lose.
   */
  private void shutDown() {
    NodeServer serving = server;
    if (serving != null) {
      serving.close();
    }
    Runtime.getRuntime().halt(exitCode);
  }

  /**
   * Runs the server. Returns an exit code if the server does not start, and otherwise blocks
   * indefinitely.
   */
  int run(List<String> args) {
    try {
      Optional<ServerConfig> config = new Arguments().parse(args, out);
      if (config.isPresent()) {
        serve(config.get());
      }
      return ServerExitCode.OK;
    } catch (ConfigException e) {
      err.println("raft-server: " + e.getMessage());
      err.println("raft-server: --help lists the options");
      return ServerExitCode.USAGE;
    } catch (StartException e) {
      err.println("raft-server: " + e.getMessage());
      return e.exitCode;
    } catch (InterruptedException e) {
      return ServerExitCode.OK;
    } catch (Throwable e) {
      // Any error, including OutOfMemoryError, must end the process even if other threads still
      // run.
      err.println("raft-server: internal error");
      e.printStackTrace(err);
      return ServerExitCode.INTERNAL;
    }
  }

  private void serve(ServerConfig config) throws StartException, InterruptedException {
    configureLog(config.logLevel());
    if (config.exitWithStdin()) {
      ParentWatcher.ignoreInterrupts();
    }
    if (config.deviation() != null) {
      warnOfInjectedBug(config.deviation());
    }
    if (config.fsyncDelay().isPositive()) {
      out.println(
          "deliberately slow: each fsync of the log takes %d ms longer (--fsync-delay)"
              .formatted(config.fsyncDelay().toMillis()));
    }
    if (config.settableClock()) {
      out.println(
          "for tests only: the clock rate of this node can be changed at /clock on its metrics"
              + " port (--settable-clock)");
    }
    NodeServer started = new NodeServer(config, this::fail);
    server = started;
    if (config.exitWithStdin()) {
      ParentWatcher.watch(in, () -> System.exit(ServerExitCode.OK));
    }
    out.println(
        "ready to serve client requests on "
            + HostAndPort.fromParts(
                config.listenClient().getHost(), started.clientAddress().getPort()));
    out.flush();
    new CountDownLatch(1).await();
  }

  private void warnOfInjectedBug(Deviation deviation) {
    String line = "*".repeat(78);
    out.println(line);
    out.println("*  THIS SERVER HAS AN INJECTED BUG: deviation " + deviation.flag());
    out.println("*  " + deviation.summary());
    out.println("*  Based on: " + deviation.reference());
    out.println("*  It exists to test a testing tool. Do not store real data in it.");
    out.println(line);
    Logger log = LoggerFactory.getLogger(Main.class);
    log.warn("deviation {} is active: {}", deviation.flag(), deviation.summary());
  }

  /**
   * Reports a fatal error and halts immediately. A node in an untrustworthy state must stop
   * responding at once, and has nothing to save.
   */
  private void fail(String message, Throwable cause) {
    err.println("raft-server: fatal: " + message);
    cause.printStackTrace(err);
    err.flush();
    Runtime.getRuntime().halt(ServerExitCode.INTERNAL);
  }

  /**
   * Configures logging: one compact line per event, on standard output.
   *
   * <p>This is not done with a file on the class path, because programs with their own logging
   * configuration also use this jar, and because parsing XML would take longer at start-up than the
   * rest of the logging setup.
   */
  private static void configureLog(Level level) {
    if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
      return;
    }
    context.reset();
    PatternLayoutEncoder encoder = new PatternLayoutEncoder();
    encoder.setContext(context);
    encoder.setPattern("%d{HH:mm:ss.SSS, UTC} %-5level %logger{0} - %msg%n");
    encoder.start();
    ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
    console.setContext(context);
    console.setEncoder(encoder);
    console.start();
    ch.qos.logback.classic.Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.addAppender(console);
    root.setLevel(level);
    // At lower levels they log every frame.
    context.getLogger("io.netty").setLevel(Level.WARN);
    context.getLogger("io.grpc").setLevel(Level.WARN);
  }
}
