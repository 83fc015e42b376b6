package dev.faultline.results.series;

/**
 * The retests of one finding in one night.
 *
 * @param runs all of them, including exact replays
 * @param variations how many variations had the harm
 * @param passes the VALID variations in which the trigger took effect
 * @param doubted whether a run had the harm, or misbehaved in a new way that may have replaced it
 */
public record Retests(int runs, Rate variations, int passes, boolean doubted) {
  static final Retests NONE = new Retests(0, Rate.NONE, 0, false);

  Retests plus(Retests other) {
    return new Retests(
        runs + other.runs,
        variations.plus(other.variations),
        passes + other.passes,
        doubted || other.doubted);
  }
}
