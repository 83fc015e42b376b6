package dev.faultline.harness.system.driver;

import com.google.common.collect.ImmutableSet;
import com.google.errorprone.annotations.FormatMethod;
import dev.faultline.harness.system.driver.SqlToken.Kind;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Checks that an SQL statement uses only the objects of one run, and renames them.
 *
 * <p>This is an allow-list over tokens, not a parser, and it rejects what it cannot classify:
 *
 * <ol>
 *   <li>The statement must be a single one, of a known kind.
 *   <li>Wherever the grammar expects a table, index or sequence, there must be an unqualified name
 *       of the run. That name is replaced by the run's unique one.
 *   <li>Only known built-in functions may be called, because a function can do anything.
 * </ol>
 *
 * <p>All methods throw {@link IllegalArgumentException} with the reason for a rejection.
 */
final class SqlCheck {

  private static final Pattern DML =
      Pattern.compile("(\\( )*(select|with|values|insert|update|delete|merge|replace|upsert) .*");

  private static final Pattern DDL =
      Pattern.compile(
          "(create (unlogged )?table|create (unique )?index|create sequence|alter table \\S* add"
              + "|drop (table|index|sequence|view)|truncate|lock table(?=.* mode )) .*");

  private static final Pattern VIEW = Pattern.compile("create (or replace )?view .*");

  private static final Pattern SET_TRANSACTION =
      Pattern.compile(
          "set transaction( (isolation|level|serializable|repeatable|read|committed|uncommitted"
              + "|write|only|not|deferrable|,))+ ");

  /** The state of the statement, or of one pair of parentheses or brackets in it. */
  private static final class Frame {
    /** Whether the next name is a table, an index or a sequence. */
    boolean expectsObject;

    /** Whether a comma introduces another table. */
    boolean inTableList;

    boolean hasJoin;

    /** Whether {@code FROM} separates a function's arguments here. */
    boolean fromIsArgument;
  }

  private final List<SqlToken> tokens;
  private final SqlNames names;
  private final boolean isDdl;
  private final Deque<Frame> frames = new ArrayDeque<>(List.of(new Frame()));

  /** Common table expressions. They are renamed too, so that none can stand for a real table. */
  private final Set<String> cteNames = new HashSet<>();

  /** The positions of tokens that are known to name an object. */
  private final Set<Integer> objectPositions = new HashSet<>();

  private SqlCheck(List<SqlToken> tokens, SqlNames names, boolean isDdl) {
    this.tokens = tokens;
    this.names = names;
    this.isDdl = isDdl;
  }

  /** Returns {@code sql} without comments, and with the server-side names of the run's objects. */
  static String confine(String sql, SqlNames names) {
    List<SqlToken> tokens = tokenizeSingleStatement(sql);
    String outline = tokens.stream().map(t -> t.keyword() + " ").collect(Collectors.joining());
    boolean isDdl = DDL.matcher(outline).matches();
    SqlCheck check = new SqlCheck(tokens, names, isDdl);
    if (!SET_TRANSACTION.matcher(outline).matches()) {
      require(
          isDdl || DML.matcher(outline).matches() || VIEW.matcher(outline).matches(),
          "this kind of statement may affect more than the run's tables");
      check.validateAndLocateObjects();
    }
    return check.renderWithServerNames();
  }

  /** Checks that {@code sql} changes nothing. It may read any table. */
  static void requireReadOnly(String sql) {
    List<SqlToken> tokens = tokenizeSingleStatement(sql);
    require(
        !tokens.isEmpty() && tokens.getFirst().is("select", "show"),
        "it must be a SELECT or SHOW statement");
    for (int i = 1; i < tokens.size(); i++) {
      SqlToken token = tokens.get(i);
      require(
          !token.is("into", "insert", "update", "delete", "merge", "nextval", "next")
              && !SqlVocabulary.FORBIDDEN.contains(token.keyword()),
          "%s may change data",
          token.text());
      if (token.is("(") && tokens.get(i - 1).isName()) {
        requireBuiltIn(tokens.get(i - 1), i > 1 && tokens.get(i - 2).is("."));
      }
    }
  }

