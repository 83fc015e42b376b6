package dev.faultline.harness.linux.fs;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Lists the mounts of a container as {@code /proc} does, without the simulator's own. */
public final class MountTable {
  /** A mount. {@code device} is {@code MAJOR:MINOR}. */
  private record Row(Path target, String type, String source, String device, String options) {
    String escapedTarget() {
      return target
          .toString()
          .replace("\\", "\\134")
          .replace(" ", "\\040")
          .replace("\t", "\\011")
          .replace("\n", "\\012");
    }
  }

  private static final int FIRST_MOUNT_ID = 20;

  private final List<Row> rows = new ArrayList<>();

  MountTable(boolean hasReadOnlyRoot, List<ContainerMounts.Entry> mounts, FileMetadata metadata) {
    rows.add(
        new Row(
            Path.of("/"),
            "overlay",
            "overlay",
            FileMetadata.DISK_MAJOR + ":" + metadata.layerMinor(),
            hasReadOnlyRoot ? "ro" : "rw"));
    for (ContainerMounts.Entry mount : mounts) {
      Path target = mount.target();
      if (target.startsWith(ContainerFileSystem.SIMULATOR_FILES)) {
        continue;
      }
      String options = (mount.isReadOnly() ? "ro" : "rw") + (mount.allowsExec() ? "" : ",noexec");
      String device =
          (target.equals(ContainerMounts.SHM) ? 0 : FileMetadata.DISK_MAJOR)
              + ":"
              + metadata.volumeMinor();
      switch (mount.kind()) {
        case DIRECTORY, FILE -> rows.add(new Row(target, "ext4", "/dev/sda1", device, options));
        case TMPFS -> rows.add(new Row(target, "tmpfs", "tmpfs", device, options));
        case KERNEL -> {
          String type = target.endsWith("proc") ? "proc" : "sysfs";
          rows.add(new Row(target, type, type, "0:" + (FIRST_MOUNT_ID + rows.size()), options));
        }
        case DEVICE -> {} // In Docker, devices are ordinary entries of /dev.
      }
    }
  }

  /**
   * See proc_pid_mounts(5). Volumes come before tmpfs mounts, whose device number they share,
   * because BusyBox's df reports the first mount with a file's device.
   */
  public String mounts() {
    StringBuilder text = new StringBuilder();
    for (Row row :
        rows.stream().sorted(Comparator.comparing(each -> each.type.equals("tmpfs"))).toList()) {
      text.append(
          "%s %s %s %s 0 0\n".formatted(row.source, row.escapedTarget(), row.type, row.options));
    }
    return text.toString();
  }

  /** See proc_pid_mountinfo(5). */
  public String mountinfo() {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < rows.size(); i++) {
      Row row = rows.get(i);
      int parent = i - 1;
      while (parent >= 0 && !row.target.startsWith(rows.get(parent).target)) {
        parent--;
      }
      text.append(
          "%s %s %s / %s %s - %s %s rw\n"
              .formatted(
                  FIRST_MOUNT_ID + i,
                  FIRST_MOUNT_ID + parent,
                  row.device,
                  row.escapedTarget(),
                  row.options,
                  row.type,
                  row.source));
    }
    return text.toString();
  }
}
