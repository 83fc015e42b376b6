package dev.faultline.harness.linux;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgramInvocationTest {

  private static final Path HOME = Path.of("/private/home");

  @TempDir private Path folder;

  private List<String> environment(String script, String... given) throws IOException {
    Path file = Files.writeString(folder.resolve("node.sh"), script);
    return new ProgramInvocation(List.of(file.toString()), List.of(given)).environment(HOME);
  }

  @Test
  void homeIsSetOnlyForAScriptThatRefersToIt() throws IOException {
    assertThat(environment("touch $HOME/a")).containsExactly("HOME=" + HOME);
    assertThat(environment("touch ~/a")).containsExactly("HOME=" + HOME);
    assertThat(environment("touch ~/a", "HOME=/var/tmp")).containsExactly("HOME=/var/tmp");
    assertThat(environment("exec server")).isEmpty();
  }

  @Test
  void librariesCountAsCodeButLeftoverFilesDoNot() throws IOException {
    Path jar = Files.createFile(folder.resolve("server.jar"));
    Path libraries = Files.createDirectory(folder.resolve("lib"));
    Path leftover = Files.createFile(folder.resolve("server.pid"));
    ProgramInvocation program =
        new ProgramInvocation(
            List.of("/bin/sh", jar.toString(), "--pid=" + leftover, "--cache=" + folder),
            List.of("LD_LIBRARY_PATH=" + libraries));
    assertThat(program.codePaths()).containsOnly(Path.of("/bin/sh"), jar, libraries);
  }
}
