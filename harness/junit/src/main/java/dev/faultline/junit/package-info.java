/**
 * The API for writing fault-injection tests in Java, with or without JUnit.
 *
 * <p>There are three ways to use it, from the simplest to the most flexible:
 *
 * <ul>
 *   <li><b>Faultline runs the whole test.</b> For a method annotated with {@link
 *       dev.faultline.junit.ChaosTest} that has no {@link dev.faultline.junit.Cluster} parameter,
 *       Faultline starts a cluster, runs its own clients while it injects faults, and checks the
 *       recorded history. The test fails if a guarantee was violated. The method body may make
 *       further assertions on the {@link dev.faultline.junit.Report}.
 *   <li><b>The test runs its own clients.</b> A method with a {@link dev.faultline.junit.Cluster}
 *       parameter receives a running cluster. It sends its own requests, and decides when to inject
 *       and heal faults.
 *   <li><b>The test needs no cluster.</b> A {@link dev.faultline.junit.RecordedHistory} records the
 *       operations that concurrent threads perform on any object, and checks whether they are
 *       linearizable.
 * </ul>
 *
 * <p>{@link dev.faultline.junit.Faultline} makes the first two available to any test framework. The
 * cluster, workload and faults are configured by a <em>scenario</em>, which uses the same keys as
 * scenario files and the command line. The annotation has elements for the most common keys, and
 * accepts all others as {@code key=value} strings.
 *
 * <p>All random choices in a run derive from its seed. A failing test reports its seed, and the
 * system property {@code faultline.seed} reruns the test with that seed.
 */
@NullMarked
package dev.faultline.junit;

import org.jspecify.annotations.NullMarked;
