package dev.faultline.harness;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import dev.faultline.harness.system.SimulatedSystem;
import dev.faultline.raft.log.DiskDirectory;
import dev.faultline.raft.node.NodeRuntime;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.Timer;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

/**
 * What is simulated asks nobody but its machine for time, chance, threads, files and sockets, and
 * nothing that a run is made of has an order that differs from JVM to JVM.
 */
@AnalyzeClasses(packages = "dev.faultline", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("nightly")
class SimulationArchitectureTest {

  @ArchTest
  static final ArchRule NOTHING_IS_ASKED_OF_THE_REAL_WORLD =
      noClasses()
          .that(describe("are simulated", SimulationArchitectureTest::isSimulated))
          .should()
          .dependOnClassesThat(
              resideInAnyPackage("java.nio.channels", "java.net.http", "io.netty..")
                  .or(
                      belongToAnyOf(
                          Thread.class,
                          Executors.class,
                          ForkJoinPool.class,
                          Timer.class,
                          Clock.class,
                          Random.class,
                          SecureRandom.class,
                          ThreadLocalRandom.class,
                          UUID.class,
                          File.class,
                          FileInputStream.class,
                          FileOutputStream.class,
                          RandomAccessFile.class,
                          Files.class,
                          Socket.class,
                          ServerSocket.class,
                          InetAddress.class,
                          DiskDirectory.class,
                          NodeRuntime.class)))
          .orShould()
          .callMethod(System.class, "nanoTime")
          .orShould()
          .callMethod(System.class, "currentTimeMillis")
          .orShould()
          .callMethod(System.class, "identityHashCode", Object.class)
          .orShould()
          .callMethod(Math.class, "random");

  /**
   * A seed would not repeat its run. Where there are several elements, use {@code List.of}, {@code
   * EnumSet}, or a {@code LinkedHashMap} or {@code LinkedHashSet}, also for copies.
   */
  @ArchTest
  static final ArchRule NO_SET_OR_MAP_HAS_AN_ORDER_THAT_A_JVM_DRAWS =
      noClasses()
          .that()
          .resideOutsideOfPackage("dev.faultline.checkers..")
          .should()
          .accessTargetWhere(
              describe(
                  "makes a set or map of no order", SimulationArchitectureTest::makesUnordered));

  /** Everything else asks the description of the system, or its {@code Simulator}. */
  @ArchTest
  static final ArchRule THE_SIMULATOR_IS_CHOSEN_IN_ONE_PLACE =
      noClasses()
          .that()
          .doNotHaveSimpleName("SystemAdapter")
          .should(
              ArchCondition.from(
                  describe(
                      "test whether a system is a SimulatedSystem",
                      (JavaClass type) ->
                          type.getInstanceofChecks().stream()
                              .anyMatch(check ->
                                  check.getRawType().isEquivalentTo(SimulatedSystem.class)))));

  private static boolean makesUnordered(JavaAccess<?> access) {
    if (!(access.getTarget() instanceof CodeUnitAccessTarget target)) {
      return false;
    }
    int parameters = target.getRawParameterTypes().size();
    String name = target.getName();
    if (target.getOwner().isEquivalentTo(Collectors.class)) {
      return switch (name) {
        case "toSet", "toUnmodifiableSet", "toUnmodifiableMap" -> true;
        case "toMap" -> parameters < 4; // The fourth makes the map.
        case "groupingBy" -> parameters < 3;
        default -> false;
      };
    }
    boolean map = target.getOwner().isEquivalentTo(Map.class);
    if (!map && !target.getOwner().isEquivalentTo(Set.class)) {
      return false;
    }
    return switch (name) {
      case "copyOf", "ofEntries" -> true;
      case "of" ->
          parameters > (map ? 2 : 1)
              || target.getRawParameterTypes().stream().anyMatch(JavaClass::isArray);
      default -> false;
    };
  }

  private static boolean isSimulated(JavaClass type) {
    String name = type.getSimpleName();
    return switch (type.getPackageName()) {
      case "dev.faultline.harness.simulation" -> true;
      case "dev.faultline.harness.simulation.bundled" ->
          !name.equals("BundledServer"); // It starts processes.
      case "dev.faultline.harness.system" -> name.startsWith("Simulated");
      default -> false;
    };
  }
}