  private static List<SqlToken> tokenizeSingleStatement(String sql) {
    List<SqlToken> tokens = SqlToken.split(sql);
    require(
        tokens.stream().noneMatch(token -> token.is(";")),
        "it contains several statements; write them as a list");
    return tokens;
  }

  private void validateAndLocateObjects() {
    for (int i = 0; i < tokens.size(); i++) {
      if (definesCte(i)) {
        cteNames.add(tokenAt(i).name());
        objectPositions.add(i);
      }
    }
    for (int i = 0; i < tokens.size(); i++) {
      SqlToken token = tokenAt(i);
      Frame frame = frames.element();
      require(
          i == 0 || !SqlVocabulary.FORBIDDEN.contains(token.keyword()),
          "%s is not allowed inside a statement; quote it if it is a column",
          token.text());
      if (token.is("(", "[")) {
        visitOpeningBracket(i, frame);
      } else if (token.is(")", "]")) {
        require(frames.size() > 1, "its parentheses are unbalanced");
        frames.pop();
      } else if (frame.expectsObject && !token.is("select", "with", "values")) {
        visitObjectName(i, frame);
      } else if (token.is(".")) {
        checkQualifiedColumn(i);
      } else if (!tokenAt(i - 1).is(".")) {
        frame.expectsObject = false;
        visitKeyword(i, frame);
      }
    }
    if (tokenAt(0).is("create") && (tokenAt(1).is("table") || tokenAt(2).is("table"))) {
      checkTableOptions();
    }
  }

  /** Matches {@code name [(columns)] AS [[NOT] MATERIALIZED] (} in a {@code WITH} clause. */
  private boolean definesCte(int tokenIndex) {
    if (isDdl
        || !tokenAt(tokenIndex).isName()
        || !tokenAt(tokenIndex - 1).is("with", "recursive", ",")) {
      return false;
    }
    int next =
        tokenAt(tokenIndex + 1).is("(")
            ? closingParenthesisIndex(tokenIndex + 1) + 1
            : tokenIndex + 1;
    return tokenAt(next).is("as") && tokenAt(next + 1).is("(", "not", "materialized");
  }

  private void visitOpeningBracket(int tokenIndex, Frame outer) {
    SqlToken before = tokenAt(tokenIndex - 1);
    if (tokenAt(tokenIndex).is("(")
        && before.isName()
        && !objectPositions.contains(tokenIndex - 1)) {
      if (SqlVocabulary.SEQUENCE_FUNCTIONS.contains(before.keyword())
          && !tokenAt(tokenIndex - 2).is(".")) {
        require(
            tokenAt(tokenIndex + 2).is(")", ",") && names.contains(tokenAt(tokenIndex + 1).name()),
            "the argument of %s must be a sequence that 'prepare' creates",
            before.text());
        objectPositions.add(tokenIndex + 1);
      } else if (!namesColumnList(tokenIndex - 1, outer)) {
        requireBuiltIn(before, tokenAt(tokenIndex - 2).is("."));
      }
    }
    Frame inner = new Frame();
    inner.expectsObject = outer.expectsObject;
    inner.inTableList = outer.expectsObject;
    inner.fromIsArgument = SqlVocabulary.FUNCTIONS_WITH_FROM.contains(before.keyword());
    outer.expectsObject = false;
    frames.push(inner);
  }

  /**
   * Matches an alias as in {@code (...) [AS] t(a, b)} or {@code INTO kv AS t (a, b)}, and MySQL's
   * {@code KEY name (a, b)}.
   */
  private boolean namesColumnList(int tokenIndex, Frame frame) {
    if (isDdl) {
      return tokenAt(tokenIndex - 1).is("key", "index", "unique");
    }
    int source = tokenAt(tokenIndex - 1).is("as") ? tokenIndex - 2 : tokenIndex - 1;
    return (frame.inTableList && tokenAt(source).is(")", "ordinality"))
        || (tokenAt(tokenIndex - 1).is("as")
            && objectPositions.contains(source)
            && tokenAt(source - 1).is("into"));
  }

