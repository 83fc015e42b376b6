package dev.faultline.harness.unmodified;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.util.Map;
import java.util.Properties;
import java.util.logging.ConsoleHandler;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the JDK keeps once for a JVM, and programs change, each process has for itself. */
@Tag("nightly")
class GlobalsIT {

  @TempDir Path directory;

  /** Refuses each connection with a number that its process has counted. */
  static final class Own implements Driver {

    private static int refused;

    @Override
    public Connection connect(String url, Properties unused) throws SQLException {
      throw new SQLException(url + " " + ++refused);
    }

    @Override
    public boolean acceptsURL(String url) {
      return true;
    }

    @Override
    public DriverPropertyInfo[] getPropertyInfo(String url, Properties unused) {
      return new DriverPropertyInfo[0];
    }

    @Override
    public int getMajorVersion() {
      return 1;
    }

    @Override
    public int getMinorVersion() {
      return 0;
    }

    @Override
    public boolean jdbcCompliant() {
      return false;
    }

    @Override
    public @Nullable Logger getParentLogger() {
      return null;
    }
  }

  /** Waits for the other processes, and looks for drivers. */
  static final class Connector {

    public static void main(String[] unused) throws Exception {
      DriverManager.registerDriver(new Own());
      DriverManager.setLoginTimeout(DriverManager.getLoginTimeout() + 1);
      ProcessIT.Thrower.sleep();
      System.out.println(
          DriverManager.drivers().filter(Own.class::isInstance).count()
              + " "
              + DriverManager.getLoginTimeout());
      try {
        DriverManager.getConnection("own:");
      } catch (SQLException e) {
        System.out.println(e.getMessage());
      }
    }
  }

  @Test
  void eachProcessHasItsOwnDrivers() throws Exception {
    assertThat(SimulatedProgram.run(Connector.class, 1, Map.of(), 3, directory))
        .containsExactly("1 1", "own: 1", "[exit code 0]");
  }

  /** Adds a handler to the root of all loggers, and has it tell more. */
  static final class Teller {

    public static void main(String[] unused) {
      Logger root = Logger.getLogger("");
      System.out.println(root.getHandlers().length + " " + root.getLevel());
      root.addHandler(new ConsoleHandler());
      root.setLevel(Level.FINE);
      ProcessIT.Thrower.sleep();
      System.out.println(root.getHandlers().length + " " + root.getLevel());
    }
  }

  @Test
  void eachProcessAndRunHasItsOwnLoggers() throws Exception {
    assertThat(SimulatedProgram.run(Teller.class, 1, Map.of(), 3, directory))
        .containsExactly("1 INFO", "2 FINE", "[exit code 0]");
  }
}
