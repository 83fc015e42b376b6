package dev.faultline.harness.system.driver;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The database objects of one run, and the unique names that they have on the server. Lookups
 * ignore letter case and quoting.
 */
final class SqlNames {

  /** Kinds of objects. Those that have to be dropped come first, in the order of dropping. */
  enum Kind {
    VIEW,
    TABLE,
    SEQUENCE,
    INDEX,
    CONSTRAINT
  }

  /** With the schema's name in front, this stays below PostgreSQL's limit of 63 bytes. */
  private static final int MAX_UNHASHED_LENGTH = 30;

  private final String schema;
  private final Map<String, Kind> kindsByObjectName = new LinkedHashMap<>();

  /** Creates the names of the run with this key prefix, starting with its {@code tables}. */
  SqlNames(String prefix, List<String> tables) {
    this.schema = "faultline_" + Integer.toHexString(prefix.hashCode());
    for (String table : tables) {
      kindsByObjectName.put(table.replaceAll("[\"`]", "").toLowerCase(Locale.ROOT), Kind.TABLE);
    }
  }

  /** Adds the views, sequences, indexes and constraints that {@code statement} creates. */
  void addCreatedBy(List<SqlToken> statement) {
    if (statement.isEmpty() || !statement.getFirst().is("create", "alter")) {
      return;
    }
    List<SqlToken> tokens =
        statement.stream()
            .filter(token -> !token.is("if", "not", "exists", "or", "replace", "unique"))
            .toList();
    for (int i = 1; i + 1 < tokens.size(); i++) {
      SqlToken word = tokens.get(i);
      SqlToken name = tokens.get(i + 1);
      boolean creates = word.is("constraint") || (i == 1 && word.is("view", "sequence", "index"));
      if (creates && name.isName() && !name.is("on", "check", "primary", "foreign")) {
        kindsByObjectName.put(name.name(), Kind.valueOf(word.keyword().toUpperCase(Locale.ROOT)));
      }
    }
  }

  /** Returns the name of the run's schema, which also starts the name of each of its objects. */
  String schema() {
    return schema;
  }

  boolean contains(String name) {
    return kindsByObjectName.containsKey(name);
  }

  /** Returns the server-side name for {@code name}. It never needs quotes. */
  String serverName(String name) {
    boolean plain = name.length() <= MAX_UNHASHED_LENGTH && name.matches("\\w+");
    return schema + "_" + (plain ? name : "x" + Integer.toHexString(name.hashCode()));
  }

  /**
   * Returns the statements that drop all of the run's objects. An object can only depend on older
   * ones, so the newest of each kind is dropped first. Indexes and constraints go with their table.
   */
  List<String> dropStatements(List<String> prepareStatements) {
    String created = String.join(" ", prepareStatements) + " ";
    List<String> drops = new ArrayList<>();
    for (Kind kind : List.of(Kind.VIEW, Kind.TABLE, Kind.SEQUENCE)) {
      kindsByObjectName.keySet().stream()
          .filter(name -> kindsByObjectName.get(name) == kind)
          .map(this::serverName)
          .sorted((a, b) -> Integer.compare(createPosition(created, b), createPosition(created, a)))
          .forEach(name -> drops.add("DROP " + kind + " IF EXISTS " + name));
    }
    return drops;
  }

  /** Returns the position of the {@code CREATE} statement for {@code name} in {@code sql}. */
  private static int createPosition(String sql, String name) {
    return sql.split("(?i)\\bcreate[a-z\\s]+" + name + "\\b", 2)[0].length();
  }
}
