package dev.faultline.harness.system.driver;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;
import java.util.Objects;

/**
 * The schema of one run: a schema in PostgreSQL and H2, a database in MariaDB and MySQL. Other
 * servers, and users who may not create one, work in the connection's default schema. Thread-safe.
 */
final class SqlSchema {

  /** A client that timed out may still hold a lock that {@code DROP} has to wait for. */
  private static final int TIMEOUT_SECONDS = 30;

  /** The kind of object that holds the run's tables; {@code NONE} if the default schema does. */
  private enum Kind {
    SCHEMA,
    DATABASE,
    NONE
  }

  private final String name;

  /** Whether creation has been attempted with a definite result. */
  private boolean creationAttempted;

  private Kind kind = Kind.NONE;

  SqlSchema(String name) {
    this.name = name;
  }

  /**
   * Makes this the default schema of {@code database}. The first call creates it.
   *
   * @throws SQLException if it cannot be created through this node, for example a standby
   */
  void enter(Connection database) throws SQLException {
    switch (create(database)) {
      case SCHEMA -> database.setSchema(nameInServerCase(database));
      case DATABASE -> database.setCatalog(name);
      case NONE -> {}
    }
  }

  /**
   * Creates the schema on first use, and returns its kind; {@code NONE} if that is unsupported or
   * forbidden.
   */
  private synchronized Kind create(Connection database) throws SQLException {
    if (!creationAttempted) {
      Kind supportedKind = kindSupportedBy(database);
      try {
        if (supportedKind != Kind.NONE) {
          execute(database, "CREATE " + supportedKind + " IF NOT EXISTS " + name);
        }
        kind = supportedKind;
      } catch (SQLException e) {
        // Class 42 includes missing privileges, 0A is "not supported", 90040 is H2's "not admin".
        if (!Objects.requireNonNullElse(e.getSQLState(), "").matches("42...|0A...|90040")) {
          throw e;
        }
      }
      creationAttempted = true;
    }
    return kind;
  }

  /** Drops the schema with everything in it. Returns false if it does not exist. */
  boolean drop(Connection database) throws SQLException {
    Kind supportedKind = kindSupportedBy(database);
    if (supportedKind == Kind.NONE || !exists(database, supportedKind)) {
      return false;
    }
    execute(
        database,
        "DROP " + supportedKind + " " + name + (supportedKind == Kind.SCHEMA ? " CASCADE" : ""));
    return true;
  }

  private boolean exists(Connection database, Kind supportedKind) throws SQLException {
    try (ResultSet all =
        supportedKind == Kind.SCHEMA
            ? database.getMetaData().getSchemas()
            : database.getMetaData().getCatalogs()) {
      while (all.next()) {
        if (name.equalsIgnoreCase(all.getString(1))) {
          return true;
        }
      }
      return false;
    }
  }

  private String nameInServerCase(Connection database) throws SQLException {
    return database.getMetaData().storesUpperCaseIdentifiers()
        ? name.toUpperCase(Locale.ROOT)
        : name;
  }

  private static Kind kindSupportedBy(Connection database) throws SQLException {
    return switch (database.getMetaData().getDatabaseProductName()) {
      case "PostgreSQL", "H2" -> Kind.SCHEMA;
      case "MariaDB", "MySQL" -> Kind.DATABASE;
      default -> Kind.NONE;
    };
  }

  static void execute(Connection database, String sql) throws SQLException {
    try (Statement statement = database.createStatement()) {
      statement.setQueryTimeout(TIMEOUT_SECONDS);
      statement.execute(sql);
    }
  }
}
