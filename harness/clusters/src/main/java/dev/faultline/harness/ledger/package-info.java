/**
 * On-disk records of a run's resources, so that they can be cleaned up if the run crashes.
 *
 * <p><b>Problem.</b> The harness can be killed at any time. The processes, containers, networks and
 * packet filters that it has created would remain and disturb the next run, with no record of their
 * owner.
 *
 * <p><b>Design.</b> Each such resource is recorded in the run's {@linkplain
 * dev.faultline.harness.ledger.RunLedger ledger}, if possible before it is created. The ledger also
 * holds the harness's process id and start time. A watchdog, or else the next run, starts a
 * {@linkplain dev.faultline.harness.ledger.OrphanSweeper sweeper}, which reads the ledgers whose
 * owner is dead, and passes each line to the {@linkplain
 * dev.faultline.harness.ledger.OrphanSweeper.Sweeper} for its kind. Nothing else is touched, so
 * concurrent runs do not interfere.
 *
 * <p><b>Example.</b>
 *
 * <pre>{@code
 * owner 4711 1795368489000
 * process 4720 1795368490120 n1
 * docker 2026-11-23T17-28-09Z-register
 * fault FaultRecord[id=f1, …]
 * }</pre>
 *
 * <p>Tested by {@code OrphanSweeperTest} and {@code ProcessTableTest}.
 */
@NullMarked
package dev.faultline.harness.ledger;

import org.jspecify.annotations.NullMarked;
