package dev.faultline.harness.unmodified;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ServiceLoader;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A simulated process must find the same facilities as one in a plain JVM. */
class PlatformIT {

  static final class Inspector {
    public static void main(String[] unused) {
      System.out.println(
          ServiceLoader.load(ToolProvider.class).stream()
              .map(tool -> tool.get().name())
              .sorted()
              .toList());
      System.out.println("jar " + ToolProvider.findFirst("jar").isPresent());
      System.out.println("compiler " + (javax.tools.ToolProvider.getSystemJavaCompiler() != null));
      System.out.println("PATH " + System.getenv().containsKey("PATH"));
      var system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
      System.out.println("open files " + (system.getOpenFileDescriptorCount() > 0));
    }
  }

  @Tag("nightly")
  @Test
  void toolsEnvironmentAndBeansMatchAPlainJvm(@TempDir Path directory) throws Exception {
    assertThat(SimulatedProgram.run(Inspector.class, 1, directory))
        .isEqualTo(SimulatedProgram.runInPlainJvm(Inspector.class, directory))
        .contains("jar true");
  }
}
