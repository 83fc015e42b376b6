package dev.faultline.junit;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.util.DefaultJoranConfigurator;
import ch.qos.logback.core.spi.ContextAwareBase;
import dev.faultline.harness.run.HarnessLogging;

/**
 * The default logging configuration for projects that do not configure Logback: errors only, unless
 * {@code FAULTLINE_LOG} sets another level. Logback's own default would print the libraries'
 * wire-level debug output.
 *
 * <p>Logback calls configurator services before it looks for a configuration file, so this class
 * looks for such a file first.
 */
@ConfiguratorRank(ConfiguratorRank.FALLBACK)
public final class QuietLogging extends ContextAwareBase implements Configurator {

  @Override
  public ExecutionStatus configure(LoggerContext context) {
    DefaultJoranConfigurator files = new DefaultJoranConfigurator();
    files.setContext(context);
    if (files.configure(context) == ExecutionStatus.INVOKE_NEXT_IF_ANY) { // No configuration file.
      HarnessLogging.configure(context);
    }
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }
}
