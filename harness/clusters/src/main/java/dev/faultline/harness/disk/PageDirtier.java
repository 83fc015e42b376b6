package dev.faultline.harness.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * The helper process of {@link SyncDetector}. For each file name on standard input, it dirties the
 * file's first page through a shared mapping, and prints the name. It needs only the JDK.
 *
 * <p>The process that serves the mount must not do this itself. If it were killed, the kernel would
 * wait forever for it to write the page back.
 */
final class PageDirtier {

  /** Unmapping a file writes its page back, so it waits until the detector ignores the file. */
  private static final int KEPT_MAPPINGS = 3;

  private PageDirtier() {}

  /** Takes the directory of the files, and runs until standard input ends. */
  public static void main(String[] arguments) throws IOException {
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    SequencedMap<String, MappedByteBuffer> pages = new LinkedHashMap<>();
    for (String name = in.readLine(); name != null; name = in.readLine()) {
      MappedByteBuffer page = pages.get(name);
      if (page == null) {
        try (FileChannel file = FileChannel.open(Path.of(arguments[0], name), READ, WRITE)) {
          page = file.map(FileChannel.MapMode.READ_WRITE, 0, 1);
        }
        pages.put(name, page);
      }
      if (pages.size() > KEPT_MAPPINGS) {
        pages.pollFirstEntry();
      }
      page.put(0, (byte) 1);
      // Requests are served in order, so this one waits for any writeback that is still queued.
      var _ = Files.exists(Path.of(arguments[0], name));
      System.out.println(name);
    }
  }
}
