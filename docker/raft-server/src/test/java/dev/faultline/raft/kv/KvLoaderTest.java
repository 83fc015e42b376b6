package dev.faultline.raft.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import io.etcd.jetcd.api.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store that was read from its bytes is the one that was written, with all of its past. */
class KvLoaderTest {

  private static final int REVISIONS = 1_000;
  private static final int KEYS = 20;

  @Tag("nightly")
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void readsWhatWasWritten(long seed) throws IOException {
    var random = new SplittableRandom(seed);
    KvSnapshot store = KvSnapshot.EMPTY;
    for (int i = 0; i < REVISIONS; i++) {
      store = changed(store, random);
      if (random.nextInt(REVISIONS / 2) == 0 && store.revision() > store.compactedRevision() + 1) {
        store = store.compacted(store.revision() - random.nextLong(2));
      }
      if (random.nextInt(REVISIONS / 10) == 0) {
        KvSnapshot read = read(store.blocks(1 + random.nextInt(2_000)));
        assertSame(read, store);
        store = random.nextBoolean() ? read : store; // And goes on like the other.
      }
    }
  }

  private static KvSnapshot changed(KvSnapshot store, SplittableRandom random) {
    KvTransaction transaction = store.begin();
    for (int write = random.nextInt(3); write >= 0; write--) {
      ByteString key = ByteString.copyFromUtf8("k" + random.nextInt(KEYS));
      if (random.nextInt(4) == 0) {
        transaction.deleteRange(KeyRange.of(key));
      } else {
        transaction.put(key, ByteString.copyFromUtf8("v" + random.nextInt()), random.nextInt(2));
      }
    }
    return transaction.end();
  }

  private static KvSnapshot read(Iterator<byte[]> blocks) throws IOException {
    var loader = new KvLoader();
    while (blocks.hasNext()) {
      var in = CodedInputStream.newInstance(blocks.next());
      while (!in.isAtEnd()) {
        assertThat(loader.readRecord(in.readRawByte(), in)).isTrue();
      }
    }
    return loader.store();
  }

  private static void assertSame(KvSnapshot read, KvSnapshot store) {
    assertThat(read.revision()).isEqualTo(store.revision());
    assertThat(read.compactedRevision()).isEqualTo(store.compactedRevision());
    for (long revision = store.oldestRevision(); revision <= store.revision(); revision++) {
      assertThat(keys(read.at(revision))).isEqualTo(keys(store.at(revision)));
      assertThat(read.at(revision).sizeBytes()).isEqualTo(store.at(revision).sizeBytes());
    }
    assertThat(changes(read)).isEqualTo(changes(store));
  }

  private static List<KeyValue> keys(KvSnapshot store) {
    List<KeyValue> keys = new ArrayList<>();
    store.in(KeyRange.ALL).forEach(keys::add);
    return keys;
  }

  /** Returns all changes, with what a watch tells of the past. */
  private static List<List<Object>> changes(KvSnapshot store) {
    List<List<Object>> changes = new ArrayList<>();
    long next = store.oldestRevision();
    while (next <= store.revision()) {
      List<Change> some = store.changesFrom(next);
      for (Change change : some) {
        boolean pastIsKnown = change.revision() > store.compactedRevision();
        changes.add(Arrays.asList(change.now(), pastIsKnown ? change.before() : "?"));
      }
      next = 1 + (some.isEmpty() ? next : some.getLast().revision());
    }
    return changes;
  }
}
