package dev.faultline.checkers.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTest {

  @Test
  void readsEveryKind() {
    assertThat(JsonReader.parse(" { \"a\" : [ 1 , -2.5e1 , true , false , null , \"x\" ] } "))
        .isEqualTo(
            new Json.Obj(
                Map.of(
                    "a",
                    Json.array(
                        Json.of(1),
                        Json.of(-25),
                        Json.of(true),
                        Json.of(false),
                        Json.NULL,
                        Json.of("x")))));
  }

  @Test
  void integersAreAListLikeAnyOther() {
    Json integers = JsonReader.parse("[1,-2,999999999999999999]");
    Json same = Json.array(Json.of(1), Json.of(-2), Json.of(999_999_999_999_999_999L));
    assertThat(integers).isEqualTo(same).hasSameHashCodeAs(same);
    assertThat(same).isEqualTo(integers);
    assertThat(JsonReader.parse("[1, -2 ,999999999999999999]")).isEqualTo(same);
    assertThat(JsonReader.parse("[1,2.5]")).isEqualTo(Json.array(Json.of(1), new Json.Real(2.5)));
    assertThat(JsonReader.parse("[1,1e1]")).isEqualTo(Json.array(Json.of(1), Json.of(10)));
    assertThat(JsonReader.parse("[[1,[2]],[[],3]]"))
        .isEqualTo(
            Json.array(
                Json.array(Json.of(1), Json.array(Json.of(2))),
                Json.array(Json.array(), Json.of(3))));
    for (String malformed : List.of("[1,]", "[1,02]", "[1,-]", "[1,2", "[1,", "[1 2]")) {
      assertThatThrownBy(() -> JsonReader.parse(malformed))
          .as(malformed)
          .isInstanceOf(SyntaxException.class);
    }
  }

  @Test
  void keepsEveryDigitOfALong() {
    for (long number :
        new long[] {0, -1, Long.MAX_VALUE, Long.MIN_VALUE, 999_999_999_999_999_999L}) {
      assertThat(JsonReader.parse(Long.toString(number))).isEqualTo(Json.of(number));
    }
    Json beyond = JsonReader.parse("9223372036854775808");
    assertThat(beyond).isNotEqualTo(JsonReader.parse("9223372036854775809"));
    assertThat(JsonWriter.toString(beyond)).isEqualTo("9223372036854775808");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "18446744073709551614",
        "18446744073709551610",
        "-18446744073709551616",
        "0.1000000000000000000001",
        "1.23456789012345678901E-400"
      })
  void keepsEveryDigitThatADoubleWouldLose(String digits) {
    Json number = JsonReader.parse(digits);
    assertThat(number).isInstanceOf(Json.Decimal.class);
    assertThat(JsonWriter.toString(number)).isEqualTo(digits);
    assertThat(JsonReader.parse(JsonWriter.toString(number))).isEqualTo(number);
  }

  @Test
  void equalNumbersAreEqualHoweverTheyAreWritten() {
    assertThat(JsonReader.parse("0.10")).isEqualTo(new Json.Real(0.1));
    for (String one : List.of("1.0", "1e0", "1.000", "10e-1", "0.1E+1")) {
      assertThat(JsonReader.parse(one)).isEqualTo(Json.of(1));
    }
    assertThat(JsonReader.parse("-0.0")).isEqualTo(Json.of(0));
    assertThat(JsonReader.parse("9223372036854775807.0")).isEqualTo(Json.of(Long.MAX_VALUE));
    assertThat(JsonReader.parse("-9223372036854775808.0")).isEqualTo(Json.of(Long.MIN_VALUE));
    assertThat(JsonReader.parse("9223372036854775808.0"))
        .isEqualTo(JsonReader.parse("9223372036854775808"))
        .isNotEqualTo(Json.of(Long.MAX_VALUE));
    assertThat(JsonReader.parse("1e18")).isEqualTo(JsonReader.parse("1000000000000000000"));
    assertThat(JsonReader.parse("1e300")).isEqualTo(new Json.Real(1e300));
    assertThat(JsonReader.parse("1844674407370955161.40e1"))
        .isEqualTo(JsonReader.parse("18446744073709551614"));
  }

  @Test
  void readsEscapesAndCharactersBeyondAscii() {
    assertThat(JsonReader.parse("\"\\\"\\\\\\/\\b\\f\\n\\r\\t\\u00e9é€\\ud83d\\ude00😀\""))
        .isEqualTo(Json.of("\"\\/\b\f\n\r\téé€😀😀"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "[1,2 | 1 | 5 | end-of-input",
        "{\"a\":1,} | 1 | 8 | '}'",
        "[1,,2] | 1 | 4 | expected a valid value",
        "[01] | 1 | 3 | Leading zeroes",
        "[-] | 1 | 3 | expected digit",
        "[1.] | 1 | 3 | Decimal point not followed by a digit",
        "1e+ | 1 | 4 | end-of-input: expected a digit",
        "[tru] | 1 | 2 | unrecognized token 'tru'",
        "{\"é\" 1} | 1 | 6 | was expecting a colon",
        "{\"a\":1,\"a\":2} | 1 | 8 | member \"a\" appears twice",
        "[\"\\x\"] | 1 | 4 | unrecognized character escape 'x'",
        "[1e999] | 1 | 2 | the number is too large",
        "1 2 | 1 | 3 | expected the end of the input",
        "NaN | 1 | 4 | non-standard token 'NaN'",
      })
  void saysWhereAndWhatIsWrong(String text, int line, int column, String problem) {
    assertThatThrownBy(() -> JsonReader.parse(text))
        .isInstanceOfSatisfying(
            SyntaxException.class,
            e -> {
              assertThat(e.problem()).contains(problem).doesNotContain("`");
              assertThat(e.line()).isEqualTo(line);
              assertThat(e.column()).isEqualTo(column);
            });
  }

  @Test
  void countsLines() {
    assertThatThrownBy(() -> JsonReader.parse("[1,\n x]"))
        .hasMessage("line 2, column 2: unrecognized token 'x'");
  }

  @Test
  void refusesRawControlCharactersAndBrokenUtf8() {
    assertThatThrownBy(() -> JsonReader.parse("\"a\nb\"")).hasMessageContaining("code 10");
    byte[] broken = {'"', (byte) 0xc3, '"'};
    assertThatThrownBy(() -> JsonReader.parse(broken, 0, broken.length))
        .hasMessageContaining("invalid UTF-8");
  }

  @Test
  void garbageCannotExhaustTheStack() {
    assertThatThrownBy(() -> JsonReader.parse("[".repeat(1_000_000)))
        .hasMessageContaining("exceeds the maximum allowed (256)");
    assertThat(JsonReader.parse("[".repeat(256) + "]".repeat(256))).isInstanceOf(Json.Array.class);
  }

  @Test
  void readsBackWhatItWrote() {
    Random random = new Random(1);
    for (int i = 0; i < 5_000; i++) {
      Json json = randomJson(random, 4);
      assertThat(JsonReader.parse(JsonWriter.toString(json))).isEqualTo(json);
    }
  }

  @Test
  void anyPrefixOrMutationIsReadOrRefusedButNeverBreaksTheReader() {
    Random random = new Random(2);
    for (int i = 0; i < 5_000; i++) {
      byte[] bytes = JsonWriter.toString(randomJson(random, 3)).getBytes(UTF_8);
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
      try {
        Json read = JsonReader.parse(bytes, 0, random.nextInt(bytes.length + 1));
        assertThat(JsonReader.parse(JsonWriter.toString(read))).isEqualTo(read);
      } catch (SyntaxException refused) {
        assertThat(refused.column()).isPositive();
      }
    }
  }

  private static Json randomJson(Random random, int depth) {
    return switch (random.nextInt(depth == 0 ? 5 : 7)) {
      case 0 -> Json.NULL;
      case 1 -> Json.of(random.nextBoolean());
      case 2 -> Json.of(random.nextLong() >> random.nextInt(64));
      case 3 ->
          Json.decimal(
              Double.toString(random.nextGaussian() * Math.pow(10, random.nextInt(40) - 20)));
      case 4 -> Json.of(randomText(random));
      case 5 -> {
        List<Json> values = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
          values.add(randomJson(random, depth - 1));
        }
        yield new Json.Array(values);
      }
      default -> {
        Map<String, Json> members = new LinkedHashMap<>();
        for (int i = random.nextInt(4); i > 0; i--) {
          members.put(
              new String(randomText(random).getBytes(UTF_8), UTF_8), // Without lone surrogates.
              randomJson(random, depth - 1));
        }
        yield new Json.Obj(members);
      }
    };
  }

  private static String randomText(Random random) {
    StringBuilder text = new StringBuilder();
    for (int i = random.nextInt(6); i > 0; i--) {
      text.appendCodePoint(
          switch (random.nextInt(4)) {
            case 0 -> random.nextInt(0x20);
            case 1 -> 0x1f600 + random.nextInt(50);
            case 2 -> 0xd800 + random.nextInt(0x800);
            default -> 0x20 + random.nextInt(0x100);
          });
    }
    return text.toString();
  }
}
