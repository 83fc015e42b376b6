package dev.faultline.raft.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.etcd.jetcd.api.WatchCancelRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchCreateRequest.FilterType;
import io.etcd.jetcd.api.WatchRequest;
import java.util.List;
import java.util.random.RandomGenerator;

/** Draws watches of few keys, from the past, the present and the future. */
final class RandomWatches {

  private static final List<String> KEYS = List.of("", "a", "ab", "b", "c");
  private static final List<String> ENDS = List.of("", "", "\0", "b", "d");

  private final RandomGenerator random;

  RandomWatches(RandomGenerator random) {
    this.random = random;
  }

  WatchRequest next(long revision, long compacted) {
    if (random.nextInt(5) == 0) {
      return WatchRequest.newBuilder()
          .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(random.nextInt(6)))
          .build();
    }
    WatchCreateRequest.Builder watch =
        WatchCreateRequest.newBuilder()
            .setKey(text(KEYS))
            .setRangeEnd(text(ENDS))
            .setPrevKv(random.nextBoolean());
    if (random.nextBoolean()) {
      watch.setStartRevision(start(revision, compacted));
    }
    if (random.nextInt(4) == 0) {
      watch.addFilters(random.nextBoolean() ? FilterType.NOPUT : FilterType.NODELETE);
    }
    if (random.nextInt(6) == 0) {
      var id = UnknownFieldSet.Field.newBuilder().addVarint(1 + random.nextInt(8)).build();
      watch.setUnknownFields(
          UnknownFieldSet.newBuilder().addField(UnknownProtoFields.WATCH_ID, id).build());
    }
    return WatchRequest.newBuilder().setCreateRequest(watch).build();
  }

  /**
   * Some releases of etcd forget a deletion at the very revision that was compacted, although it
   * can still be watched; so that one is not asked for.
   */
  private long start(long revision, long compacted) {
    long start = Math.max(1, revision + 4 - random.nextInt(40));
    return start == compacted ? start + 1 : start;
  }

  private ByteString text(List<String> among) {
    return ByteString.copyFromUtf8(among.get(random.nextInt(among.size())));
  }
}
