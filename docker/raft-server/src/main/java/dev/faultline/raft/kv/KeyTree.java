package dev.faultline.raft.kv;

import static dev.faultline.raft.kv.KeyRange.ORDER;

import com.google.common.collect.AbstractIterator;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A persistent binary search tree of key-value pairs. An update returns a new tree that shares
 * everything but the path to the changed key.
 *
 * <p>The tree is weight-balanced (Adams, "Efficient sets: a balancing act", 1993, with the
 * parameters that Hirai and Yamamoto proved correct in "Balancing weight-balanced trees", 2011):
 * neither subtree holds more than three times as many keys as the other. Each node stores the size
 * of its subtree, so a range can be counted without traversing it. Lookup, update and count take
 * O(log n) time.
 */
record KeyTree(@Nullable Node root) {

  static final KeyTree EMPTY = new KeyTree(null);

  /** The maximum ratio between the sizes of sibling subtrees. */
  private static final int MAX_WEIGHT_RATIO = 3;

  /**
   * A single rotation suffices if the size ratio of the inner to the outer grandchild is below
   * this.
   */
  private static final int SINGLE_ROTATION_RATIO = 2;

  int size() {
    return size(root);
  }

  @Nullable KeyValue get(ByteString key) {
    Node node = root;
    while (node != null) {
      int order = ORDER.compare(key, node.entry.getKey());
      if (order == 0) {
        return node.entry;
      }
      node = order < 0 ? node.left : node.right;
    }
    return null;
  }

  KeyTree with(KeyValue entry) {
    return new KeyTree(insert(root, entry));
  }

  KeyTree without(ByteString key) {
    return get(key) == null ? this : new KeyTree(delete(root, key));
  }

  int count(KeyRange range) {
    if (range.isOneKey()) {
      return get(range.from()) == null ? 0 : 1;
    }
    int below = rank(range.from());
    int upTo = range.to() == null ? size() : rank(range.to());
    return Math.max(0, upTo - below);
  }

  /** Returns the keys of a range in ascending order. */
  Iterable<KeyValue> in(KeyRange range) {
    if (!range.isOneKey()) {
      return () -> new RangeIterator(root, range);
    }
    // Fast path for the common single-key range, with a third of the comparisons.
    KeyValue only = get(range.from());
    return only == null ? List.of() : List.of(only);
  }

  /** Returns the number of keys that are less than {@code key}. */
  private int rank(ByteString key) {
    int rank = 0;
    Node node = root;
    while (node != null) {
      if (ORDER.compare(key, node.entry.getKey()) <= 0) {
        node = node.left;
      } else {
        rank += size(node.left) + 1;
        node = node.right;
      }
    }
    return rank;
  }

  private static Node insert(@Nullable Node node, KeyValue entry) {
    if (node == null) {
      return new Node(null, entry, null);
    }
    int order = ORDER.compare(entry.getKey(), node.entry.getKey());
    if (order == 0) {
      return new Node(node.left, entry, node.right);
    }
    return order < 0
        ? balanced(insert(node.left, entry), node.entry, node.right)
        : balanced(node.left, node.entry, insert(node.right, entry));
  }

  private static @Nullable Node delete(@Nullable Node node, ByteString key) {
    if (node == null) {
      return null;
    }
    int order = ORDER.compare(key, node.entry.getKey());
    if (order < 0) {
      return balanced(delete(node.left, key), node.entry, node.right);
    }
    if (order > 0) {
      return balanced(node.left, node.entry, delete(node.right, key));
    }
    return joined(node.left, node.right);
  }

  /** Merges the two subtrees of a deleted node. */
  private static @Nullable Node joined(@Nullable Node left, @Nullable Node right) {
    if (left == null) {
      return right;
    }
    if (right == null) {
      return left;
    }
    KeyValue min = min(right);
    return balanced(left, min, delete(right, min.getKey()));
  }

  private static KeyValue min(Node node) {
    return node.left == null ? node.entry : min(node.left);
  }

  /**
   * Builds a balanced node from subtrees that were balanced before one gained or lost at most one
   * key.
   */
  private static Node balanced(@Nullable Node left, KeyValue entry, @Nullable Node right) {
    int leftSize = size(left);
    int rightSize = size(right);
    if (leftSize + rightSize <= 1) {
      return new Node(left, entry, right);
    }
    if (right != null && rightSize > MAX_WEIGHT_RATIO * leftSize) {
      return rotatedLeft(left, entry, right);
    }
    if (left != null && leftSize > MAX_WEIGHT_RATIO * rightSize) {
      return rotatedRight(left, entry, right);
    }
    return new Node(left, entry, right);
  }

  private static Node rotatedLeft(@Nullable Node left, KeyValue entry, Node right) {
    Node inner = right.left;
    if (inner == null || inner.size < SINGLE_ROTATION_RATIO * size(right.right)) {
      return new Node(new Node(left, entry, inner), right.entry, right.right);
    }
    return new Node(
        new Node(left, entry, inner.left),
        inner.entry,
        new Node(inner.right, right.entry, right.right));
  }

  private static Node rotatedRight(Node left, KeyValue entry, @Nullable Node right) {
    Node inner = left.right;
    if (inner == null || inner.size < SINGLE_ROTATION_RATIO * size(left.left)) {
      return new Node(left.left, left.entry, new Node(inner, entry, right));
    }
    return new Node(
        new Node(left.left, left.entry, inner.left),
        inner.entry,
        new Node(inner.right, entry, right));
  }

  private static int size(@Nullable Node node) {
    return node == null ? 0 : node.size;
  }

  private static final class RangeIterator extends AbstractIterator<KeyValue> {

    private final @Nullable ByteString end;

    /** The traversal stack: the next node, and its ancestors that are yet to be visited. */
    private final Deque<Node> path = new ArrayDeque<>();

    RangeIterator(@Nullable Node root, KeyRange range) {
      end = range.to();
      Node node = root;
      while (node != null) {
        if (ORDER.compare(node.entry.getKey(), range.from()) < 0) {
          node = node.right;
        } else {
          path.push(node);
          node = node.left;
        }
      }
    }

    @Override
    protected @Nullable KeyValue computeNext() {
      Node next = path.poll();
      if (next == null || (end != null && ORDER.compare(next.entry.getKey(), end) >= 0)) {
        return endOfData();
      }
      for (Node later = next.right; later != null; later = later.left) {
        path.push(later);
      }
      return next.entry;
    }
  }

  static final class Node {

    final @Nullable Node left;
    private final KeyValue entry;
    final @Nullable Node right;
    private final int size;

    Node(@Nullable Node left, KeyValue entry, @Nullable Node right) {
      this.left = left;
      this.entry = entry;
      this.right = right;
      this.size = size(left) + 1 + size(right);
    }
  }
}
