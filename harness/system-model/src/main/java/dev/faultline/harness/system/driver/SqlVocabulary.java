package dev.faultline.harness.system.driver;

import com.google.common.collect.ImmutableSet;
import java.util.Set;

/** The vocabulary that {@link SqlCheck} allows or forbids on an existing cluster. */
final class SqlVocabulary {

  /** Keywords and types that may be followed by a parenthesis without being a function call. */
  private static final Set<String> SYNTAX =
      splitIntoWords(
          """
          all and any array as between by case check conflict default distinct else except exists
          filter from group having identity in include intersect join key lateral like limit
          materialized not offset on or over row select set some then union unique using value
          values when where with returning index btree hash
          cube div gin ilike insert interval rollup top xor zone
          bigint binary bit char character datetime dec decimal double enum float int integer
          mediumint nchar number numeric nvarchar smallint time timestamp timestamptz tinyint
          varbinary varchar varchar2 varying
          """);

  /** Built-in functions that change nothing outside the session, and take no SQL or table name. */
  private static final Set<String> FUNCTIONS =
      splitIntoWords(
          """
          abs array_agg array_append array_cat array_length array_position array_remove
          array_to_string ascii avg bit_and bit_or bool_and bool_or btrim cardinality cast ceil
          ceiling char_length character_length chr clock_timestamp coalesce concat concat_ws count
          current_setting current_timestamp date date_part date_trunc dense_rank every exp extract
          find_in_set first_value floor format gen_random_uuid generate_series greatest
          group_concat if ifnull iif instr isnull json_agg json_array json_array_append
          json_array_length json_arrayagg json_build_array json_build_object json_extract
          json_insert json_length json_object json_remove json_replace json_set json_unquote
          json_value jsonb_agg jsonb_array_length jsonb_build_array jsonb_build_object jsonb_insert
          jsonb_set lag last_insert_id last_value lead least left len length listagg ln locate log
          lower lpad ltrim max md5 min mod now nullif nvl octet_length overlay pg_is_in_recovery
          pg_sleep position pow power rand random random_uuid rank regexp_replace repeat replace
          reverse right round row_count row_number rpad rtrim sign sleep split_part sqrt
          string_agg string_to_array strpos substr substring substring_index sum system_range
          to_char to_json to_jsonb to_number trim trunc unnest upper uuid version
          age any_value array_lower array_prepend array_replace array_upper bit_xor charindex
          connection_id convert crc32 curdate current_database current_schema date_add date_format
          date_sub dateadd datediff decode encode from_unixtime getdate hashtext hex initcap
          json_array_elements json_array_elements_text json_array_insert json_contains
          json_object_agg json_objectagg json_typeof jsonb_array_elements jsonb_array_elements_text
          jsonb_extract_path jsonb_extract_path_text jsonb_object_agg jsonb_typeof lcase
          make_interval newid nth_value ntile percentile_cont percentile_disc pg_backend_pid
          pg_current_xact_id regexp_like regexp_match regexp_split_to_array regexp_split_to_table
          regexp_substr row_to_json sha1 sha2 sha256 starts_with statement_timestamp stddev
          string_to_table sysdate timestampadd timestampdiff to_date to_timestamp
          transaction_timestamp translate txid_current ucase unhex unix_timestamp variance
          """);

  /** Functions whose argument names a sequence. */
  static final Set<String> SEQUENCE_FUNCTIONS = splitIntoWords("nextval currval setval lastval");

  /** Functions in whose arguments {@code FROM} does not introduce a table. */
  static final Set<String> FUNCTIONS_WITH_FROM =
      splitIntoWords("extract overlay substr substring trim");

  /** Functions that may stand where a table is expected. */
  static final Set<String> TABLE_FUNCTIONS =
      splitIntoWords(
          """
          generate_series json_array_elements json_array_elements_text jsonb_array_elements
          jsonb_array_elements_text regexp_split_to_table string_to_table system_range unnest
          """);

  /**
   * Words that may not occur inside a statement. Most of them start another statement, which SQL
   * Server accepts without a semicolon.
   */
  static final Set<String> FORBIDDEN =
      splitIntoWords(
          """
          alter attach backup bulk call checkpoint commit create dbcc declare deny disable drop
          dumpfile enable exec execute grant inherit inherits kill outfile procedure reconfigure
          rename restore revert revoke rollback setuser shutdown tablespace truncate updatetext use
          writetext
          """);

  /** Words that may follow the column list of {@code CREATE TABLE}. */
  static final Set<String> TABLE_OPTIONS =
      splitIntoWords(
          """
          = , ( ) aria auto_increment character charset collate default engine fillfactor innodb
          memory myisam rocksdb rowid set strict with without
          """);

  /** Other keywords that are plausible as table names. */
  private static final Set<String> KEYWORDS =
      splitIntoWords("order table text boolean json first last end");

  private SqlVocabulary() {}

  /** Reports whether {@code word} may be followed by a parenthesis. */
  static boolean isCallable(String word) {
    return SYNTAX.contains(word) || FUNCTIONS.contains(word);
  }

  /** Reports whether {@code word} may have a meaning in SQL other than a table's name. */
  static boolean isBuiltIn(String word) {
    return isCallable(word) || KEYWORDS.contains(word);
  }

  private static Set<String> splitIntoWords(String text) {
    return ImmutableSet.copyOf(text.strip().split("\\s+"));
  }
}
