package dev.faultline.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.edn.EdnReader;
import dev.faultline.checkers.json.JsonReader;
import java.io.IOException;
import java.io.StringReader;
import org.junit.jupiter.api.Test;

class KeyNamesTest {

  @Test
  void keysThatDifferOnlyInEdnTypeStayDistinct() throws IOException {
    EdnReader reader =
        new EdnReader(
            new StringReader(
                """
                [[:r :1 nil] [:r "1" nil] [:r 1 nil] [:r a1 nil] [:r "a1" nil] [:r \\1 nil]]
                [[:append "1" 7] [:append :1 "1"] [:append :x :1] [:r ":x" [:1 "1" :1]] [:r x nil]]
                [[:w :x 1] [:w ":x" 1] [:w x 1] [:w "x" 1]]
                """),
            new KeyNames());
    assertThat(reader.next())
        .isEqualTo(
            JsonReader.parse(
                """
                [["r","1",null],["r","\\"1\\"",null],["r",1,null],["r","a1",null],\
                ["r","\\"a1\\"",null],["r","\\\\1",null]]\
                """));
    assertThat(reader.next())
        .isEqualTo(
            JsonReader.parse(
                """
                [["append","\\"1\\"",7],["append","1","1"],["append","x","1"],\
                ["r",":x",["1","1","1"]],["r","'x",null]]\
                """));
    assertThat(reader.next())
        .isEqualTo(
            JsonReader.parse(
                """
                [["w","x",1],["w",":x",1],["w","'x",1],["w","\\"x\\"",1]]\
                """));
  }
}
