/**
 * The peer transport: one-way messages between nodes over TCP, with optional TLS.
 *
 * <h2>Unidirectional connections</h2>
 *
 * A node sends to peer {@code p} only over the connection that it opened to {@code p}'s address.
 * Each directed link is therefore a separate connection, and a proxy in front of that address can
 * drop, delay or corrupt messages in one direction while the other direction works. On the return
 * path, the accepting side writes only the transport's own small responses (handshake result and
 * pong), never protocol messages. Cutting a link also stops these responses, which is how the
 * connecting side detects it.
 *
 * <h2>Wire format</h2>
 *
 * <pre>
 * dialer     HELLO    magic 4  version 1  purpose 1  cluster 8  from  to
 * acceptor   ANSWER   magic 4  version 1  refusal 1 + text       (empty text: accepted)
 * both       frame    length 4  crc 4  type 1  fields
 * </pre>
 *
 * The version in the handshake determines the format of everything that follows. An acceptor that
 * does not support it rejects the connection with a message that the dialer logs. The handshake
 * also identifies the cluster ({@link dev.faultline.raft.transport.TransportConfig.ClusterIds}) and
 * the node that the dialer expects to reach, so that misconfigured addresses are detected before
 * they do harm.
 *
 * <p>Frames carry a CRC32C in addition to TCP's checksum, which has only 16 bits. Moreover, this
 * transport is designed to run through proxies that stall, cut and drop data in mid-stream, and
 * lost bytes must close the connection rather than produce a different message. The length is
 * checked against a limit before anything is allocated. The first invalid frame closes the
 * connection, because the rest of the stream cannot be parsed.
 *
 * <p>With TLS, the format is the same and both sides present a certificate. A dialer without one is
 * rejected before the peer handshake. Each reason for a rejection is logged once rather than for
 * every attempt.
 *
 * <h2>Non-blocking sends</h2>
 *
 * One event loop thread runs the transport, the consensus protocol and the node's client requests.
 * When a cluster shares a few cores on one machine, waking another thread costs more than most of
 * this work. A stalled link must block neither that thread nor other links, so {@link
 * dev.faultline.raft.transport.PeerTransport#send} only adds the message to the peer's queue. The
 * messages of one consensus step are sent in one write, as far as the connection has capacity. The
 * queue is bounded in bytes and drops the newest message when it is full, because appends are
 * pipelined and a follower can use a prefix of the pipeline but not a suffix. Extra capacity is
 * reserved for small messages, so that heartbeats and votes are not dropped because of a backlog of
 * entries. Messages that have waited for a second are also dropped, because old heartbeats are
 * useless after a partition. The consensus protocol tolerates all these losses.
 *
 * <h2>Failure detection</h2>
 *
 * A packet filter or proxy may discard data without closing the connection. The dialer therefore
 * sends a ping every 100 ms, which the acceptor echoes. After twenty pings without a response, it
 * closes the connection and reconnects, with at most 100 ms between attempts and a short timeout
 * for each. TCP's own retransmissions back off exponentially and may take half a minute to notice
 * that a link has healed, whereas a new connection attempt notices at once. (Two seconds exceeds
 * the election timeout, so a slower link is useless for consensus, and a faster one is not
 * disconnected.) While a long message delays the pings, the acceptor reports at the same interval
 * that data is arriving. The pings also provide the round-trip times in the metrics.
 *
 * <p>A test harness can check a link by connecting to its address with {@link
 * dev.faultline.raft.transport.PeerProbe}, which uses the same path and gets a response from the
 * same acceptor.
 *
 * <p>Tested by {@code PeerTransportTest}, {@code FrameCodecTest} and {@code
 * FirstReleaseFramesTest}.
 */
@NullMarked
package dev.faultline.raft.transport;

import org.jspecify.annotations.NullMarked;
