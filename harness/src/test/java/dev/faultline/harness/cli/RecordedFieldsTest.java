package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.linearizability.Call;
import dev.faultline.checkers.linearizability.Model;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Small histories whose verdict depends on a field that is easily lost. */
class RecordedFieldsTest {
  /** Two seats. A reservation must succeed exactly if one is free. */
  public record Seats() implements Model<Long> {
    @Override
    public String name() {
      return "seats";
    }

    @Override
    public Long initial() {
      return 2L;
    }

    @Override
    public boolean isReadOnly(Call call) {
      return call.f().equals("read");
    }

    @Override
    public @Nullable String problem(Call call) {
      return null;
    }

    @Override
    public @Nullable Long step(Long free, Call call) {
      if (isReadOnly(call)) {
        return Json.of(free).equals(call.result()) ? free : null;
      }
      Json booked =
          call.result() instanceof Json.Obj output ? Members.member(output, "ok") : call.result();
      return call.answer() == Call.Answer.OK && !booked.equals(Json.of(free > 0))
          ? null
          : (Long) Math.max(0, free - 1);
    }
  }

  /** The output of a file that is refused starts with the model of a proposal. */
  @ParameterizedTest
  @CsvFileSource(resources = "/recorded-fields/expected.tsv", delimiter = '\t')
  void getsItsVerdict(String verdict, String arguments) {
    String line =
        "check src/test/resources/recorded-fields/"
            + arguments
                .replace("SEATS", Seats.class.getName())
                .replace("--mapping ", "--mapping src/test/resources/recorded-fields/");

    assertThat(run(line.split(" ", -1)).out()).startsWith(verdict);
  }

  @Test
  void aJepsenHistoryStartsEmpty(@TempDir Path directory) throws IOException {
    String file =
        Files.writeString(
                directory.resolve("history.edn"),
                """
                {:process 0 :type :invoke :f :txn :value [[:append :x 2] [:r :x nil]]}
                {:process 0 :type :ok :f :txn :value [[:append :x 2] [:r :x [1 2]]]}
                """)
            .toString();

    assertThat(run("check", file).out()).startsWith("INVALID").contains("--initial-state");
    assertThat(run("check", "--initial-state", "any", file).out()).doesNotStartWith("INVALID");
  }
}
