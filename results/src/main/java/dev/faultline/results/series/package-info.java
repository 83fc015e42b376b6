/**
 * The findings of a series, which is a hunt or a campaign that is repeated, usually every night.
 *
 * <p>A night collects {@link dev.faultline.results.series.Observations}. An {@link
 * dev.faultline.results.series.Assessment} groups their failures as experiments have named them,
 * compares them with the {@link dev.faultline.results.series.Ledger} of the earlier nights, and
 * yields the next ledger. It is a pure function, so shards and resumed nights only add up their
 * observations.
 *
 * <p>Tested by {@code AssessmentTest} and {@code GeneratedWeeksIT}.
 */
@NullMarked
package dev.faultline.results.series;

import org.jspecify.annotations.NullMarked;