  private static void requireBuiltIn(SqlToken function, boolean isQualified) {
    require(
        !isQualified && SqlVocabulary.isCallable(function.keyword()),
        "%s() is not a built-in function that is known to be harmless",
        function.text());
  }

  /** Handles a token at a position where a table, an index or a sequence is expected. */
  private void visitObjectName(int tokenIndex, Frame frame) {
    SqlToken token = tokenAt(tokenIndex);
    if (token.is("if", "not", "exists", "only", "lateral", "table")) {
      return;
    }
    frame.expectsObject = false;
    require(
        !tokenAt(tokenIndex + 1).is("."),
        "%s.%s is a qualified name; use the name without a schema or database",
        token.text(),
        tokenAt(tokenIndex + 2).text());
    boolean isSource =
        tokenAt(tokenIndex - 1).is("from", "join", ",", "lateral", "using")
            && !tokenAt(tokenIndex - 2).is("delete");
    if (token.isName() && (names.contains(token.name()) || cteNames.contains(token.name()))) {
      objectPositions.add(tokenIndex);
    } else if (token.is("on") && tokenAt(tokenIndex - 1).is("index")) {
      frame.expectsObject = true; // An index without a name.
    } else {
      boolean isBuiltIn =
          tokenAt(tokenIndex + 1).is("(")
              ? SqlVocabulary.TABLE_FUNCTIONS.contains(token.keyword())
              : token.is("dual");
      require(
          isBuiltIn && isSource && !isDdl,
          "%s does not belong to the run; list each table under 'tables', and create it in 'prepare'",
          token.text());
    }
  }

  /** Outside table positions, the only qualified names allowed are {@code table.column}. */
  private void checkQualifiedColumn(int dotIndex) {
    SqlToken qualifier = tokenAt(dotIndex - 1);
    if (!qualifier.isName() && tokenAt(dotIndex + 1).kind() == Kind.NUMBER) {
      return; // A fraction such as .5
    }
    boolean isKnown = qualifier.is("excluded", "new", "old");
    for (int i = 0; i < tokens.size() && !isKnown; i++) {
      isKnown =
          tokenAt(i).isName()
              && tokenAt(i).name().equals(qualifier.name())
              && !tokenAt(i + 1).is(".");
    }
    require(
        isKnown
            && !isDdl
            && !tokenAt(dotIndex + 2).is(".")
            && !ImmutableSet.of("nextval", "currval").contains(tokenAt(dotIndex + 1).name()),
        "%s.%s is a qualified name; use the name without a schema or database",
        qualifier.text(),
        tokenAt(dotIndex + 1).text());
    if (names.contains(qualifier.name()) || cteNames.contains(qualifier.name())) {
      objectPositions.add(dotIndex - 1);
    }
  }

