package dev.faultline.harness.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.dockerjava.api.DockerClient;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.compose.ComposeFile;
import dev.faultline.harness.compose.Service;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImagesTest {

  private static final Optional<String> OURS = Optional.of("raft");
  private static final Optional<String> ETCD = Optional.of("etcd");

  private final Fake sources = new Fake();
  private final List<String> remarks = new ArrayList<>();
  private final Images images = new Images(sources, remarks::add);

  @Test
  void aCurrentImageIsNotRebuilt() throws Exception {
    sources.local = true;
    sources.current = true;
    images.ensure("x/raft", OURS);
    images.ensure("x/etcd", ETCD);
    images.ensure("somebody/else", Optional.empty());
    assertThat(sources.done).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "faultline/net:latest,                  faultline/net:latest",
    "faultline/etcd,                        faultline/etcd",
    "docker.io/faultline/raft-server,       faultline/raft-server",
    "index.docker.io/faultline/net:latest,  faultline/net:latest",
    "registry-1.docker.io/faultline/net,    faultline/net"
  })
  void aMissingImageOfOursIsBuiltWhoeverNamesIt(String reference, String recipe) throws Exception {
    images.ensure(reference, Optional.empty());
    assertThat(sources.done).containsExactly("build " + recipe + ": " + reference);

    sources.done.clear();
    sources.builds = false; // The library, or the image of Faultline.
    assertThatThrownBy(() -> images.ensure(reference, Optional.of(recipe)))
        .isInstanceOf(EnvironmentException.class)
        .hasMessageEndingWith("docker/build-images " + recipe);
    assertThat(sources.done).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"faultline/etcd:3.4.23", "faultline/raft-server:0.1.0", "faultline/net@sha256:0123"})
  void anotherVersionIsNeitherBuiltNorPulled(String reference) {
    assertThatThrownBy(() -> images.ensure(reference, Optional.empty()))
        .hasMessageEndingWith("docker/build-images " + reference);
    assertThat(sources.done).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"somebody/else", "faultline-test/store", "localhost:5000/faultline/net"})
  void anyOtherMissingImageIsPulled(String reference) throws Exception {
    images.ensure(reference, Optional.empty());
    assertThat(sources.done).containsExactly("pull " + reference);
  }

  @Test
  void aStaleImageIsRebuilt() throws Exception {
    sources.local = true;
    images.ensure("x/raft", OURS);
    images.ensure("x/net", Optional.of("net"));
    assertThat(sources.done).containsExactly("build raft: x/raft", "build net: x/net");
    assertThat(remarks).isEmpty();
  }

  @Test
  void ourServerAsItIsDoesWhereItCannotBeBroughtUpToDate() throws Exception {
    sources.local = true;
    sources.fails = true;
    images.ensure("x/raft", OURS);
    assertThat(remarks)
        .singleElement()
        .asString()
        .contains("x/raft", "may be out of date", "no compiler");
  }

  @Test
  void anUnavailableImageIsAnError() {
    sources.fails = true;
    assertThatThrownBy(() -> images.ensure("faultline/raft-server", OURS))
        .isInstanceOf(EnvironmentException.class)
        .hasMessageContaining("no compiler");
    assertThat(sources.done)
        .as("a pull would hide why")
        .containsExactly("build faultline/raft-server: faultline/raft-server");
  }

  @Test
  void theImageOfABuiltServiceIsNotPulled(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("c.yaml"), "services: {app: {build: .}}");
    Service service = ComposeFile.read(file, List.of()).services().values().iterator().next();
    assertThatThrownBy(() -> images.ensure(service)).hasMessageContaining("docker compose build");
    assertThat(sources.done).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"store, store:latest", "host:5000/store, host:5000/store:latest", "store:7, store:7"})
  void aPullNamesOneTag(String written, String pulled) {
    DockerClient engine =
        (DockerClient)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DockerClient.class},
                (_, method, arguments) -> {
                  throw new IllegalStateException(method.getName() + "(" + arguments[0] + ")");
                });
    assertThatThrownBy(() -> new EngineImages(engine, _ -> {}).pull(written))
        .hasMessageContaining("pullImageCmd(" + pulled + ")");
  }

  private static final class Fake implements Images.Sources {

    private final List<String> done = new ArrayList<>();
    private boolean local;
    private boolean builds = true;
    private boolean fails;
    private boolean current;

    @Override
    public boolean isCurrent(String recipe, String reference) {
      return current;
    }

    @Override
    public boolean isLocal(String reference) {
      return local;
    }

    @Override
    public boolean canBuild() {
      return builds;
    }

    @Override
    public void build(String recipe, String reference) throws EnvironmentException {
      done.add("build " + recipe + ": " + reference);
      if (fails) {
        throw new EnvironmentException("no compiler", "get one");
      }
    }

    @Override
    public void pull(String reference) {
      done.add("pull " + reference);
    }
  }
}
