/**
 * Workloads for the guarantees that stores such as etcd give beyond single keys: every change has a
 * revision, and watchers receive every change.
 *
 * <h2>The problem</h2>
 *
 * Caches, controllers and load balancers do not poll the store. They read it once and watch from
 * that revision. After losing the connection, they resume from the last revision that they saw,
 * often on another node. If they miss an event, their state stays wrong until they are restarted.
 *
 * <h2>The design</h2>
 *
 * Clients are stateless. An operation is, for example, "watch from revision 41 for a third of a
 * second", and its result shows which revision the watch reached. The generator starts the next
 * watch after that revision. The history therefore contains everything that the checker ({@link
 * dev.faultline.checkers.revisions}) needs, with the events of each watch on one line.
 *
 * <h2>A worked example</h2>
 *
 * <pre>{@code
 * process 3  read        ok {"w0":5,"w1":7} at revision 40
 * process 3  watch 41    ok [[41,{"w1":8}],[42,{"w0":9,"w1":null}],[44,{}]]
 * process 8  watch 45    on another node, resuming where process 3 stopped
 * }</pre>
 *
 * <p>Tested by {@code WatchWorkloadTest} and {@code EtcdWatchTest}.
 */
@NullMarked
package dev.faultline.workloads.revisions;

import org.jspecify.annotations.NullMarked;