  /** Tracks where the grammar expects the name of a table, an index or a sequence. */
  private void visitKeyword(int tokenIndex, Frame frame) {
    SqlToken previous = tokenAt(tokenIndex - 1);
    SqlToken next = tokenAt(tokenIndex + 1);
    switch (tokenAt(tokenIndex).keyword()) {
      case "from" -> {
        if (!frame.fromIsArgument
            && !(previous.is("distinct") && tokenAt(tokenIndex - 2).is("is", "not"))) {
          startTableList(frame);
        }
      }
      case "join", "straight_join", "apply" -> {
        frame.hasJoin = true;
        startTableList(frame);
      }
      case "using" -> {
        if (!isDdl && !(frame.hasJoin && next.is("("))) {
          startTableList(frame);
        }
      }
      case "update" -> {
        if (previous.is("for", "key", "on") || next.is("set")) {
          frame.inTableList = false;
        } else {
          startTableList(frame);
        }
      }
      case "table", "truncate" -> {
        frame.expectsObject = true;
        frame.inTableList = !tokenAt(0).is("create", "alter");
      }
      case "index", "sequence", "view" -> {
        if (tokenAt(0).is("create", "drop") && previous.is("create", "drop", "unique", "replace")) {
          frame.expectsObject = frames.size() == 1;
          frame.inTableList = tokenAt(0).is("drop");
        }
      }
      case "into", "references" -> frame.expectsObject = true;
      case "like" -> frame.expectsObject = isDdl && next.kind() != Kind.STRING;
      case "on" -> frame.expectsObject = isDdl && !next.is("delete", "update", "conflict");
      case "for" ->
          frame.expectsObject =
              previous.is("value") && tokenAt(tokenIndex - 2).is("next", "previous");
      case "," -> {
        require(
            !tokenAt(0).is("alter") || frames.size() > 1, "use one ALTER TABLE for each change");
        frame.expectsObject = frame.inTableList;
      }
      case "delete" ->
          require(previous.is("on", "then") || next.is("from"), "write DELETE FROM table");
      case "insert", "merge", "upsert", "replace" -> {
        // Without INTO, the target table would not be recognized as one.
        int into =
            next.is("or") ? tokenIndex + 3 : next.is("ignore") ? tokenIndex + 2 : tokenIndex + 1;
        boolean isOtherUse = previous.is("then", "or") || (tokenIndex > 0 && next.is("("));
        require(
            isOtherUse || tokenAt(into).is("into"),
            "write %s INTO table",
            tokenAt(tokenIndex).text());
      }
      case "select", "with", "values" -> {
        frame.fromIsArgument = false;
        frame.inTableList &= tokenAt(tokenIndex).is("with") && !previous.is("(");
      }
      case "where", "set", "group", "order", "having", "limit", "returning" ->
          // Some of these are valid aliases, and index hints contain FOR ORDER BY.
          frame.inTableList &= previous.is("as", "for") || next.is(",");
      default -> {}
    }
  }

  private static void startTableList(Frame frame) {
    frame.expectsObject = true;
    frame.inTableList = true;
  }

  /** Some table options link a table to other tables, other servers or files. */
  private void checkTableOptions() {
    int i = 0;
    while (i < tokens.size() && !objectPositions.contains(i)) {
      i++;
    }
    require(tokenAt(i + 1).is("("), "CREATE TABLE must list its columns");
    for (i = closingParenthesisIndex(i + 1) + 1; i < tokens.size(); i++) {
      SqlToken previous = tokenAt(i - 1).is("=") ? tokenAt(i - 2) : tokenAt(i - 1);
      require(
          SqlVocabulary.TABLE_OPTIONS.contains(tokenAt(i).keyword())
              || tokenAt(i).kind() == Kind.NUMBER
              || previous.is("charset", "set", "collate"),
          "the table option %s may affect more than this table",
          tokenAt(i).text());
    }
  }

  private String renderWithServerNames() {
    StringBuilder sql = new StringBuilder();
    for (int i = 0; i < tokens.size(); i++) {
      SqlToken token = tokenAt(i);
      // A column named like a table is renamed too, in every statement alike.
      boolean belongsToRun =
          objectPositions.contains(i)
              || (token.isName()
                  && names.contains(token.name())
                  && !SqlVocabulary.isBuiltIn(token.name()));
      sql.append(token.space());
      if (!belongsToRun) {
        sql.append(token.text());
      } else if (token.kind() == Kind.STRING) {
        sql.append('\'').append(names.serverName(token.name())).append('\'');
      } else {
        // A quoted name needs no blanks around it, but its replacement does.
        String blank = token.kind() == Kind.QUOTED_NAME ? " " : "";
        sql.append(blank).append(names.serverName(token.name())).append(blank);
      }
    }
    return sql.toString();
  }

  private int closingParenthesisIndex(int openingIndex) {
    int i = openingIndex;
    for (int depth = 1; depth > 0 && i < tokens.size(); ) {
      i++;
      depth += tokenAt(i).is("(") ? 1 : tokenAt(i).is(")") ? -1 : 0;
    }
    return i;
  }

  private SqlToken tokenAt(int i) {
    return i >= 0 && i < tokens.size() ? tokens.get(i) : SqlToken.NONE;
  }

  @FormatMethod
  private static void require(boolean condition, String reason, Object... arguments) {
    if (!condition) {
      throw new IllegalArgumentException(reason.formatted(arguments));
    }
  }
}
