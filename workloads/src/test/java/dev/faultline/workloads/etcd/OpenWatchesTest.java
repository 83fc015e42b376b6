package dev.faultline.workloads.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import com.google.protobuf.ByteString;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.revisions.WatchSegment;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.revisions.PollWatches;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.etcd.jetcd.options.GetOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

class OpenWatchesTest {

  private final List<Channel> channels = new ArrayList<>();
  private final EtcdClient client = new EtcdClient(new Transport());
  private boolean shared = true;
  private boolean requestsProgress;
  private boolean includesPrevious;
  private long compactedRevision;

  /** Polls the watches {@code ids}, each of which starts at ten times its ID. */
  private Outcome poll(long... ids) {
    List<PollWatches.Watch> watches =
        LongStream.of(ids)
            .mapToObj(id -> new PollWatches.Watch(id, "w", 10 * id, includesPrevious))
            .toList();
    return client
        .invoke(new PollWatches(watches, shared, true, requestsProgress, Duration.ZERO))
        .toCompletableFuture()
        .join();
  }

  private List<WatchSegment> segments(long... ids) {
    return Members.elements(((Outcome.Ok) poll(ids)).value()).stream()
        .map(WatchSegment::of)
        .toList();
  }

  private static WatchResponse.Builder response(long serverId, long revision) {
    return WatchResponse.newBuilder()
        .setWatchId(serverId)
        .setHeader(ResponseHeader.newBuilder().setRevision(revision));
  }

  private void receive(WatchResponse.Builder response) {
    channels.getLast().listener.received(response.build());
  }

  private void receivePut(long serverId, long revision) {
    KeyValue.Builder put =
        KeyValue.newBuilder()
            .setKey(ByteString.copyFromUtf8("w0"))
            .setValue(ByteString.copyFromUtf8("5  "))
            .setModRevision(revision);
    receive(response(serverId, revision).addEvents(Event.newBuilder().setKv(put)));
  }

  @Test
  void aSegmentContinuesThePreviousOneOfItsWatch() {
    poll(1, 2);
    receive(response(70, 9).setCreated(true));
    receive(response(71, 9).setCreated(true));
    receivePut(70, 12);
    assertThat(JsonWriter.toString(((Outcome.Ok) poll(1, 2)).value()))
        .isEqualTo(
            "[{\"id\":1,\"prefix\":\"w\",\"start\":10,\"createdAt\":9,\"events\":[[12,{\"w0\":5}]]}]");
    receivePut(70, 21);
    receivePut(71, 21);
    assertThat(segments(1, 2)).extracting(WatchSegment::firstRevision).containsExactly(13L, 20L);
    assertThat(channels).hasSize(1);
  }

  @Test
  void progressAppliesOnlyToWatchesThatExistedWhenItWasRequested() {
    poll(1);
    receive(response(0, 50).setCreated(true));
    requestsProgress = true;
    poll(1, 2);
    receive(response(1, 50).setCreated(true));
    receive(response(-1, 50));
    assertThat(segments(1, 2)).extracting(WatchSegment::id).containsExactly(1L);
  }

  @Test
  void aWatchThatIsDroppedBeforeItsCreationIsCancelledAfterIt() {
    poll(1, 2);
    poll(2);
    receive(response(7, 9).setCreated(true));
    receivePut(7, 12);
    assertThat(segments(2)).isEmpty();
    assertThat(channels.getFirst().requests.getLast().getCancelRequest().getWatchId()).isEqualTo(7);
  }

  @Test
  void aCompactedWatchReportsTheRevisionAndItsOwnStreamIsClosed() {
    shared = false;
    poll(1, 2);
    receive(response(0, 90).setCreated(true));
    receive(response(0, 0).setCanceled(true).setCompactRevision(80));
    assertThat(segments(1, 2)).extracting(WatchSegment::compacted).containsExactly(80L);
    assertThat(channels).extracting(channel -> channel.isClosed).containsExactly(false, true);
  }

  @Test
  void aBrokenStreamKeepsItsEventsAndIsReopened() {
    poll(1);
    receive(response(0, 9).setCreated(true));
    receivePut(0, 12);
    channels.getLast().listener.ended(new CallFailure("UNAVAILABLE", "reset", true));
    assertThat(segments(1)).hasSize(1);
    poll(1);
    assertThat(channels).hasSize(2);
    channels.getLast().listener.ended(new CallFailure("UNAVAILABLE", "refused", false));
    assertThat(poll(1)).isInstanceOf(Outcome.Fail.class);
  }

  /** The store compacts on its own, and a bug may lose the previous value of a later revision. */
  @RepeatedTest(40)
  void aMissingPreviousValueIsRecordedOnlyIfItWasNotCompacted(RepetitionInfo repetition) {
    SplittableRandom random = new SplittableRandom(repetition.getCurrentRepetition());
    compactedRevision = random.nextLong(10, 15);
    long lostRevision = random.nextBoolean() ? random.nextLong(compactedRevision + 1, 16) : 0;
    includesPrevious = true;
    poll(1);
    receive(response(0, 9).setCreated(true));
    KeyValue.Builder pair =
        KeyValue.newBuilder()
            .setKey(ByteString.copyFromUtf8("w0"))
            .setValue(ByteString.copyFromUtf8("5"));
    List<Long> withPreviousValue = new ArrayList<>();
    for (long revision = 10; revision < 16; revision++) {
      Event.Builder event =
          Event.newBuilder().setKv(pair.setModRevision(revision).setVersion(revision));
      if (revision == 10 || (revision > compactedRevision && revision != lostRevision)) {
        event.setPrevKv(pair.setModRevision(revision - 1));
        withPreviousValue.add(revision);
      }
      receive(response(0, revision).addEvents(event));
    }

    String events = JsonWriter.toString(segments(1).getFirst().events());

    assertThat(events.contains(",{}]")).as(events).isEqualTo(lostRevision != 0);
    for (long revision : withPreviousValue) {
      assertThat(events).contains("[" + revision + ",{\"w0\":5},{\"w0\":5}]");
    }
  }

  private static final class Channel implements WatchChannel {
    final List<WatchRequest> requests = new ArrayList<>();
    final Listener listener;
    boolean isClosed;

    Channel(Listener listener) {
      this.listener = listener;
    }

    @Override
    public void send(WatchRequest request) {
      requests.add(request);
    }

    @Override
    public void setReading(boolean reading) {}

    @Override
    public void close() {
      isClosed = true;
    }
  }

  private final class Transport implements EtcdTransport {

    @Override
    public <R> CompletionStage<R> call(Function<Client, CompletableFuture<R>> request) {
      KV store =
          Reflection.newProxy(
              KV.class,
              (_, get, arguments) ->
                  ((GetOption) arguments[1]).getRevision() < compactedRevision
                      ? CompletableFuture.failedFuture(
                          new CallFailure("OUT_OF_RANGE", "compacted", true))
                      : CompletableFuture.completedFuture(null));
      return request.apply(Reflection.newProxy(Client.class, (_, getter, none) -> store));
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
      task.run();
    }

    @Override
    public WatchChannel openWatchChannel(WatchRequest first, WatchChannel.Listener listener) {
      channels.add(new Channel(listener));
      channels.getLast().send(first);
      return channels.getLast();
    }
  }
}
