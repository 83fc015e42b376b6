package dev.faultline.raft.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyTreeTest {

  private static final int STEPS = 4_000;
  private static final int KEYS = 300;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  @Tag("nightly")
  void agreesWithASortedMapUnderRandomChanges(long seed) {
    Random random = new Random(seed);
    NavigableMap<ByteString, KeyValue> model =
        new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    KeyTree tree = KeyTree.EMPTY;
    for (int step = 0; step < STEPS; step++) {
      ByteString key = randomKey(random);
      if (random.nextInt(100) < (step < STEPS / 2 ? 70 : 30)) {
        KeyValue entry = entry(key);
        tree = tree.with(entry);
        model.put(key, entry);
      } else {
        tree = tree.without(key);
        model.remove(key);
      }
      KeyRange range = KeyRange.of(randomKey(random), randomKey(random));
      assertThat(tree.size()).isEqualTo(model.size());
      assertThat(tree.get(key)).isEqualTo(model.get(key));
      assertThat(tree.count(range)).isEqualTo(inModel(model, range).size());
      assertThat(keysOf(tree, range)).isEqualTo(inModel(model, range));
      assertThat(height(tree.root())).isLessThanOrEqualTo(maxHeight(tree.size()));
    }
  }

  @Test
  void staysShallowWhenKeysComeInOrder() {
    KeyTree tree = KeyTree.EMPTY;
    for (int i = 0; i < 20_000; i++) {
      tree = tree.with(entry(ByteString.copyFromUtf8("%08d".formatted(i))));
    }
    assertThat(height(tree.root())).isLessThanOrEqualTo(maxHeight(tree.size()));
  }

  @Test
  void leavesOlderTreesAsTheyWere() {
    Random random = new Random(7);
    List<KeyTree> versions = new ArrayList<>();
    List<List<ByteString>> contents = new ArrayList<>();
    KeyTree tree = KeyTree.EMPTY;
    for (int step = 0; step < 500; step++) {
      ByteString key = randomKey(random);
      tree = random.nextBoolean() ? tree.with(entry(key)) : tree.without(key);
      versions.add(tree);
      contents.add(all(tree));
    }
    for (int i = 0; i < versions.size(); i++) {
      assertThat(all(versions.get(i))).isEqualTo(contents.get(i));
    }
  }

  /** A tree of which no side weighs more than three times the other is at most this high. */
  private static int maxHeight(int size) {
    return 1 + (int) Math.ceil(Math.log(size + 1.0) / Math.log(4.0 / 3.0));
  }

  private static KeyValue entry(ByteString key) {
    return KeyValue.newBuilder().setKey(key).build();
  }

  private static ByteString randomKey(Random random) {
    int number = random.nextInt(KEYS);
    // Some keys are prefixes of others, and some have a byte that is negative in Java.
    return number % 7 == 0
        ? ByteString.copyFrom(new byte[] {(byte) number, (byte) (number >> 1)})
        : ByteString.copyFromUtf8(Integer.toString(number));
  }

  private static List<ByteString> inModel(
      NavigableMap<ByteString, KeyValue> model, KeyRange range) {
    return model.keySet().stream().filter(range::contains).sorted(KeyRange.ORDER).toList();
  }

  private static List<ByteString> keysOf(KeyTree tree, KeyRange range) {
    List<ByteString> keys = new ArrayList<>();
    tree.in(range).forEach(entry -> keys.add(entry.getKey()));
    return keys;
  }

  private static List<ByteString> all(KeyTree tree) {
    return keysOf(tree, KeyRange.ALL);
  }

  private static int height(KeyTree.@Nullable Node node) {
    return node == null ? 0 : 1 + Math.max(height(node.left), height(node.right));
  }
}
