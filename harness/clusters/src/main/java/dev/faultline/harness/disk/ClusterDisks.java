package dev.faultline.harness.disk;

import com.google.common.io.Closer;
import dev.faultline.harness.Seed;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.ClusterLayout;
import dev.faultline.harness.ledger.RunLedger;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The disks of a cluster's nodes. They persist across node restarts. */
public final class ClusterDisks implements Closeable {

  private final RunLedger ledger;
  private final ClusterEvents events;
  private final List<NodeDisk> disks = new ArrayList<>();

  public ClusterDisks(RunLedger ledger, ClusterEvents events) {
    this.events = events;
    this.ledger = ledger;
  }

  /**
   * Creates the disk of {@code node}: a FUSE mount if {@code layout} calls for disk faults,
   * otherwise a plain directory.
   */
  public NodeDisk add(ClusterLayout layout, String node) throws IOException {
    NodeDisk disk =
        layout.disksCanFail()
            ? NodeDisk.mount(
                layout.dataDirectory().resolve(node),
                ledger,
                new Seed(layout.linkSeed()).fork("disk/" + node).random())
            : NodeDisk.plainDirectory(layout.dataDirectory().resolve(node));
    disk.setListeners(
        losses -> events.diskLost(node, losses), reason -> events.writesKept(node, reason));
    disks.add(disk);
    return disk;
  }

  /**
   * Unmounts all disks, keeping their data.
   *
   * @throws IOException if a disk cannot be unmounted; the ledger is then kept, so that the next
   *     run cleans up
   */
  @Override
  public void close() throws IOException {
    try (Closer all = Closer.create()) {
      disks.forEach(disk -> all.register(disk::close));
    } catch (IOException e) {
      ledger.retain();
      throw e;
    }
  }
}
