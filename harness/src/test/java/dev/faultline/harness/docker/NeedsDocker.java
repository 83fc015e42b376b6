package dev.faultline.harness.docker;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.faultline.harness.EnvironmentException;
import java.io.IOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Skips tests where no container engine answers, and says what is missing and how to get it. */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(NeedsDocker.EngineAnswers.class)
public @interface NeedsDocker {

  /** Asks the engine, once for each class or method that needs it. */
  final class EngineAnswers implements ExecutionCondition {

    private static boolean hasImages;

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
      try {
        Engine engine = Engine.connect();
        makeImages(engine);
        return ConditionEvaluationResult.enabled("engine " + engine.version() + " answers");
      } catch (EnvironmentException e) {
        return ConditionEvaluationResult.disabled(String.valueOf(e.getMessage()));
      }
    }

    /** Test classes run in several processes, which must not make the same images at a time. */
    private static synchronized void makeImages(Engine engine) {
      if (hasImages) {
        return;
      }
      hasImages = true;
      try (var lock = FileChannel.open(Path.of("target", "images.lock"), CREATE, WRITE);
          var _ = lock.lock()) {
        Images images = new Images(new EngineImages(engine.client(), _ -> {}), _ -> {});
        images.ensure(Pod.IMAGE, Optional.of(Pod.IMAGE_RECIPE));
        images.ensure("faultline/etcd:latest", Optional.of("etcd"));
        images.ensure("faultline/raft-server:latest", Optional.of("raft"));
      } catch (IOException | EnvironmentException _) {
        // A test that lacks an image tells what is wrong.
      }
    }
  }
}
