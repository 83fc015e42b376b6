package dev.faultline.raft.etcd;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;

/**
 * Accesses fields of etcd's protocol that jetcd's stubs lack, and that messages therefore carry as
 * unknown fields.
 */
final class UnknownProtoFields {

  static final int COMPARE_LEASE = 8;
  static final int WATCH_ID = 7;
  static final int WATCH_FRAGMENT = 8;
  static final int RESPONSE_FRAGMENT = 7;

  private UnknownProtoFields() {}

  /**
   * Returns the value of an unknown varint field, or 0 if it is absent. If it is repeated, the last
   * value wins.
   */
  static long varint(Message message, int field) {
    return message.getUnknownFields().getField(field).getVarintList().stream()
        .reduce(0L, (_, last) -> last);
  }

  static boolean isSet(Message message, int field) {
    return varint(message, field) != 0;
  }

  static UnknownFieldSet withTrueField(int field) {
    return UnknownFieldSet.newBuilder()
        .addField(field, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
        .build();
  }
}
