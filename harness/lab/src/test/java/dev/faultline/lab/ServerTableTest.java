package dev.faultline.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.lab.ServerBenchmark.Comparison;
import dev.faultline.lab.ServerBenchmark.Measurement;
import dev.faultline.lab.ServerBenchmark.ServerLoad;
import dev.faultline.lab.ServerBenchmark.ServerTable;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServerTableTest {

  @Test
  void showsMediansAndTheMedianOfTheRatiosWithinARound() {
    var text = new StringWriter();
    var table = new ServerTable(new PrintWriter(text));

    table.printHeader("raft", "etcd");
    table.printRow(
        "puts, 1 client, cold",
        List.of(pair(1_000, 2_000), pair(500, 400), pair(3_000, 1_000), pair(90, 100)));

    assertThat(text.toString().lines())
        .containsExactly(
            "                                                   raft                            "
                + " etcd",
            "                          per s  p50 ms  p99 ms  cpu µs    per s  p50 ms  p99 ms  cpu"
                + " µs  ratio  clients' µs",
            "puts, 1 client, cold        500    2.00    3.00       4      400    2.00    3.00      "
                + " 4   0.90            5");
  }

  @Test
  void everyLoadIsMeasuredAloneAndShared() {
    assertThat(ServerLoad.ALL)
        .extracting(ServerLoad::label)
        .containsExactly(
            "puts, 1 client", "puts, 64 clients", "gets, 1 client", "gets, 64 clients");
  }

  private static Comparison pair(double ours, double others) {
    return new Comparison(new Measurement(ours, 2, 3, 4, 5), new Measurement(others, 2, 3, 4, 5));
  }
}
