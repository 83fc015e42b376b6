package dev.faultline.checkers.edn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.SyntaxException;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EdnReaderTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          nil                               | null
          true                              | true
          -12                               | -12
          3N                                | 3
          18446744073709551614N             | 18446744073709551614
          0.1000000000000000000001M         | 0.1000000000000000000001
          1.5                               | 1.5
          1.0                               | 1
          -6/4                              | "-3/2"
          6/3                               | 2
          #"a\\"b|c\\d"                      | "a\\\\"b|c\\\\d"
          [#'ns/x 1]                        | ["ns/x",1]
          ^{:line 3} [1 ^:a b]              | [1,"b"]
          #inst "2018-01-01"                | "2018-01-01T00:00:00Z"
          {:n1 1, "n1" 2, n1 3}             | {"n1":1,"\\"n1\\"":2,"'n1":3}
          :timed-out                        | "timed-out"
          :jepsen.os/debian                 | "jepsen.os/debian"
          sym                               | "sym"
          \\a                                | "a"
          "a\\n\\"\\u00e9"                   | "a\\n\\"é"
          [1, 2 [nil]]                      | [1,2,[null]]
          (1 2)                             | [1,2]
          #{1}                              | [1]
          {:f :read, "k" 1, 3 4}            | {"f":"read","k":1,"3":4}
          {nil 1, [3 "x"] 4, 1.5 6}         | {"null":1,"[3,\\"x\\"]":4,"1.5":6}
          #jepsen.history.Op{:index 0}      | {"index":0}
          #object[java.lang.Object 0x3b2c]  | ["java.lang.Object",15148]
          ; a comment                       |
          [1 #_2 3 #_ #x [4]]               | [1,3]
          #_#_1 2 3                         | 3
          {:a #_1 2 #_:b}                   | {"a":2}
          #_{:f :write}                     |
          [##NaN ##Inf ##-Inf 1]            | ["##NaN","##Inf","##-Inf",1]
          """)
  void readsWhatHistoriesHold(String edn, @Nullable String json) throws IOException {
    Json value = new EdnReader(new StringReader(edn)).next();
    assertThat(value == null ? null : JsonWriter.toString(value)).isEqualTo(json);
  }

  @Test
  void showsAnEditorTheMarksOfElements() throws IOException {
    List<String> marks = new ArrayList<>();
    BiConsumer<List<Json>, CharSequence> editor =
        (values, found) -> {
          marks.add(found.toString());
          if (values.size() == 1) {
            values.set(0, Json.NULL);
          }
        };
    String edn = "[:a \"b\" c #_d \\e #t f #{8 [7]}] ()";
    EdnReader reader = new EdnReader(new StringReader(edn), editor);
    assertThat(reader.next())
        .isEqualTo(JsonReader.parse("[\"a\",\"b\",\"c\",\"e\",\"f\",[8,[null]]]"));
    assertThat(reader.next()).isEqualTo(Json.array());
    assertThat(marks).containsExactly("7", ":\"c\\##", "");
  }

  @Test
  void goesIntoTheOutermostSequence() throws IOException {
    EdnReader reader = new EdnReader(new StringReader("; one\n( {:a 1}\n  2 )"));
    assertThat(reader.enterSequence()).isTrue();
    assertThat(reader.next()).isEqualTo(JsonReader.parse("{\"a\":1}"));
    assertThat(reader.next()).isEqualTo(Json.of(2));
    assertThat(reader.valueLine()).isEqualTo(3);
    assertThat(reader.valueColumn()).isEqualTo(3);
    assertThat(reader.next()).isNull();
    assertThat(reader.next()).isNull();
    assertThat(new EdnReader(new StringReader("{:a 1}")).enterSequence()).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"[1] #_0 [2]|1:9", "[1]]|1:4", "(1) 2|1:5", "(1)(2)|1:4"})
  void nothingFollowsTheOutermostSequence(String edn, String place) throws IOException {
    EdnReader reader = new EdnReader(new StringReader(edn));
    assertThat(reader.enterSequence()).isTrue();
    assertThat(reader.next()).isEqualTo(Json.of(1));
    assertThatThrownBy(reader::next)
        .isInstanceOf(SyntaxException.class)
        .hasMessage(
            "line %s: unexpected text after the list; expected the end of the file",
            place.replace(":", ", column "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          [1 2        | 1:5: the file ends within a list; expected a closing ]
          {:a         | 1:4: the file ends where a value should be; expected a value
          {:a}        | 1:4: a map's last key has no value; expected as many values as keys
          "abc        | 1:5: the file ends within a string; expected a closing "
          ]           | 1:1: unmatched ']'; expected a value
          #_          | 1:3: the file ends where a value should be; expected a value
          ##Nan       | 1:6: '##Nan' is not a number; expected ##NaN, ##Inf or ##-Inf
          12x         | 1:4: '12x' is not a number; expected an integer or a decimal number
          \\           | 1:2: the file ends within a character; expected a character after the \\
          "a\\         | 1:4: the file ends within a string; expected a closing "
          {:a 1, :a 2} | 1:8: the map key a appears twice; expected each key once
          1/0         | 1:4: '1/0' is not a number; expected a ratio whose denominator is not 0
          #<Atom 1    | 1:9: the file ends within an object; expected a closing >
          0xZ         | 1:4: '0xZ' is not a number; expected an integer or a decimal number
          "\\q"        | 1:4: an unknown escape in a string; expected \\n, \\t, \\r, \\", \\\\ or \\u
          """)
  void saysWhereItIsMalformed(String edn, String message) {
    assertThatThrownBy(
            () -> {
              EdnReader reader = new EdnReader(new StringReader(edn));
              var _ = reader.next();
              throw reader.literalErrors().values().iterator().next();
            })
        .isInstanceOf(SyntaxException.class)
        .hasMessage("line " + message.replaceFirst(":", ", column "));
  }

  /** A checker can do without most of what is in a history, and must not do with a wrong value. */
  @Test
  void toleratesInvalidEdnAndReportsItsPosition() throws IOException {
    EdnReader reader =
        new EdnReader(
            new StringReader(
                """
                {:a 10.0.0.1, :b [1 {:c ##Nan}], :d #<Atom@1 <x> y>, :e "\\q", :f 7, :g {1/0 1}}
                {:a 12}\
                """));
    Json first = Objects.requireNonNull(reader.next());
    assertThat(JsonWriter.toString(first))
        .isEqualTo(
            "{\"a\":\"10.0.0.1\",\"b\":[1,{\"c\":\"##Nan\"}],\"d\":\"#<Atom@1 <x>"
                + " y>\",\"e\":\"\\\\q\",\"f\":7,\"g\":{\"1/0\":1}}");
    assertThat(reader.literalErrors()).containsOnlyKeys("a", "b", "d", "e", "g");
    assertThat(reader.literalErrors().get("a"))
        .hasMessage(
            "line 1, column 13: '10.0.0.1' is not a number; expected an integer or a decimal"
                + " number");
    assertThat(reader.next()).isNotNull();
    assertThat(reader.literalErrors()).isEmpty();
    EdnReader discarding = new EdnReader(new StringReader("{:a #_1/0 2}"));
    assertThat(discarding.next()).isEqualTo(JsonReader.parse("{\"a\":2}"));
    assertThat(discarding.literalErrors()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"[", "(", "{", "#{", "#a ", "#_", "^", "{:a "})
  void garbageCannotExhaustTheStack(String opening) {
    EdnReader reader = new EdnReader(new StringReader(opening.repeat(100_000)));
    assertThatThrownBy(reader::next).hasMessageContaining("values nested more than 256 deep");
  }

  @Test
  void readsBackWhatTheWriterWrites() throws IOException {
    Random random = new Random(1);
    for (int i = 0; i < 1_000; i++) {
      Json value = value(random, 3);
      StringBuilder out = new StringBuilder();
      EdnWriter.append(out, value);
      assertThat(new EdnReader(new StringReader(out.toString())).next()).isEqualTo(value);
    }
  }

  private static Json value(Random random, int depth) {
    return switch (random.nextInt(depth == 0 ? 5 : 7)) {
      case 0 -> Json.NULL;
      case 1 -> Json.of(random.nextLong());
      case 2 -> Json.of(random.nextBoolean());
      case 3 -> Json.of("a \"b\\ " + (char) random.nextInt(0x20, 0x2000));
      case 4 ->
          random.nextBoolean()
              ? Json.decimal(Double.toString(random.nextDouble()))
              : Json.decimal("1234567890123456789" + random.nextInt(10_000));
      case 5 -> Json.array(value(random, depth - 1), value(random, depth - 1));
      default -> new Json.Obj(java.util.Map.of("k-1", value(random, depth - 1), "a b", Json.of(1)));
    };
  }
}
