package dev.faultline.raft.etcd;

import static dev.faultline.raft.etcd.Requests.get;
import static dev.faultline.raft.etcd.Requests.op;
import static dev.faultline.raft.etcd.Requests.put;
import static dev.faultline.raft.etcd.Requests.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.etcd.WatchStream.WatchClient;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchProgressRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The guarantees that hold whatever etcd does; what it does is compared elsewhere. */
class WatchStreamTest {

  private static final int MEBIBYTE = 1 << 20;

  private final KvStateMachine machine =
      new KvStateMachine(NodePolicy.SOUND, AutoCompaction.NEVER, Integer.MAX_VALUE);
  private final ImmediateNode node = new ImmediateNode(machine);
  private final EtcdService service = node.service();
  private final List<WatchResponse> heard = new ArrayList<>();
  private boolean ready = true;
  private final WatchStream stream =
      service.watch(
          new WatchClient() {
            @Override
            public boolean isReady() {
              return ready;
            }

            @Override
            public void send(WatchResponse response) {
              heard.add(response);
            }
          });

  @Test
  void aSlowClientMissesNothing() {
    stream.request(watch(everything()));
    ready = false;
    for (int i = 0; i < 1_000; i++) {
      service.put(put("k" + i % 7, "" + i));
    }
    assertThat(events()).isEmpty();

    ready = true;
    stream.advance();
    assertThat(events())
        .extracting(event -> event.getKv().getValue().toStringUtf8())
        .hasSize(1_000)
        .startsWith("0", "1", "2")
        .endsWith("999");
  }

  @Test
  void aSlowClientIsNotifiedIfItsRevisionIsCompacted() {
    stream.request(watch(everything()));
    ready = false;
    service.put(put("a", "1"));
    service.put(put("a", "2"));
    service.compact(CompactionRequest.newBuilder().setRevision(3).build());

    assertThat(heard.getLast().getCanceled()).isTrue();
    assertThat(heard.getLast().getCompactRevision()).isEqualTo(3);
  }

  @Test
  void theEventsOfARevisionAreSentTogether() {
    stream.request(watch(everything()));
    service.txn(
        TxnRequest.newBuilder()
            .addSuccess(op(put("a", "1")))
            .addSuccess(op(get("a")))
            .addSuccess(op(put("b", "1")))
            .build());
    assertThat(heard).hasSize(2);
    assertThat(heard.getLast().getEventsList()).hasSize(2);
  }

  @Test
  void progressIsSentOnlyAfterAllEvents() {
    stream.request(watch(everything()));
    ready = false;
    service.put(put("a", "1"));
    stream.request(
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build());
    assertThat(heard).hasSize(1);

    ready = true;
    stream.advance();
    assertThat(heard).hasSize(3);
    assertThat(heard.get(1).getEventsCount()).isEqualTo(1);
    assertThat(heard.get(2).getHeader().getRevision()).isEqualTo(2);
    assertThat(heard.get(2).getWatchId()).isEqualTo(-1);
  }

  @Test
  void aProgressRequestIsIgnoredUnlessAllWatchesHaveStarted() {
    WatchRequest progress =
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build();
    stream.request(progress);
    stream.request(watch(everything().setStartRevision(2)));
    stream.request(progress);
    service.put(put("a", "1"));
    assertThat(heard).as("the creation and the event").hasSize(2);

    stream.request(progress);
    assertThat(heard).hasSize(3);
  }

  @Test
  void progressNotificationsAreSentPeriodicallyOnRequest() {
    stream.request(watch(everything().setProgressNotify(true)));
    stream.request(watch(everything()));
    service.put(put("a", "1"));
    passMinutes(11);
    assertThat(heard).as("there was an event meanwhile").hasSize(4);

    passMinutes(22);
    assertThat(heard).hasSize(5);
    assertThat(heard.getLast().getEventsCount()).isZero();
    assertThat(heard.getLast().getWatchId()).isZero();
    assertThat(heard.getLast().getHeader().getRevision()).isEqualTo(2);
  }

  @Test
  void aNodeWithoutALeaderReportsItAfterATimeout() {
    var told = new AtomicInteger();
    Runnable end = service.onLeaderLost(told::incrementAndGet);
    machine.dueCommands(TimeUnit.SECONDS.toNanos(10), node::status);
    node.loseLeader();
    machine.dueCommands(TimeUnit.SECONDS.toNanos(12), node::status);
    assertThat(told).hasValue(0);
    machine.dueCommands(TimeUnit.SECONDS.toNanos(14), node::status);
    assertThat(told).hasValue(1);

    end.run();
    machine.dueCommands(TimeUnit.SECONDS.toNanos(18), node::status);
    assertThat(told).hasValue(1);
  }

  @Test
  void aNegativeRevisionIsRefused() {
    service.put(put("a", "1"));
    stream.request(watch(everything().setStartRevision(-1)));
    service.put(put("a", "2"));

    WatchResponse refused = heard.getFirst();
    assertThat(heard).hasSize(1);
    assertThat(refused.getCreated()).isTrue();
    assertThat(refused.getCanceled()).isTrue();
    assertThat(refused.getCancelReason())
        .isEqualTo("etcdserver: mvcc: required revision has been compacted");
  }

  private void passMinutes(long minutes) {
    machine.dueCommands(TimeUnit.MINUTES.toNanos(minutes), node::status);
  }

  @Test
  void largeResponsesAreCutWhereTheClientAllowsIt() {
    for (int i = 0; i < 5; i++) {
      service.put(
          put("k" + i, "").toBuilder().setValue(ByteString.copyFrom(new byte[MEBIBYTE])).build());
    }
    UnknownFieldSet fragment = UnknownProtoFields.withTrueField(UnknownProtoFields.WATCH_FRAGMENT);
    stream.request(watch(everything().setStartRevision(2).setUnknownFields(fragment)));

    List<WatchResponse> told = heard.subList(1, heard.size());
    assertThat(told)
        .extracting(
            response -> UnknownProtoFields.isSet(response, UnknownProtoFields.RESPONSE_FRAGMENT))
        .containsExactly(true, true, true, true, false);
    assertThat(events()).hasSize(5);
  }

  private static WatchCreateRequest.Builder everything() {
    return WatchCreateRequest.newBuilder().setKey(utf8("\0")).setRangeEnd(utf8("\0"));
  }

  private static WatchRequest watch(WatchCreateRequest.Builder watch) {
    return WatchRequest.newBuilder().setCreateRequest(watch).build();
  }

  private List<Event> events() {
    return heard.stream().flatMap(response -> response.getEventsList().stream()).toList();
  }
}
