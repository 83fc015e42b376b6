package dev.faultline.harness.linux.task;

import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import dev.faultline.harness.simulation.programs.ContainerPrivileges;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The user as which a container's programs start. See {@code User} in the OCI image specification.
 *
 * @param groups the supplementary groups in ascending order, including {@code gid}
 * @param home the default of the variable HOME
 */
record ContainerUser(int uid, int gid, List<Integer> groups, String home) {
  // The fields of passwd(5) and group(5).
  private static final int NAME = 0;
  private static final int ID = 2;
  private static final int PRIMARY_GROUP = 3;
  private static final int MEMBERS = 3;
  private static final int HOME = 5;

  /**
   * Looks up a user as Docker does. A number needs no entry in the files.
   *
   * @param specification {@code USER} or {@code USER:GROUP}, by name or number; empty for root
   * @param passwdFile the contents of the container's {@code /etc/passwd}
   * @param groupFile the contents of its {@code /etc/group}
   * @throws IOException if a name is unknown
   */
  static ContainerUser resolve(
      String specification, List<String> extraGroups, String passwdFile, String groupFile)
      throws IOException {
    List<String> parts = Splitter.on(':').limit(2).splitToList(specification);
    List<List<String>> users = parse(passwdFile);
    List<List<String>> groups = parse(groupFile);
    String user = parts.getFirst().isEmpty() ? "0" : parts.getFirst();
    int uid = idOf(user, users, "user", "/etc/passwd");
    List<String> account = find(user, users);

    Set<Integer> memberships = new TreeSet<>();
    int gid;
    if (field(parts, 1).isEmpty()) {
      gid = Objects.requireNonNullElse(number(field(account, PRIMARY_GROUP)), 0);
      for (List<String> group : groups) {
        if (Splitter.on(',')
            .omitEmptyStrings()
            .splitToList(field(group, MEMBERS))
            .contains(field(account, NAME))) {
          memberships.add(Integer.parseInt(group.get(ID)));
        }
      }
    } else {
      gid = idOf(parts.get(1), groups, "group", "/etc/group");
    }
    memberships.add(gid);
    for (String group : extraGroups) {
      memberships.add(idOf(group, groups, "group", "/etc/group"));
    }
    String home = field(account, HOME);
    return new ContainerUser(uid, gid, List.copyOf(memberships), home.isEmpty() ? "/" : home);
  }

  private static List<List<String>> parse(String file) {
    return file.lines()
        .filter(line -> !line.startsWith("#"))
        .map(line -> Splitter.on(':').splitToList(line.strip()))
        .filter(entry -> number(field(entry, ID)) != null)
        .toList();
  }

  private static String field(List<String> entry, int index) {
    return index < entry.size() ? entry.get(index) : "";
  }

  private static @Nullable Integer number(String text) {
    return text.startsWith("-") ? null : Ints.tryParse(text);
  }

  /** Returns the first entry with this name or number, or an empty one. */
  private static List<String> find(String key, List<List<String>> entries) {
    int index = number(key) == null ? NAME : ID;
    return entries.stream()
        .filter(entry -> entry.get(index).equals(key))
        .findFirst()
        .orElse(List.of());
  }

  private static int idOf(String key, List<List<String>> entries, String kind, String file)
      throws IOException {
    List<String> entry = find(key, entries);
    Integer id = number(entry.isEmpty() ? key : entry.get(ID));
    if (id == null) {
      throw new IOException(
          "the container's %s has no %s '%s'; add it to the image, or use a number"
              .formatted(file, kind, key));
    }
    return id;
  }

  ThreadCredentials credentials(ContainerPrivileges privileges) {
    return new ThreadCredentials(
        IdSet.of(uid),
        IdSet.of(gid),
        groups,
        new ThreadCapabilities(privileges.capabilities(), privileges.noNewPrivileges()));
  }
}
