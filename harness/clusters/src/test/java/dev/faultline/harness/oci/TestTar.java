package dev.faultline.harness.oci;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.attribute.FileTime;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/** Builds a layer or an archive in memory. */
final class TestTar {
  static final FileTime MODIFIED = FileTime.fromMillis(1_600_000_000_000L);

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final TarArchiveOutputStream tar = new TarArchiveOutputStream(bytes, UTF_8.name());

  TestTar() {
    tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
  }

  /** Adds empty files, and directories for the names that end with a slash. */
  TestTar files(String... names) throws IOException {
    for (String name : names) {
      file(name, "");
    }
    return this;
  }

  TestTar file(String name, String content) throws IOException {
    return file(name, content.getBytes(UTF_8));
  }

  TestTar file(String name, byte[] content) throws IOException {
    return add(new TarArchiveEntry(name, true), content);
  }

  TestTar owned(String name, int id, int mode) throws IOException {
    TarArchiveEntry entry = new TarArchiveEntry(name);
    entry.setIds(id, id);
    entry.setMode(mode);
    return add(entry, new byte[0]);
  }

  TestTar commented(String name, String comment) throws IOException {
    TarArchiveEntry entry = new TarArchiveEntry(name);
    entry.addPaxHeader("comment", comment);
    return add(entry, new byte[0]);
  }

  TestTar symbolicLink(String name, String target) throws IOException {
    return special(name, TarConstants.LF_SYMLINK, target);
  }

  TestTar hardLink(String name, String target) throws IOException {
    return special(name, TarConstants.LF_LINK, target);
  }

  TestTar device(String name) throws IOException {
    return special(name, TarConstants.LF_CHR, "");
  }

  private TestTar special(String name, byte type, String target) throws IOException {
    TarArchiveEntry entry = new TarArchiveEntry(name, type);
    entry.setLinkName(target);
    return add(entry, new byte[0]);
  }

  private TestTar add(TarArchiveEntry entry, byte[] content) throws IOException {
    entry.setSize(content.length);
    entry.setModTime(MODIFIED);
    tar.putArchiveEntry(entry);
    tar.write(content);
    tar.closeArchiveEntry();
    return this;
  }

  byte[] toBytes() throws IOException {
    tar.close();
    return bytes.toByteArray();
  }

  static String digest(byte[] content) {
    return "sha256:" + Hashing.sha256().hashBytes(content);
  }
}
