/**
 * A workload of random requests that cover etcd's key, lease and transaction API, and a small model
 * of the store that defines the valid responses.
 *
 * <p>Keys are divided into small groups, each with a few clients. Each group is checked for
 * linearizability as a separate object, with the responses that {@link
 * dev.faultline.workloads.requests.RequestEvaluation} specifies. The check includes the revisions
 * in the responses. All groups share one revision counter, so within a group the model only
 * requires that it increases.
 *
 * <p>A revision that no client has seen matches any value, as does a read of a past revision that
 * the model has not kept. If a comparison depends on such a revision, {@link
 * dev.faultline.workloads.requests.ChoiceEnumerator} explores both results. A short lease is
 * assumed to exist until a response shows that it has expired.
 *
 * <p>{@link dev.faultline.workloads.requests.RevisionBounds} checks the errors about revisions,
 * which concern all groups. A request that the model does not define becomes an {@link
 * dev.faultline.workloads.requests.UncheckedOperation}.
 */
@NullMarked
package dev.faultline.workloads.requests;

import org.jspecify.annotations.NullMarked;
