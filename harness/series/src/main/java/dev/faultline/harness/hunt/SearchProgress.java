package dev.faultline.harness.hunt;

import dev.faultline.harness.scenario.ClusterSettings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the next hunt of a series takes over from a hunt.
 *
 * @param arguments those of the system, which the options of the corpus repeat
 * @param crashPoints in how many hunts each crash point has been tried
 */
public record SearchProgress(
    String arguments, List<Corpus.CorpusEntry> corpus, Map<String, Integer> crashPoints) {
  public static SearchProgress of(HuntFile hunt) {
    return new SearchProgress(
        argumentsOf(hunt),
        hunt.corpus().entriesForNextHunt(),
        hunt.record().callSites().crashPoints().huntsByPoint());
  }

  /** Makes a hunt that has no runs yet continue this search. */
  public void continueIn(HuntFile hunt) {
    hunt.corpus().startWith(arguments.equals(argumentsOf(hunt)) ? corpus : List.of());
    hunt.record().callSites().crashPoints().earlierHunts = new TreeMap<>(crashPoints);
  }

  private static String argumentsOf(HuntFile hunt) {
    return hunt.options().getOrDefault(ClusterSettings.ARGUMENTS, "");
  }
}
