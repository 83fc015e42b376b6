package dev.faultline.harness.hunt;

import dev.faultline.harness.scenario.GivenOptions;
import java.util.List;

/**
 * The options of a run in addition to the hunt's common ones.
 *
 * @param parts the names of the parts that chose them: a mutator, or a recipe and then its
 *     modifiers
 */
record RunPlan(GivenOptions options, List<String> parts) {}
