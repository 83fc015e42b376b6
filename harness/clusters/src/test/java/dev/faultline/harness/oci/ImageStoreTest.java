package dev.faultline.harness.oci;

import static dev.faultline.harness.oci.TestTar.digest;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import dev.faultline.harness.BoundedCache;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.image.ImageConfiguration;
import dev.faultline.harness.image.ImageReference;
import dev.faultline.harness.image.UnpackedImage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImageStoreTest {
  private static final int CACHE_BYTES = 1 << 20;

  @TempDir Path directory;
  private final List<String> progress = new CopyOnWriteArrayList<>();
  private final List<Path> archives = new ArrayList<>();
  private byte[] inEngine = new byte[0];

  private BoundedCache cache() {
    return new BoundedCache(directory.resolve("cache"), CACHE_BYTES);
  }

  private UnpackedImage load(String name) throws EnvironmentException {
    return load(name, Optional.empty());
  }

  private UnpackedImage load(String name, Optional<String> preferred) throws EnvironmentException {
    ImageEngine engine =
        new ImageEngine() {
          @Override
          public String ensure(ImageReference reference) {
            return digest(inEngine);
          }

          @Override
          public InputStream export(String id) {
            return new ByteArrayInputStream(inEngine);
          }
        };
    return new ImageStore(cache(), archives, engine, progress::add)
        .load(new ImageReference(name, Optional.empty(), false), preferred);
  }

  private String write(byte[] archive) throws IOException {
    return Files.write(directory.resolve("image.tar"), archive).toString();
  }

  private static byte[] layer(String version) throws IOException {
    return new TestTar().file("version", version).toBytes();
  }

  private static byte[] json(String format, Object... values) {
    return format.replace('\'', '"').formatted(values).getBytes(UTF_8);
  }

  private static byte[] configuration(String architecture, byte[] layer) {
    return json(
        """
        {'os': 'linux', 'architecture': '%s', 'rootfs': {'diff_ids': ['%s']},
         'config': {'Entrypoint': ['/entry'], 'Cmd': ['serve'], 'Env': ['A=b=c'], 'User': 'db',
                    'WorkingDir': '', 'Volumes': {'/data/': {}}, 'ExposedPorts': null,
                    'Healthcheck': {'Test': ['CMD', 'ping'], 'Interval': 2000000000}}}
        """,
        architecture, digest(layer));
  }

  /** Adds a blob, and returns its digest. */
  private static String blob(TestTar archive, byte[] content) throws IOException {
    archive.file("blobs/" + digest(content).replace(':', '/'), content);
    return digest(content);
  }

  private static byte[] saved(byte[] configuration, byte[] layer) throws IOException {
    String name = digest(configuration).substring("sha256:".length()) + ".json";
    return new TestTar()
        .file("1/layer.tar", layer)
        .symbolicLink("2/layer.tar", "../1/layer.tar")
        .file(name, configuration)
        .file(
            "./manifest.json",
            json("[{'Config': '%s', 'RepoTags': ['app:latest'], 'Layers': ['2/layer.tar']}]", name))
        .toBytes();
  }

  private static byte[] saved(String version) throws IOException {
    return saved(configuration("amd64", layer(version)), layer(version));
  }

  private static byte[] gzip(byte[] content) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(content);
    }
    return bytes.toByteArray();
  }

  @Test
  void theConfigurationFollowsTheRulesOfDockerRun() throws Exception {
    ImageConfiguration image = load(write(saved("1"))).configuration();

    assertThat(image.commandLine(List.of(), List.of())).containsExactly("/entry", "serve");
    assertThat(image.commandLine(List.of(), List.of("x"))).containsExactly("/entry", "x");
    assertThat(image.commandLine(List.of("sh"), List.of())).containsExactly("sh");
    assertThat(image.commandLine(List.of(""), List.of("x"))).containsExactly("x");
    assertThat(image.environment()).isEqualTo(Map.of("A", "b=c"));
    assertThat(image.user()).isEqualTo("db");
    assertThat(image.workingDirectory()).isEqualTo("/");
    assertThat(image.volumes()).containsExactly("/data");
    assertThat(image.healthCheck().orElseThrow().interval()).hasSeconds(2);
  }

  @Test
  void aDigestIsUnpackedOnceWhateverItsSource() throws Exception {
    inEngine = saved("1");
    Callable<UnpackedImage> fromEngine = () -> load("app");
    try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
      for (Future<UnpackedImage> image : threads.invokeAll(Collections.nCopies(4, fromEngine))) {
        assertThat(image.get().root().resolve("version")).hasContent("1");
      }
    }
    assertThat(progress).containsOnlyOnce("reading the image app");

    assertThat(load(write(gzip(saved("1")))).digest())
        .isEqualTo(load(write(saved("1"))).digest())
        .isEqualTo(digest(configuration("amd64", layer("1"))));
    assertThat(progress).filteredOn(line -> line.startsWith("unpacking")).hasSize(1);
  }

  @Test
  void aCachedDigestOutlivesItsTag() throws Exception {
    inEngine = saved("1");
    String old = load("app").digest();
    inEngine = saved("2");

    assertThat(load("app").root().resolve("version")).hasContent("2");
    assertThat(load("app", Optional.of(old)).digest()).isEqualTo(old);
    assertThat(load("app@" + old).digest()).isEqualTo(old);
    assertThat(load("app", Optional.of(digest(new byte[0])))).isEqualTo(load("app"));
  }

  @Test
  void listedArchivesAreSearchedBeforeTheEngine() throws Exception {
    inEngine = saved("engine");
    archives.add(Path.of(write(saved("archive"))));

    assertThat(load("docker.io/library/app").root().resolve("version")).hasContent("archive");
    assertThat(load("app:2").root().resolve("version")).hasContent("engine");
  }

  @Test
  void anOciArchiveIsSearchedByNameAndPlatform() throws Exception {
    TestTar archive = new TestTar();
    List<String> manifests = new ArrayList<>();
    for (String architecture : List.of("arm64", "amd64", "amd64")) {
      byte[] layer = layer("" + manifests.size());
      manifests.add(
          blob(
              archive,
              json(
                  "{'config': {'digest': '%s'}, 'layers': [{'digest': '%s'}]}",
                  blob(archive, configuration(architecture, layer)), blob(archive, gzip(layer)))));
    }
    String platforms =
        blob(
            archive,
            json(
                "{'manifests': [{'digest': '%s'}, {'digest': '%s'}, {'digest': 'sha256:absent'}]}",
                manifests.get(0), manifests.get(1)));
    String named = "{'digest': '%s', 'annotations': {'org.opencontainers.image.ref.name': '%s'}}";
    archive.file(
        "index.json",
        json(
            "{'manifests': [%1$s, %1$s]}".formatted(named),
            platforms,
            "app:1",
            manifests.get(2),
            "app:2"));
    String file = write(archive.toBytes());

    assertThat(load(file + ":app:1").root().resolve("version")).hasContent("1");
    assertThat(load(file + ":app:2").root().resolve("version")).hasContent("2");
    assertThatThrownBy(() -> load(file)).hasMessageContaining("several images: app:1, app:2");
    assertThatThrownBy(() -> load(file + ":app:3")).hasMessageContaining("no image of that name");
  }

  @Test
  void anUnusableArchiveIsExplainedAndLeavesNothingInTheCache() throws Exception {
    byte[] configuration = configuration("amd64", layer("1"));
    byte[] large = layer("x".repeat(CACHE_BYTES));
    String edited = new String(saved("1"), UTF_8).replace("serve", "crash");

    assertRefused("text\n".repeat(500).getBytes(UTF_8), "not a tar archive");
    assertRefused(Arrays.copyOf(saved("1"), 1000), "truncated");
    assertRefused(Arrays.copyOf(gzip(saved("1")), 100), "truncated");
    assertRefused(layer("1"), "no image manifest");
    assertRefused(new TestTar().file("manifest.json", "[{").toBytes(), "not valid JSON");
    assertRefused(edited.getBytes(UTF_8), ".json does not match its checksum");
    assertRefused(saved(configuration, layer("2")), "layer 1 of 1 does not match its checksum");
    assertRefused(saved(configuration, HexFormat.of().parseHex("28b52ffd")), "truncated");
    assertRefused(saved(configuration("arm64", layer("1")), layer("1")), "it is for linux/arm64");
    assertRefused(saved(configuration("amd64", large), gzip(large)), ImageStore.SIZE_VARIABLE);
    assertRefused(gzip(large), ImageStore.SIZE_VARIABLE);
    assertThat(cache().directory().toFile().list()).containsOnly(".lock");
  }

  private void assertRefused(byte[] archive, String message) {
    assertThatThrownBy(() -> load(write(archive)))
        .isInstanceOf(EnvironmentException.class)
        .hasMessageContaining(message);
  }

  @Test
  void aMissingFileInTheCacheIsDetected() throws Exception {
    Path root = load(write(saved("1"))).root();
    CachedImage cached = new CachedImage(root.resolveSibling(""));
    assertThat(cached.isIntact()).isTrue();

    Files.delete(root.resolve("version"));
    assertThat(cached.isIntact()).isFalse();
  }

  @Test
  void zstdLayersMayEndWithSkippableFrames() throws Exception {
    ByteArrayOutputStream chunked = new ByteArrayOutputStream();
    chunked.writeBytes(Zstd.compress(layer("1")));
    chunked.writeBytes(HexFormat.of().parseHex("502a4d180100000000"));
    byte[] archive = saved(configuration("amd64", layer("1")), chunked.toByteArray());

    assertThat(load(write(Zstd.compress(archive))).root().resolve("version")).hasContent("1");
  }

  @Test
  void anArchiveFromAnotherPlatformIsSearchedByVariantAndDigest() throws Exception {
    TestTar archive = new TestTar();
    List<String> manifests = new ArrayList<>();
    for (String variant : List.of("v8", "v3", "")) {
      byte[] layer = layer("level " + variant);
      String layerDigest = blob(archive, layer);
      String configuration =
          blob(
              archive,
              json(
                  "{'os': 'linux', 'architecture': '%s', 'variant': '%s', 'rootfs': {'diff_ids': ['%s']}}",
                  manifests.isEmpty() ? "arm64" : "amd64", variant, layerDigest));
      if (manifests.isEmpty()) {
        archive.file(
            "manifest.json",
            json(
                "[{'Config': 'blobs/%s', 'RepoTags': ['app:1'], 'Layers': ['blobs/%s']}]",
                configuration.replace(':', '/'), layerDigest.replace(':', '/')));
      }
      manifests.add(
          blob(
              archive,
              json(
                  "{'config': {'digest': '%s'}, 'layers': [{'digest': '%s'}]}",
                  configuration, layerDigest)));
    }
    String index =
        blob(
            archive,
            json(
                "{'manifests': [{'digest': '%s'}, {'digest': '%s'}, {'digest': '%s'}]}",
                manifests.toArray()));
    archive.file(
        "index.json",
        json(
            "{'manifests': [{'digest': '%s', 'annotations': {'io.containerd.image.name': 'app:1'}}]}",
            index));
    String file = write(archive.toBytes());

    for (String name : List.of("", ":app:1", ":app:1@" + index, ":app@" + index)) {
      assertThat(load(file + name).root().resolve("version")).hasContent("level ");
    }
    assertThat(load(file + ":app@" + manifests.get(1)).root().resolve("version"))
        .hasContent("level v3");
    assertThatThrownBy(() -> load(file + ":app:1@" + digest(new byte[0])))
        .hasMessageContaining("no image of that name");
  }
}
