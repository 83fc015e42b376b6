package dev.faultline.raft.consensus;

import dev.faultline.raft.consensus.BootState.DurableState;
import java.nio.ByteBuffer;

/**
 * A consensus protocol: creates the state machine of a node, and decodes the protocol's messages
 * and durable state. Immutable.
 *
 * <p>The read methods consume exactly the bytes that were written and treat them as untrusted.
 * Malformed input causes an {@link IllegalArgumentException} or a {@link
 * java.nio.BufferUnderflowException}, and every length is checked against the remaining bytes
 * before it is used.
 */
public interface Protocol {

  /**
   * Starts a new incarnation of node {@code self} from its recovered state.
   *
   * @throws IllegalArgumentException if {@code boot} is not a valid state for this protocol
   */
  Consensus begin(
      NodeId self, Configuration configuration, BootState boot, long nowNanos, long entropy);

  NodePolicy policy();

  DurableState initialState();

  DurableState readState(ByteBuffer in);

  Message readMessage(ByteBuffer in);

  /**
   * A one-way message; a response is a separate message. It is opaque to everything but its
   * protocol.
   */
  interface Message {

    int sizeBytes();

    /**
     * Serializes this message. The first byte must be at least 16, because lower values are
     * reserved for the transport's own frames.
     */
    void write(ByteBuffer out);
  }
}
