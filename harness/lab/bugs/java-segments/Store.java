import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * A single-node HTTP key-value store in the style of an LSM tree. Any I/O error on a file is fatal.
 *
 * <p>A change is synced to the write-ahead log {@code N.wal}, and then applied to the memtable. When the log is full,
 * the store freezes the memtable and starts a new log. A background thread flushes the frozen memtable to an immutable
 * segment {@code N.seg}, and compacts the segments into one when there are too many. Segments are cached in memory.
 *
 * <p>{@code MANIFEST} lists the first log that is not yet flushed, and then the segments, oldest first. Every file
 * consists of lines of the form "CHECKSUM RECORD". Segments and the manifest have a last record "end".
 */
public final class Store {
  private static final Pattern REQUEST =
      Pattern.compile("/(get/[^/]+|(put|append)/[^/]+/-?\\d+|cas/[^/]+/-?\\d+/-?\\d+)");

  private record Segment(long number, Map<String, String> values) {}

  private record Frozen(Map<String, String> values, long nextLog) {}

  private record Response(int status, String body) {}

  private final Path directory;
  private final long maxLogBytes;
  private final int maxSegments;
  private final AtomicLong lastFileNumber = new AtomicLong();
  private final Object directoryLock = new Object();

  // Guarded by this. After recovery, only the background thread changes firstLog and segments.
  private Map<String, String> memtable = new TreeMap<>();
  private Frozen frozen; // Null unless a flush is pending.
  private FileChannel log;
  private long firstLog;
  private List<Segment> segments = new ArrayList<>();

  private Store(Path directory, long maxLogBytes, int maxSegments) {
    this.directory = directory;
    this.maxLogBytes = maxLogBytes;
    this.maxSegments = maxSegments;
  }

