/**
 * Checks the message logs of Kafka and compatible systems: producers send messages, which are
 * assigned offsets, and consumers poll them, optionally in transactions.
 *
 * <p><b>Problem.</b> Such a log is neither a queue nor a list that is read as a whole. An
 * acknowledged message need not be polled soon, transaction markers leave gaps in the offsets, and
 * a consumer's position may jump after a rebalance. The checker therefore does not search for a
 * total order of operations. It checks weaker properties, each of which can be refuted by a few
 * operations.
 *
 * <p><b>Properties.</b> Each key denotes one partition of a topic. For each key:
 *
 * <ul>
 *   <li>An offset holds only one message ({@code inconsistent-offsets}).
 *   <li>Every polled message was sent, and its send did not fail ({@code unsent-read}, {@code
 *       G1a}). A message below all acknowledged offsets may predate the history.
 *   <li>A send that starts after another was acknowledged gets a higher offset ({@code
 *       nonmonotonic-send}).
 *   <li>A poll returns messages in offset order ({@code nonmonotonic-poll}) and skips none ({@code
 *       poll-skip}). The same holds across consecutive polls while a consumer keeps its manually
 *       assigned partitions.
 *   <li>An acknowledged message is lost if no consumer ever received it, and a consumer skipped its
 *       offset or found another message there ({@code lost-write}). If consumers start at the
 *       earliest offset, so is one that precedes the first polled message ({@link
 *       dev.faultline.checkers.kafka.LogStartCheck}).
 *   <li>A transaction's messages are visible only after it commits. It cannot read its own messages
 *       ({@code precommitted-read}). Transactions cannot read from each other in a cycle, or from
 *       one that has not started ({@code G1c}). An indeterminate transaction counts as committed if
 *       any of its messages was read. An aborted transaction consumes nothing and its consumer
 *       rewinds, but the messages that it polled are still known to exist.
 * </ul>
 *
 * <p><b>Configuration-dependent behavior</b> is counted but is not a violation. A subscribed
 * consumer may jump after a rebalance. A producer that retries may write a message twice, unless
 * {@code kafka=idempotent} is set. Consumers are assumed to read only committed messages, unless
 * {@code kafka=read-uncommitted} is set. {@code kafka=earliest} and {@code kafka=latest} specify
 * where consumers start, if the history does not show it. The checker assumes that producers wait
 * for all replicas ({@code acks=all}), and that retention and compaction delete no messages.
 *
 * <p><b>Design.</b> {@link dev.faultline.checkers.kafka.LogOperation} holds the messages that an
 * operation sent and polled. Three passes over the history follow, each in roughly linear time.
 * {@link dev.faultline.checkers.kafka.Partitions} collects the message at each offset. {@link
 * dev.faultline.checkers.kafka.Consumers} tracks each process's position from poll to poll. {@link
 * dev.faultline.checkers.kafka.CommitOrder} finds cycles of operations that polled each other's
 * messages, using the transaction checker's cycle search.
 *
 * <p><b>Example.</b>
 *
 * <pre>
 * process 0  send k 7   ok, offset 4
 * process 1  poll       3 → 6
 * process 1  poll       5 → 8      4 → 7 was skipped; if no process ever polls 7, it is lost
 * </pre>
 *
 * <p>Tested by {@code KafkaCheckerTest}.
 */
@NullMarked
package dev.faultline.checkers.kafka;

import org.jspecify.annotations.NullMarked;
