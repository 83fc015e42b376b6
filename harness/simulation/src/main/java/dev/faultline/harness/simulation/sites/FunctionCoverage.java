package dev.faultline.harness.simulation.sites;

import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.NodeWatch;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records which functions of Linux programs have run, in all simulations that have it as their
 * watch. That does not change those runs. Only one simulation at a time may use it.
 */
public final class FunctionCoverage implements NodeWatch {

  /** The state of one binary. The bits are indexed like its functions. */
  private static final class Progress {
    final BitSet reached = new BitSet();
    final BitSet reported = new BitSet();

    /** Empty until the first report. */
    List<String> names = List.of();
  }

  private final Map<BinaryFunctions, Progress> binaries = new LinkedHashMap<>();

  /** Creates a record without programs. */
  public FunctionCoverage() {}

  @Override
  public void onEvent(NodeEvent event) {}

  @Override
  public boolean observesThreads() {
    return false;
  }

  /** Returns the indexes of the functions that have run, to which the simulator adds. */
  public BitSet reached(BinaryFunctions functions) {
    return binaries.computeIfAbsent(functions, _ -> new Progress()).reached;
  }

  /**
   * Returns the functions that have been loaded or have first run since the previous call, and
   * whether each has run. A function with inlined copies is never reported as not having run. Call
   * this between simulations.
   */
  public Map<String, Boolean> takeChanges() {
    Map<String, Boolean> changes = new TreeMap<>();
    binaries.forEach((functions, progress) -> {
      if (progress.names.isEmpty()) {
        progress.names = functions.qualifiedNames();
        progress.names.forEach(name -> changes.putIfAbsent(name, false));
        for (int i = 0; i < progress.names.size(); i++) {
          if (functions.inlined().contains(functions.entries().get(i).function())) {
            changes.remove(progress.names.get(i), false);
          }
        }
      }
      progress.reached.stream()
          .filter(i -> !progress.reported.get(i))
          .forEach(i -> changes.put(progress.names.get(i), true));
      progress.reported.or(progress.reached);
    });
    return changes;
  }
}
