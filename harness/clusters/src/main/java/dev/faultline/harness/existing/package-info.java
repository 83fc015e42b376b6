/**
 * Support for {@code --cluster existing}: clusters that someone else operates.
 *
 * <p>Each run gets a unique key prefix. {@link dev.faultline.harness.existing.ExistingCluster}
 * opens clients only through the system's {@link dev.faultline.harness.system.Keyspace} for that
 * prefix, and refuses a system that has none. The keyspace enforces the limit for its protocol:
 * {@code ScopeInterceptor} for etcd, {@code SqlCheck} for SQL, {@code HttpKeyspace} for HTTP and
 * {@code StoreKeyspace} for key-value drivers.
 *
 * <p>The run's data is removed when it ends. The prefix is recorded in the {@linkplain
 * dev.faultline.harness.ledger.RunLedger ledger} first, so after a crash the next run removes it.
 */
@NullMarked
package dev.faultline.harness.existing;

import org.jspecify.annotations.NullMarked;
