package dev.faultline.harness.simulation.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableListMultimap;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class NameServerTest {
  private static final HexFormat HEX = HexFormat.of();
  private static final String QUERY_HEADER = "abcd01000001000000000000";

  /** The name "Db", whose case a response must keep. */
  private static final String NAME = "02446200";

  private static NameServer serverWithReplicas(int count) {
    ImmutableListMultimap.Builder<String, InetAddress> names = ImmutableListMultimap.builder();
    for (int i = 1; i <= count; i++) {
      names.put("db", Host.address(i));
    }
    return new NameServer(new NameTable(names.build(), ImmutableListMultimap.of()), all -> all);
  }

  private static String ask(int replicas, String question) {
    return HEX.formatHex(
        Objects.requireNonNull(
            serverWithReplicas(replicas).answer(HEX.parseHex(QUERY_HEADER + question))));
  }

  @Test
  void aServiceHasTheAddressesOfAllItsReplicas() {
    String record = "c00c00010001000002580004";
    assertThat(ask(2, NAME + "00010001"))
        .isEqualTo(
            "abcd81800001000200000000"
                + NAME
                + "00010001"
                + record
                + "0a000001"
                + record
                + "0a000002");
  }

  @Test
  void anAddressHasTheNameOfItsService() {
    String question = "013101300130023130" + "07696e2d61646472" + "046172706100" + "000c0001";
    assertThat(ask(1, question))
        .isEqualTo("abcd81800001000100000000" + question + "c00c000c000100000258000402646200");
  }

  @Test
  void onlyAnUnknownNameGetsNxdomain() {
    assertThat(ask(1, NAME + "001c0001")).startsWith("abcd818000010000");
    assertThat(ask(0, NAME + "00010001")).startsWith("abcd818300010000");
  }

  @Test
  void aResponseFitsInto512Bytes() {
    assertThat(ask(100, NAME + "00010001")).startsWith("abcd81800001001e").hasSize(2 * 500);
  }

  @Test
  void aTruncatedQueryIsDropped() {
    byte[] query = HEX.parseHex(QUERY_HEADER + NAME + "00010001");
    for (int length = 0; length < query.length; length++) {
      assertThat(serverWithReplicas(1).answer(Arrays.copyOf(query, length))).isNull();
    }
  }
}
