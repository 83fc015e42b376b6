package dev.faultline.raft.etcd;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingLong;

import dev.faultline.raft.kv.KeyRange;
import dev.faultline.raft.kv.KvView;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeRequest.SortOrder;
import io.etcd.jetcd.api.RangeRequest.SortTarget;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Executes one range request against a view of the store.
 *
 * <p>The order of the steps is observable, and matches etcd's. The count covers the whole range,
 * before filters and limit. Filtering precedes sorting, and sorting precedes the limit. Values are
 * dropped last, so that they can be sorted on. There is one exception, also as in etcd: if neither
 * a sort order nor a filter is requested, the limit applies in key order, and only the remaining
 * keys are sorted by another target.
 */
record RangeReader(RangeRequest request) {

  RangeResponse read(KvView view) {
    KeyRange range = KeyRange.of(request.getKey(), request.getRangeEnd());
    RangeResponse.Builder response =
        RangeResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setRevision(view.revision()))
            .setCount(view.count(range));
    if (request.getCountOnly()) {
      return response.build();
    }
    List<KeyValue> found = select(view, range, response.getCount());
    int resultCount = found.size();
    if (request.getLimit() > 0 && resultCount > request.getLimit()) {
      resultCount = (int) request.getLimit();
      response.setMore(true);
    }
    for (int i = 0; i < resultCount; i++) {
      KeyValue each = found.get(i);
      response.addKvs(request.getKeysOnly() ? each.toBuilder().clearValue().build() : each);
    }
    return response.build();
  }

  /**
   * Returns the filtered and sorted keys, which may exceed the limit. {@code count} is the range's
   * size.
   */
  private List<KeyValue> select(KvView view, KeyRange range, long count) {
    boolean limitsInKeyOrder =
        request.getLimit() > 0
            && request.getSortOrder() == SortOrder.NONE
            && (request.getSortTarget() == SortTarget.KEY || !isFiltered());
    long maxKeys = limitsInKeyOrder ? request.getLimit() : Long.MAX_VALUE;
    List<KeyValue> found = new ArrayList<>((int) Math.min(maxKeys, count));
    for (KeyValue keyValue : view.in(range)) {
      if (matchesFilters(keyValue)) {
        found.add(keyValue);
      }
      if (found.size() > maxKeys) {
        break; // One extra key shows that there are more.
      }
    }
    if (request.getSortOrder() == SortOrder.DESCEND || request.getSortTarget() != SortTarget.KEY) {
      found.sort(order());
    }
    return found;
  }

  private boolean matchesFilters(KeyValue keyValue) {
    return isWithin(
            keyValue.getModRevision(), request.getMinModRevision(), request.getMaxModRevision())
        && isWithin(
            keyValue.getCreateRevision(),
            request.getMinCreateRevision(),
            request.getMaxCreateRevision());
  }

  /**
   * Returns whether {@code revision} is within the inclusive bounds. A bound of zero means
   * unbounded.
   */
  private static boolean isWithin(long revision, long min, long max) {
    return (min == 0 || revision >= min) && (max == 0 || revision <= max);
  }

  private boolean isFiltered() {
    return request.getMinModRevision() != 0
        || request.getMaxModRevision() != 0
        || request.getMinCreateRevision() != 0
        || request.getMaxCreateRevision() != 0;
  }

  /**
   * Returns the sort order. As in etcd, a target other than the key is sorted ascending if no order
   * is requested.
   */
  private Comparator<KeyValue> order() {
    Comparator<KeyValue> ascending =
        switch (request.getSortTarget()) {
          case KEY -> comparing(KeyValue::getKey, KeyRange.ORDER);
          case VERSION -> comparingLong(KeyValue::getVersion);
          case CREATE -> comparingLong(KeyValue::getCreateRevision);
          case MOD -> comparingLong(KeyValue::getModRevision);
          case VALUE -> comparing(KeyValue::getValue, KeyRange.ORDER);
          case UNRECOGNIZED -> throw new IllegalArgumentException("unchecked sort target");
        };
    return request.getSortOrder() == SortOrder.DESCEND ? ascending.reversed() : ascending;
  }
}