  public static void main(String[] args) {
    try {
      if (args.length != 4 || Integer.parseInt(args[3]) < 1) {
        throw new IllegalArgumentException("arguments: PORT DATA_DIRECTORY MAX_LOG_BYTES MAX_SEGMENTS (at least 1)");
      }
      Store store = new Store(Path.of(args[1]), Long.parseLong(args[2]), Integer.parseInt(args[3]));
      store.recover();
      HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(args[0])), 128);
      server.setExecutor(Executors.newCachedThreadPool());
      server.createContext("/", store::handle);
      server.start();
      store.runBackgroundWork();
    } catch (Exception e) {
      throw halt(e);
    }
  }

  /** Exits at once. It never returns; the result only lets callers write {@code throw halt(e)}. */
  private static Error halt(Exception cause) {
    System.err.println("fatal: " + cause);
    Runtime.getRuntime().halt(1);
    return new AssertionError(cause);
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getRawPath();
      Response response = REQUEST.matcher(path).matches() ? execute(path.split("/")) : new Response(400, "");
      byte[] body = response.body().getBytes(ISO_8859_1);
      exchange.sendResponseHeaders(response.status(), body.length == 0 ? -1 : body.length);
      exchange.getResponseBody().write(body);
    }
  }

  /** Executes a request for /OPERATION/KEY[/VALUE[/EXPECTED]]. */
  private synchronized Response execute(String[] path) {
    String operation = path[1];
    String current = get(path[2]);
    if (operation.equals("get")) return current == null ? new Response(404, "") : new Response(200, current);
    if (operation.equals("cas") && !path[4].equals(current)) return new Response(409, "");
    String record = (operation.equals("append") ? "append " : "put ") + path[2] + " " + path[3];
    try {
      if (frozen == null && log.position() >= maxLogBytes) rollLog();
      appendToLog(record);
    } catch (IOException e) {
      throw halt(e); // Exit with the lock held, so that no record can follow a damaged one.
    }
    apply(record);
    return new Response(200, "");
  }

  /** Returns the value of a key, or null if it has none. */
  private String get(String key) {
    String value = memtable.get(key);
    if (value == null && frozen != null) value = frozen.values().get(key);
    for (int i = segments.size() - 1; value == null && i >= 0; i--) value = segments.get(i).values().get(key);
    return value;
  }

  private void apply(String record) {
    String[] fields = record.split(" ");
    String list = fields[0].equals("append") ? get(fields[1]) : null;
    memtable.put(fields[1], list == null ? fields[2] : list + "," + fields[2]);
  }

  private void appendToLog(String record) throws IOException {
    writeRecords(log, List.of(record));
    log.force(false);
  }

  private void rollLog() throws IOException {
    long number = lastFileNumber.incrementAndGet();
    log.close();
    createLog(number);
    frozen = new Frozen(memtable, number);
    memtable = new TreeMap<>();
    notifyAll();
  }

  private void createLog(long number) throws IOException {
    log = FileChannel.open(directory.resolve(number + ".wal"), CREATE_NEW, WRITE);
    syncDirectory();
  }

  private void runBackgroundWork() throws IOException, InterruptedException {
    while (true) {
      if (segments.size() > maxSegments) compact();
      flush(awaitFrozen());
      synchronized (this) {
        frozen = null;
      }
    }
  }

  private synchronized Frozen awaitFrozen() throws InterruptedException {
    while (frozen == null) wait();
    return frozen;
  }

  private void flush(Frozen table) throws IOException {
    List<Segment> live = new ArrayList<>(segments);
    live.add(writeSegment(table.values()));
    replaceManifest(table.nextLog(), live);
    deleteObsoleteFiles();
  }

  private void compact() throws IOException {
    Map<String, String> merged = new TreeMap<>();
    for (Segment segment : segments) merged.putAll(segment.values());
    replaceManifest(firstLog, List.of(writeSegment(merged)));
    deleteObsoleteFiles();
  }

  /** Writes a segment, and makes its contents and its name durable, so that a manifest may refer to it. */
  private Segment writeSegment(Map<String, String> values) throws IOException {
    long number = lastFileNumber.incrementAndGet();
    writeFile(number + ".seg", values.entrySet().stream().map(entry -> entry.getKey() + " " + entry.getValue()));
    syncDirectory();
    return new Segment(number, values);
  }

  private void replaceManifest(long newFirstLog, List<Segment> live) throws IOException {
    Stream<Long> numbers = Stream.concat(Stream.of(newFirstLog), live.stream().map(Segment::number));
    writeFile("MANIFEST.tmp", numbers.map(String::valueOf));
    Files.move(directory.resolve("MANIFEST.tmp"), directory.resolve("MANIFEST"), ATOMIC_MOVE);
    syncDirectory();
    synchronized (this) {
      firstLog = newFirstLog;
      segments = live;
    }
  }

  /** Deletes files that the manifest does not need. If a power loss brings them back, recovery ignores them. */
  private void deleteObsoleteFiles() throws IOException {
    for (long number : listFiles(".wal")) {
      if (number < firstLog) Files.delete(directory.resolve(number + ".wal"));
    }
    for (long number : listFiles(".seg")) {
      if (segments.stream().noneMatch(live -> live.number() == number)) {
        Files.delete(directory.resolve(number + ".seg"));
      }
    }
  }

  private void recover() throws IOException {
    List<Long> logs = listFiles(".wal");
    // The first manifest is durable before the first log is created.
    if (Files.exists(directory.resolve("MANIFEST")) || !logs.isEmpty()) loadManifest();
    lastFileNumber.set(Stream.concat(logs.stream(), listFiles(".seg").stream()).reduce(firstLog, Math::max));
    for (long number : logs) {
      if (number >= firstLog) readRecords(number + ".wal").forEach(this::apply);
    }
    // The end of the last log and the rename of the manifest may exist only in the page cache. After a failed fsync,
    // syncing them again would not help. Flushing writes both anew, and also discards a torn record.
    long number = lastFileNumber.incrementAndGet();
    flush(new Frozen(memtable, number));
    memtable = new TreeMap<>();
    createLog(number);
  }

  private void loadManifest() throws IOException {
    List<String> numbers = readFile("MANIFEST");
    firstLog = Long.parseLong(numbers.get(0));
    for (String number : numbers.subList(1, numbers.size())) {
      Map<String, String> values = new TreeMap<>();
      for (String record : readFile(number + ".seg")) {
        String[] fields = record.split(" ");
        values.put(fields[0], fields[1]);
      }
      segments.add(new Segment(Long.parseLong(number), values));
    }
  }

  /** Returns the numbers of the files with a suffix, in ascending order. */
  private List<Long> listFiles(String suffix) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).filter(name -> name.endsWith(suffix))
          .map(name -> Long.valueOf(name.replace(suffix, ""))).sorted().toList();
    }
  }

  /** Syncs the directory. The lock ensures that no other thread sees a successful sync after a failed one. */
  private void syncDirectory() {
    synchronized (directoryLock) {
      try (FileChannel channel = FileChannel.open(directory)) {
        channel.force(true);
      } catch (IOException e) {
        throw halt(e);
      }
    }
  }

  /** Writes and syncs a segment or a manifest. */
  private void writeFile(String name, Stream<String> records) throws IOException {
    try (FileChannel file = FileChannel.open(directory.resolve(name), CREATE, TRUNCATE_EXISTING, WRITE)) {
      writeRecords(file, Stream.concat(records, Stream.of("end")).toList());
      file.force(true);
    }
  }

  /** Reads a segment or a manifest, which must be complete. */
  private List<String> readFile(String name) throws IOException {
    List<String> records = readRecords(name);
    if (records.isEmpty() || !records.remove(records.size() - 1).equals("end")) {
      throw new IOException(name + " is corrupt");
    }
    return records;
  }

  private static void writeRecords(FileChannel file, List<String> records) throws IOException {
    StringBuilder text = new StringBuilder();
    for (String record : records) text.append(withChecksum(record)).append('\n');
    ByteBuffer bytes = ByteBuffer.wrap(text.toString().getBytes(ISO_8859_1));
    while (bytes.hasRemaining()) file.write(bytes);
  }

  /** Returns the records of a file that precede the first incomplete or damaged one. */
  private List<String> readRecords(String name) throws IOException {
    String[] lines = Files.readString(directory.resolve(name), ISO_8859_1).split("\n", -1);
    List<String> records = new ArrayList<>();
    for (int i = 0; i < lines.length - 1; i++) {
      String record = lines[i].substring(lines[i].indexOf(' ') + 1);
      if (!lines[i].equals(withChecksum(record))) break;
      records.add(record);
    }
    return records;
  }

  private static String withChecksum(String record) {
    CRC32 checksum = new CRC32();
    checksum.update(record.getBytes(ISO_8859_1));
    return Long.toHexString(checksum.getValue()) + " " + record;
  }
}
