/**
 * The stored results and reports of a campaign, which is a matrix of runs that is repeated
 * regularly, for example every night.
 *
 * <p><b>The problem.</b> A single run shows whether a system met its guarantees once. A team wants
 * to know which failures are new, in which configurations they occur, and since when. The runs may
 * have been spread over several machines, and most of their files may have been deleted since.
 *
 * <p><b>The design.</b> A {@link dev.faultline.results.campaign.Campaign} is one JSON file that is
 * rewritten after each run. It lists all {@linkplain dev.faultline.results.campaign.CampaignCell
 * cells} of the matrix, and the {@linkplain dev.faultline.results.campaign.RunOutcome outcome} of
 * each that has been run. A killed campaign resumes from this file, and {@link
 * dev.faultline.results.campaign.CampaignMerge} uses it to merge the shards of several machines.
 * All reports are generated from it and from the files of earlier campaigns in the same base
 * directory.
 *
 * <p>Findings are tracked as for hunts, by {@link dev.faultline.results.series}.
 *
 * <p>Tested by {@code CampaignFileFormatTest} and {@code CampaignComparisonTest}.
 */
@NullMarked
package dev.faultline.results.campaign;

import org.jspecify.annotations.NullMarked;
