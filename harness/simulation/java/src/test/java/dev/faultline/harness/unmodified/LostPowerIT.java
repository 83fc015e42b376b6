package dev.faultline.harness.unmodified;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import dev.faultline.harness.simulation.SimulatorFault;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("nightly")
class LostPowerIT {

  @TempDir Path directory;

  /** Writes over old bytes and adds new ones; its power fails when it syncs another file. */
  static final class Writer {

    private static final int OLD_BYTES = 10;
    private static final int BYTES = 12; // After more writes without a sync power may fail too.

    public static void main(String[] arguments) throws IOException {
      Path file = Path.of(arguments[0]).resolve("written");
      if (Files.exists(file)) {
        String text = Files.readString(file);
        System.out.println("written: " + text.chars().filter(one -> one == 'n').count());
        System.out.println("a whole: " + text.matches("n*(o{0,10}|\\x00*)"));
        return;
      }
      Files.writeString(file, "o".repeat(OLD_BYTES));
      try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw");
          FileOutputStream other = new FileOutputStream(file + ".other")) {
        assertThat(other.getChannel().lock().isValid()).isTrue(); // As servers do with a folder.
        for (int i = 0; i < BYTES; i++) {
          out.write('n');
        }
        syncDirectory(Path.of(arguments[0]));
        System.out.println("all");
        other.getFD().sync();
        System.out.println("unreachable");
      }
    }
  }

  /** Makes files longer and shorter than what is in them; its power fails when it syncs another. */
  static final class Cutter {

    public static void main(String[] arguments) throws IOException {
      List<String> found = new ArrayList<>();
      boolean isRestarted = Files.exists(Path.of(arguments[0], "cut0"));
      if (!isRestarted) {
        for (int i = 0; i < 30; i++) {
          Files.createFile(Path.of(arguments[0], "cut" + i));
        }
        syncDirectory(Path.of(arguments[0]));
      }
      for (int i = 0; i < 30; i++) {
        Path file = Path.of(arguments[0]).resolve("cut" + i);
        if (isRestarted) {
          found.add(Files.readString(file));
          continue;
        }
        Files.writeString(file, "oo\0\0\0");
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
          out.seek(2);
          out.write("nnn".getBytes(StandardCharsets.US_ASCII));
          out.setLength(3);
          out.setLength(6);
        }
      }
      if (!isRestarted) {
        try (FileOutputStream other =
            new FileOutputStream(Path.of(arguments[0], "other").toFile())) {
          other.getFD().sync();
        }
      }
      for (String contents : found) {
        System.out.println("<" + contents.replace('\0', '.') + ">");
      }
    }
  }

  @Test
  void aFileReturnsToAnEarlierState() throws Exception {
    Set<String> states = new TreeSet<>();
    // One power loss may treat all files alike.
    for (int seed = 1; seed <= 12 && states.size() <= 3; seed++) {
      List<String> printed =
          SimulatedProgram.run(
              Cutter.class,
              seed,
              Map.of(SimulatorFault.POWER_LOSS, 1.0),
              1,
              Files.createDirectory(directory.resolve("seed" + seed)));
      assertThat(printed).endsWith("[exit code 0]");
      states.addAll(printed.subList(0, printed.size() - 1));
    }

    assertThat(states)
        .hasSizeGreaterThan(3)
        .allMatch(state -> state.matches("<(|.{3}|.{5}|.{6})>"), "has an earlier size")
        .allMatch(state -> state.matches("<(|oo|oon|oonnn)\\.*>"), "has earlier data, or zeros");
  }

  /** Appends data and then updates a header in each file, without a sync between the two. */
  static final class MissingBarrier {
    private static final int FILES = 60;

    public static void main(String[] arguments) throws IOException {
      boolean isRestarted = Files.exists(Path.of(arguments[0], "db0"));
      for (int i = 0; i < FILES; i++) {
        try (RandomAccessFile file = new RandomAccessFile(arguments[0] + "/db" + i, "rw")) {
          if (!isRestarted) {
            file.setLength(4096);
            file.seek(4096);
            file.write(1);
            file.seek(0);
            file.write(1);
          } else if (file.read() == 1 && file.length() <= 4096) {
            System.out.println("header without data");
          }
        }
      }
      if (!isRestarted) {
        syncDirectory(Path.of(arguments[0]));
        try (FileOutputStream other = new FileOutputStream(arguments[0] + "/other")) {
          other.getFD().sync();
        }
      }
    }
  }

  @Test
  void aHeaderCanReachTheDiskBeforeItsData() throws Exception {
    var faults = ImmutableMap.of(SimulatorFault.POWER_LOSS, 1.0);

    assertThat(SimulatedProgram.run(MissingBarrier.class, 2, faults, 1, directory))
        .contains("header without data");
  }

  /** Writes several blocks at once into each file; its power fails when it syncs another. */
  static final class Tearer {

    private static final int BLOCK_BYTES = 4096;
    private static final int FILES = 14;

    public static void main(String[] arguments) throws IOException {
      Set<Long> left = new TreeSet<>();
      for (int i = 0; i < FILES; i++) {
        File file = Path.of(arguments[0], "blocks" + i).toFile();
        if (file.exists()) {
          left.add(file.length());
          continue;
        }
        try (FileOutputStream out = new FileOutputStream(file)) {
          out.write(new byte[4 * BLOCK_BYTES]);
        }
      }
      if (left.isEmpty()) {
        syncDirectory(Path.of(arguments[0]));
        try (FileOutputStream other = new FileOutputStream(new File(arguments[0], "other"))) {
          other.getFD().sync();
        }
      }
      System.out.println(left.stream().allMatch(length -> length % BLOCK_BYTES == 0));
      System.out.println(left.size() > 2);
    }
  }

  @Test
  void aWriteIsTornAtABlockBoundary() throws Exception {
    assertThat(
            SimulatedProgram.run(
                Tearer.class, 1, Map.of(SimulatorFault.POWER_LOSS, 1.0), 1, directory))
        .containsExactly("true", "true", "[exit code 0]");
  }

  /** As databases do once they have made a file. */
  private static void syncDirectory(Path directory) throws IOException {
    try (FileChannel names = FileChannel.open(directory, StandardOpenOption.READ)) {
      names.force(true);
    }
  }

  @Test
  void theNewestUnsyncedWritesAreLost() throws Exception {
    List<String> printed =
        SimulatedProgram.run(Writer.class, 1, Map.of(SimulatorFault.POWER_LOSS, 1.0), 1, directory);

    assertThat(printed).hasSize(4).startsWith("all").endsWith("a whole: true", "[exit code 0]");
    int left = Integer.parseInt(printed.get(1).substring("written: ".length()));
    assertThat(left).isLessThan(Writer.BYTES);
  }

  /** Makes files longer in many ways, and prints how long they should be, and are after a start. */
  static final class Recorder {

    private static final int LONG_ENOUGH = 60;

    interface Way {
      void add(Path file, int length) throws IOException;
    }

    private static Way channel(OpenOption... options) {
      return (file, _) -> {
        List<OpenOption> all = new ArrayList<>(List.of(options));
        all.addAll(List.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND));
        try (FileChannel out = FileChannel.open(file, all.toArray(OpenOption[]::new))) {
          out.write(ByteBuffer.allocate(1));
        }
      };
    }

    private static Way random(String mode) {
      return (file, length) -> {
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), mode)) {
          out.seek(length);
          out.write(1);
        }
      };
    }

    private static Map<String, Way> ways(Path source) {
      Map<String, Way> ways = new LinkedHashMap<>();
      ways.put("dsync", channel(StandardOpenOption.DSYNC));
      ways.put("sync", channel(StandardOpenOption.SYNC));
      ways.put("rwd", random("rwd"));
      ways.put("rws", random("rws"));
      ways.put("no sync", channel());
      ways.put(
          "transfer to",
          (file, length) -> {
            try (FileChannel in = FileChannel.open(source);
                FileChannel out =
                    FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
              out.position(length);
              in.transferTo(0, 1, out);
            }
          });
      ways.put(
          "transfer from",
          (file, length) -> {
            try (FileChannel in = FileChannel.open(source);
                FileChannel out =
                    FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
              out.transferFrom(in, length, 1);
            }
          });
      ways.put(
          "copy",
          (file, length) -> {
            Path longer = Path.of(file + " " + length);
            Files.write(longer, new byte[length + 1]);
            Files.copy(longer, file, StandardCopyOption.REPLACE_EXISTING);
            Files.delete(longer);
          });
      return ways;
    }

    public static void main(String[] arguments) throws IOException {
      Path source = Path.of(arguments[0], "source");
      Files.writeString(source, "a byte");
      Map<String, Way> ways = ways(source);
      int shortest = 0;
      while (shortest < LONG_ENOUGH) {
        shortest = LONG_ENOUGH;
        for (Map.Entry<String, Way> way : ways.entrySet()) {
          Path file = Path.of(arguments[0], way.getKey());
          int length = Files.exists(file) ? (int) Files.size(file) : 0;
          System.out.println(way.getKey() + ": " + length);
          way.getValue().add(file, length);
          System.out.println(way.getKey() + ": " + (length + 1));
          if (way.getKey().equals("rws")) {
            shortest = length;
          }
        }
      }
    }
  }

  @Test
  void onlySynchronousWritesAreDurableWithoutASync() throws Exception {
    Map<String, Integer> lengths = new LinkedHashMap<>();
    Set<String> losers = new LinkedHashSet<>();
    for (String line :
        SimulatedProgram.run(
            Recorder.class, 1, Map.of(SimulatorFault.POWER_LOSS, 0.1), 1, directory)) {
      int colon = line.indexOf(": ");
      if (colon > 0) {
        String way = line.substring(0, colon);
        int length = Integer.parseInt(line.substring(colon + 2));
        if (length < lengths.getOrDefault(way, 0)) {
          losers.add(way);
        }
        lengths.put(way, length);
      }
    }

    assertThat(losers).containsExactlyInAnyOrder("no sync", "transfer to", "transfer from", "copy");
  }

  /** Never syncs anything, and ends when it has lost its power. */
  static final class Careless {

    public static void main(String[] arguments) throws IOException {
      Path file = Path.of(arguments[0], "written");
      if (Files.exists(file)) {
        System.out.println("began again");
        return;
      }
      try (FileOutputStream out = new FileOutputStream(file.toFile())) {
        while (true) {
          out.write(1);
          LockSupport.parkNanos(1_000_000);
        }
      }
    }
  }

  @Test
  void aNodeThatNeverSyncsAlsoLosesPower() throws Exception {
    assertThat(
            SimulatedProgram.run(
                Careless.class, 1, Map.of(SimulatorFault.POWER_LOSS, 0.1), 1, directory))
        .containsExactly("began again", "[exit code 0]");
  }

  /** Puts a new file in the place of an old one, and syncs neither. */
  static final class Renamer {

    public static void main(String[] arguments) throws IOException {
      Path file = Path.of(arguments[0], "settings");
      if (Files.exists(file)) {
        System.out.println("found " + Files.size(file) + " bytes");
        return;
      }
      Path fresh = Path.of(file + ".new");
      Files.write(fresh, new byte[10]);
      System.out.println("written");
      Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
      System.out.println("unreachable");
    }
  }

  @Test
  void powerMayFailRightAfterAFileWasWrittenOrRenamed() throws Exception {
    List<String> printed =
        SimulatedProgram.run(
            Renamer.class, 1, Map.of(SimulatorFault.CRASH_AFTER_WRITE, 1.0), 1, directory);

    assertThat(printed).startsWith("written").doesNotContain("unreachable");
    assertThat(printed.get(printed.size() - 2)).isIn("found 0 bytes", "found 10 bytes");
  }

  /** Changes names and mapped pages in every way. Its power fails when it syncs another file. */
  static final class Changer {

    private static final int PAGE = 4096;
    private static final int ROUNDS = 60;

    public static void main(String[] arguments) throws IOException {
      Path data = Path.of(arguments[0]);
      Path rounds = data.resolve("rounds");
      Files.write(rounds, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      try (RandomAccessFile pages = new RandomAccessFile(data.resolve("pages").toFile(), "rw");
          RandomAccessFile trigger = new RandomAccessFile(rounds.toFile(), "rw")) {
        MappedByteBuffer memory = pages.getChannel().map(MapMode.READ_WRITE, 0, 2 * PAGE);
        int round = memory.get(PAGE);
        if (round > 0) {
          System.out.println(
              "names: " + new TreeSet<>(List.of(data.resolve("d" + round).toFile().list())));
          System.out.println("unforced page: " + (memory.get(0) == round ? "kept" : "lost"));
        }
        if (++round > ROUNDS) {
          return;
        }
        Path directory = Files.createDirectory(data.resolve("d" + round));
        for (String name : List.of("a", "b", "c")) {
          Files.createFile(directory.resolve(name));
        }
        syncDirectory(directory);
        memory.put(0, (byte) round).put(PAGE, (byte) round);
        memory.force(PAGE, 1);
        Files.move(directory.resolve("a"), directory.resolve("b"), StandardCopyOption.ATOMIC_MOVE);
        assertThat(directory.resolve("c").toFile().renameTo(directory.resolve("d").toFile()))
            .isTrue();
        assertThat(directory.resolve("d").toFile().delete()).isTrue();
        assertThat(directory.resolve("e").toFile().mkdir()).isTrue();
        trigger.getFD().sync();
      }
    }
  }

  @Test
  void namesAndMappedPagesAreLostUnlessTheyWereForced() throws Exception {
    List<String> printed =
        SimulatedProgram.run(
            Changer.class, 1, Map.of(SimulatorFault.POWER_LOSS, 1.0), 1, directory);

    assertThat(printed).hasSize(2 * Changer.ROUNDS + 1);
    assertThat(new TreeSet<>(printed))
        .as("a rename replaces b atomically, and btrfs may keep later changes without earlier ones")
        .allMatch(
            line -> line.matches("names: \\[(a, )?b(, [cd])?(, e)?]") || !line.startsWith("names"))
        .contains(
            "names: [a, b, c]",
            "names: [b, c]",
            "names: [b, d]",
            "names: [b]",
            "names: [b, e]",
            "unforced page: kept",
            "unforced page: lost",
            "[exit code 0]");
  }

  /** The first node writes, the others only wait. */
  static final class Neighbour {

    public static void main(String[] arguments) throws IOException {
      System.out.println("begins");
      for (int i = 0; i < 50; i++) {
        if (arguments[0].endsWith("n1")) {
          Files.write(Path.of(arguments[0], "file"), new byte[1]);
        }
        LockSupport.parkNanos(1_000_000);
      }
    }
  }

  @Test
  void powerMayFailOnSeveralMachinesAtOnce() throws Exception {
    assertThat(
            SimulatedProgram.run(
                Neighbour.class, 1, Map.of(SimulatorFault.CRASH_AFTER_WRITE, 1.0), 3, directory))
        .startsWith("begins", "begins")
        .endsWith("[exit code 0]");
  }
}
