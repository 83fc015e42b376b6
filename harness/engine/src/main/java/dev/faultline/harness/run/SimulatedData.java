package dev.faultline.harness.run;

import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.simulation.VirtualCluster;
import dev.faultline.results.RunDirectory;
import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The files of a simulated cluster's nodes. They outlive the cluster until the verdict is known, so
 * that only the runs that keep them pay for a copy.
 */
final class SimulatedData implements Closeable {

  private @Nullable VirtualCluster cluster;

  /** Releases the cluster's files when it is closed. */
  private Closeable retention = () -> {};

  /** Retains the files of a new cluster. Those of an earlier one must have been released. */
  void retain(VirtualCluster created) {
    cluster = created;
    retention = created.retainData();
  }

  /**
   * Copies the files, if there are any, into the run's directory. A failure is only reported, so
   * that it cannot hide the verdict.
   */
  void copyTo(RunDirectory directory, RunListener listener) {
    if (cluster == null) {
      return;
    }
    try {
      for (String node : cluster.nodes()) {
        cluster.copyData(node, RunFiles.dataDirectory(directory).resolve(node));
      }
    } catch (IOException e) {
      listener.phase("could not keep the nodes' data: " + e);
    }
  }

  /** Releases the files. */
  @Override
  public void close() throws IOException {
    Closeable last = retention;
    cluster = null;
    retention = () -> {};
    last.close();
  }
}
