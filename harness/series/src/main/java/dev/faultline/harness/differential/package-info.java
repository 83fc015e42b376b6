/**
 * Differential testing of servers that implement etcd's API: each gets the same requests, one at a
 * time, and their answers are compared. No model of etcd is involved; one of the servers is the
 * reference.
 *
 * <ol>
 *   <li>{@code Sequences} supplies fixed and random sequences of steps. Each is written for an
 *       empty store at revision 1.
 *   <li>{@code SequenceExecution} executes one on a {@code Server}. Sequences share a cluster, so a
 *       {@code Normalizer} translates their keys, revisions and lease IDs, and removes what may
 *       differ.
 *   <li>{@code Mismatch} lists how two transcripts differ, up to the first step after which the
 *       stores may differ too.
 *   <li>{@code Triage} repeats mismatches that timing could explain, minimizes them with {@code
 *       Reductions}, and groups them by {@code Signature}.
 * </ol>
 *
 * <p>{@link dev.faultline.harness.differential.AnswerComparator} divides the time among these.
 * {@code ChangedAnswersIT} measures how many random changes of etcd's answers it reports.
 */
@NullMarked
package dev.faultline.harness.differential;

import org.jspecify.annotations.NullMarked;
