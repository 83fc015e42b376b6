package dev.faultline.harness.system.driver;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A variable that gets its value from the first row that a statement returns.
 *
 * @param isRecorded whether a rule names it, so that the history needs its value
 */
record SqlCapture(String variable, String column, boolean isRecorded) {

  /** The values that one operation has captured. */
  static final class Values {
    /** The driver's own objects, so that a UUID or a timestamp keeps its type. */
    private final Map<String, Object> objects = new LinkedHashMap<>();

    private final Map<String, String> recorded = new LinkedHashMap<>();

    /**
     * Captures from the next row of {@code rows}, which is null if the statement was no query.
     *
     * @throws SQLException if there is no such row, or a value is NULL
     */
    void read(List<SqlCapture> captures, @Nullable ResultSet rows) throws SQLException {
      if (rows == null || !rows.next()) {
        throw new SQLException(
            "the statement returned no row for :" + captures.getFirst().variable);
      }
      for (SqlCapture capture : captures) {
        Object value = rows.getObject(capture.column);
        if (value == null) {
          throw new SQLException("the statement returned NULL for :" + capture.variable);
        }
        objects.put(capture.variable, value);
        if (capture.isRecorded) {
          recorded.put(capture.variable, rows.getString(capture.column));
        }
      }
    }

    Map<String, Object> objects() {
      return objects;
    }

    Map<String, String> recorded() {
      return recorded;
    }
  }
}
