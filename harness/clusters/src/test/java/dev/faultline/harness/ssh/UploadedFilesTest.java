package dev.faultline.harness.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UploadedFilesTest {

  private static final String COPY = "files/0-my___touch_x___store_";

  private final UploadedFiles files = new UploadedFiles("/run-1", 1_000);
  private Path directory;
  private Path folder;

  @BeforeEach
  void createSystemFolder(@TempDir Path temporary) throws IOException {
    directory = temporary.toRealPath();
    folder = Files.createDirectory(directory.resolve("my $(touch x) 'store'"));
    files.allow(folder, _ -> true);
  }

  private static Path write(Path file, int bytes) throws IOException {
    Files.createDirectories(file.getParent());
    return Files.write(file, new byte[bytes]);
  }

  private Map<String, TarArchiveEntry> archive() throws Exception {
    Path file = directory.resolve("upload.tar");
    files.collect().archive().writeTo(file);
    Map<String, TarArchiveEntry> entries = new LinkedHashMap<>();
    try (TarArchiveInputStream tar = new TarArchiveInputStream(Files.newInputStream(file))) {
      for (TarArchiveEntry entry; (entry = tar.getNextEntry()) != null; ) {
        entries.put(entry.getName(), entry);
      }
    }
    return entries;
  }

  @Test
  void aFolderWithBlanksAndQuotesInItsNameIsUploaded() throws Exception {
    write(folder.resolve("a b.conf"), 10);
    assertThat(files.rewrite("--config=%1$s/a b.conf -cp %1$s/*:%1$s x".formatted(folder)))
        .isEqualTo("--config=%1$s/a b.conf -cp %1$s/*:%1$s x".formatted("/run-1/" + COPY));
    assertThat(archive()).containsOnlyKeys("files/", COPY + "/", COPY + "/a b.conf");
    assertThat(files.collect().listing()).singleElement().asString().contains(folder.toString());
  }

  @Test
  void aFolderIsRecognizedWhereAShellScriptQuotesIt() {
    assertThat(files.rewrite("here=" + SshCommand.quoted(folder.toString()) + "; exec server"))
        .isEqualTo("here='/run-1/" + COPY + "'; exec server");
  }

  @Test
  void otherPathsAreNeitherUploadedNorRewritten() throws Exception {
    Path backups = write(directory.resolve("backups/customers.dump"), 10).getParent();
    Path sibling = write(Path.of(folder + " 2/secret"), 10);
    for (String text : new String[] {"--backups=" + backups, "" + sibling, "http://db" + folder}) {
      assertThat(files.rewrite(text)).isEqualTo(text);
    }
    assertThat(files.rewrite(folder + "/../backups")).isEqualTo("" + backups);
    assertThat(archive()).containsOnlyKeys("files/");
    assertThat(files.collect().listing())
        .singleElement()
        .asString()
        .startsWith("not uploading " + backups);
  }

  @Test
  void symbolicLinksAreNotFollowed() throws Exception {
    Path secret = write(directory.resolve("private/key"), 5_000);
    Files.createSymbolicLink(folder.resolve("key"), secret);
    Files.createSymbolicLink(folder.resolve("all"), Path.of("../private"));
    Files.createSymbolicLink(folder.resolve("latest"), write(folder.resolve("v1/server"), 10));
    files.allowCode(folder + "/key");
    var _ = files.rewrite(folder + "/key");
    assertThat(files.collect().archive().sizeBytes()).isEqualTo(10);
    assertThat(archive().values())
        .filteredOn(TarArchiveEntry::isSymbolicLink)
        .extracting(TarArchiveEntry::getLinkName)
        .containsExactlyInAnyOrder("" + secret, "" + secret.getParent(), "v1/server");
  }

  @Test
  void aDirectoryOnAClassPathContributesOnlyItsJars() throws Exception {
    write(directory.resolve("lib/server.jar"), 10);
    write(directory.resolve("lib/notes.txt"), 10);
    write(directory.resolve("lib/old/server.jar"), 10);
    files.allowCode(folder + "/../lib");
    assertThat(files.rewrite(folder + "/../lib/*")).isEqualTo("/run-1/files/0-lib/*");
    assertThat(archive()).containsOnlyKeys("files/", "files/0-lib/", "files/0-lib/server.jar");
  }

  @Test
  void theSizeLimitAppliesToTheSumOfAllUploads() throws Exception {
    write(folder.resolve("start.sh"), 500);
    Path program = write(directory.resolve("server"), 600);
    files.allowCode(program.toString());
    var _ = files.rewrite(folder + "/start.sh " + program);
    assertThatThrownBy(files::collect).hasMessageContainingAll("the limit is", program.toString());
  }

  @Test
  void theHomeDirectoryIsNeverUploaded() {
    Path home = Path.of(System.getProperty("user.home"));
    assumeTrue(Files.isDirectory(home) && home.getNameCount() > 0, "no home directory");
    files.allow(home, _ -> false);
    var _ = files.rewrite(home + "/start.sh");
    assertThatThrownBy(files::collect).hasMessageContaining("your home directory");
  }

  @Test
  void otherUsersOfAHostCannotChangeUploadedFiles() throws Exception {
    Path script = write(folder.resolve("start.sh"), 10);
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxrwxrw-"));
    var _ = files.rewrite(script.toString());
    TarArchiveEntry entry = Objects.requireNonNull(archive().get(COPY + "/start.sh"));
    assertThat(Integer.toOctalString(entry.getMode())).isEqualTo("754");
    assertThat(entry.getLongUserId()).isZero();
  }

  @Test
  void architecturesAreReadFromElfHeaders() throws Exception {
    Path script = Files.writeString(folder.resolve("start.sh"), "exec ./server-$(uname -m)\n");
    assertThat(script.toFile().setExecutable(true)).isTrue();
    var _ = files.rewrite(script.toString());
    assertThat(files.collect().architectures()).as("a script runs anywhere").isEmpty();
    Path intel = executable("server-x86_64", 62);
    Path arm = executable("server-aarch64", 183);
    assertThat(files.collect().architectures())
        .containsEntry("x86_64", intel)
        .containsEntry("aarch64", arm);
  }

  private Path executable(String name, int machine) throws IOException {
    byte[] head = new byte[64];
    System.arraycopy(new byte[] {0x7f, 'E', 'L', 'F'}, 0, head, 0, 4);
    head[18] = (byte) machine;
    Path program = Files.write(folder.resolve(name), head);
    assertThat(program.toFile().setExecutable(true)).isTrue();
    return program;
  }
}
