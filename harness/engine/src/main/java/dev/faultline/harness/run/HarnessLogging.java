package dev.faultline.harness.run;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Configures the harness's logging: errors only, to standard error, unless {@code FAULTLINE_LOG}
 * sets another level.
 *
 * <p>This is done in code because a configuration file on the class path would add XML parsing to
 * every start-up. The nodes, which have their own logging configuration, would also pick it up.
 */
public final class HarnessLogging {

  private static final String LEVEL_VARIABLE = "FAULTLINE_LOG";

  private HarnessLogging() {}

  /** Replaces the configuration of this JVM. */
  public static void configure() {
    if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
      return;
    }
    context.reset();
    configure(context);
  }

  /** Applies this configuration to {@code context}, which must have no appenders yet. */
  public static void configure(LoggerContext context) {
    PatternLayoutEncoder encoder = new PatternLayoutEncoder();
    encoder.setContext(context);
    encoder.setPattern("%d{HH:mm:ss.SSS} %-5level [%thread] %logger{0} - %msg%n");
    encoder.start();
    ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
    console.setContext(context);
    console.setTarget("System.err");
    console.setEncoder(encoder);
    console.start();
    ch.qos.logback.classic.Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.addAppender(console);
    String level = System.getenv(LEVEL_VARIABLE);
    root.setLevel(Level.toLevel(level, Level.ERROR));
    if (level == null) { // These log a missing engine or image verbosely, then also throw.
      context.getLogger("com.github.dockerjava").setLevel(Level.OFF);
      context.getLogger("org.testcontainers").setLevel(Level.OFF);
    }
  }
}
