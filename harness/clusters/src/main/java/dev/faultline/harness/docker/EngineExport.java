package dev.faultline.harness.docker;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.image.ImageReference;
import dev.faultline.harness.oci.ImageEngine;
import dev.faultline.harness.oci.ImageStore;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.Consumer;

/** Exports images from the container engine, to which it connects only when asked for one. */
public record EngineExport(Consumer<String> progress) implements ImageEngine {
  @Override
  public String ensure(ImageReference reference) throws EnvironmentException {
    String name = reference.name();
    Engine engine;
    try {
      engine = Engine.connect();
    } catch (EnvironmentException e) {
      throw new EnvironmentException(
          "cannot obtain the image " + name + ": " + e.what(),
          "Make Docker available ('%s' checks it), or set %s to an archive from 'docker save'."
              .formatted(ShellCommand.of(List.of("doctor")), ImageStore.ARCHIVES_VARIABLE),
          e);
    }
    if (reference.mayPull()) {
      new Images(new EngineImages(engine.client(), progress), progress)
          .ensure(name, reference.recipe());
    }
    return engine
        .imageId(name)
        .orElseThrow(() ->
            new EnvironmentException(
                "the image " + name + " does not exist locally",
                "Build it first, for example with 'docker compose build'."));
  }

  @Override
  public InputStream export(String id) throws IOException {
    try {
      return Engine.connect().client().saveImageCmd(id).exec();
    } catch (EnvironmentException | RuntimeException e) { // From the client or its transport.
      throw new IOException("the container engine did not export it: " + e.getMessage(), e);
    }
  }
}
