package dev.faultline.harness.system.driver;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a database can roll back its tables. MySQL and MariaDB always claim to support
 * transactions, but engines such as MyISAM, Aria and MEMORY apply each statement at once.
 * Thread-safe.
 */
final class SqlEngines {

  private static final String TABLES_WITHOUT_TRANSACTIONS =
      """
      select 1 from information_schema.tables t join information_schema.engines e using (engine)
      where e.transactions <> 'YES' and t.table_schema = coalesce(database(), t.table_schema)
      and t.table_schema not in ('information_schema', 'mysql', 'performance_schema', 'sys')
      """;

  /** Null until the database has answered. */
  private volatile @Nullable Boolean canRollBack;

  /**
   * Returns whether all tables have transactions, or false if the database does not say.
   *
   * @param hasAllTables whether the tables have been created, so that the answer stays valid
   */
  boolean canRollBack(Connection database, boolean hasAllTables) throws SQLException {
    Boolean known = canRollBack;
    if (known != null) {
      return known;
    }
    boolean answer = database.getMetaData().supportsTransactions();
    if (List.of("MySQL", "MariaDB").contains(database.getMetaData().getDatabaseProductName())) {
      try (Statement statement = database.createStatement();
          ResultSet tables = statement.executeQuery(TABLES_WITHOUT_TRANSACTIONS)) {
        answer &= !tables.next();
      } catch (SQLException _) {
        return false;
      }
    }
    if (hasAllTables || !answer) {
      canRollBack = answer;
    }
    return answer;
  }

  /** Returns whether the database has said that it cannot roll back some table. */
  boolean lacksTransactions() {
    return Boolean.FALSE.equals(canRollBack);
  }
}
