/**
 * Executes hunts ({@link dev.faultline.harness.series.HuntSession}) and campaigns ({@link
 * dev.faultline.harness.series.CampaignSession}), and holds what they share from night to night:
 * their stored state, and the replays and retests of their findings. {@link
 * dev.faultline.results.series} makes the decisions.
 */
@NullMarked
package dev.faultline.harness.series;

import org.jspecify.annotations.NullMarked;
