/**
 * Campaigns: a matrix of scenarios, each run with several seeds, within a time limit.
 *
 * <p>{@link dev.faultline.harness.campaign.CampaignFile} is the user's definition, {@link
 * dev.faultline.harness.campaign.CampaignPlan} expands it into cells, and {@link
 * dev.faultline.harness.campaign.CampaignRunner} executes their runs in sequence. Storing and
 * displaying the results is done in {@code results}. {@link
 * dev.faultline.harness.campaign.AcceptedFindings} lists known findings that do not fail a
 * campaign.
 *
 * <p>Every configuration is validated before the first run, so that a mistake does not surface
 * hours later.
 *
 * <p>Tested by {@code CampaignCommandTest}.
 */
@NullMarked
package dev.faultline.harness.campaign;

import org.jspecify.annotations.NullMarked;
