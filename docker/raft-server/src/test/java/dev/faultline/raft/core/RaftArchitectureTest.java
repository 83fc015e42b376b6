package dev.faultline.raft.core;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import java.util.Scanner;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.Timer;
import java.util.TimerTask;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.zip.CRC32C;

/** The rules on what protocols may touch, and on who may know which protocol there is. */
@AnalyzeClasses(
    packages = "dev.faultline.raft",
    importOptions = RaftArchitectureTest.WithoutTests.class)
@ArchTag("nightly")
class RaftArchitectureTest {

  /** Leaves out the tests: whatever lies where this class does, be it built by Maven or not. */
  static final class WithoutTests implements ImportOption {

    private static final Location TESTS =
        Location.of(RaftArchitectureTest.class.getProtectionDomain().getCodeSource().getLocation());

    @Override
    public boolean includes(Location location) {
      return !location.asURI().toString().startsWith(TESTS.asURI().toString());
    }
  }

  private static final String RAFT = "dev.faultline.raft.core";
  private static final String DEVIATION = "dev.faultline.raft.deviation";
  private static final String SERVER = "dev.faultline.raft.server";

  private static final String PAXOS = "dev.faultline.raft.paxos";
  private static final String MULTI_PAXOS = "dev.faultline.raft.multipaxos";

  /** The protocols, the seam that they fit into, and the parts that they are made of. */
  private static final String[] PROTOCOLS = {
    RAFT, PAXOS, MULTI_PAXOS, "dev.faultline.raft.consensus", "dev.faultline.raft.requests"
  };

  /** The packages whose objects a simulator steps. */
  private static final String[] STEPPED = {
    RAFT,
    PAXOS,
    MULTI_PAXOS,
    "dev.faultline.raft.consensus",
    "dev.faultline.raft.requests",
    "dev.faultline.raft.node",
    "dev.faultline.raft.log",
    "dev.faultline.raft.kv",
    "dev.faultline.raft.lease",
    "dev.faultline.raft.etcd"
  };

  /** The classes in these packages that step nodes with threads, disks and sockets. */
  private static final Set<String> DRIVERS =
      Set.of("NodeRuntime", "NodeConfig", "NodeLoop", "DiskWriter", "Intake", "DiskDirectory");

  /** No clock, thread, random number, file or socket can be had with these alone. */
  @ArchTest
  static final ArchRule protocolsArePure =
      classes()
          .that()
          .resideInAnyPackage(PROTOCOLS)
          .should()
          .onlyDependOnClassesThat(
              resideInAnyPackage(PROTOCOLS)
                  .or(
                      resideInAnyPackage(
                          "java.lang",
                          "java.lang.invoke",
                          "java.lang.runtime",
                          "java.util",
                          "java.util.function",
                          "java.util.stream",
                          "org.jspecify.annotations"))
                  .or(
                      belongToAnyOf(
                          Duration.class,
                          ByteBuffer.class,
                          CRC32C.class,
                          Charset.class,
                          StandardCharsets.class))
                  .and(
                      not(
                          belongToAnyOf(
                              System.class,
                              Thread.class,
                              ThreadLocal.class,
                              Runtime.class,
                              Process.class,
                              ProcessBuilder.class,
                              Random.class,
                              SplittableRandom.class,
                              UUID.class,
                              Timer.class,
                              TimerTask.class,
                              Scanner.class,
                              ServiceLoader.class))));

  @ArchTest
  static final ArchRule protocolsDrawNoRandomNumbers =
      noClasses().that().resideInAnyPackage(PROTOCOLS).should().callMethod(Math.class, "random");

  @ArchTest
  static final ArchRule onlyTheServersWiringKnowsAProtocol =
      noClasses()
          .that()
          .resideOutsideOfPackages(RAFT, PAXOS, MULTI_PAXOS, DEVIATION, SERVER)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(RAFT, PAXOS, MULTI_PAXOS, DEVIATION);

  @ArchTest
  static final ArchRule protocolsKnowNoDeviations =
      noClasses()
          .that()
          .resideInAnyPackage(PROTOCOLS)
          .should()
          .dependOnClassesThat()
          .resideInAPackage(DEVIATION);

  @ArchTest
  static final ArchRule protocolsDoNotKnowEachOther =
      noClasses()
          .that()
          .resideInAnyPackage(PAXOS, MULTI_PAXOS)
          .should()
          .dependOnClassesThat()
          .resideInAPackage(RAFT);

  @ArchTest
  static final ArchRule steppedNodesHaveNoThreadClockDiskSocketOrChance =
      noClasses()
          .that(resideInAnyPackage(STEPPED).and(not(describe("drive", c -> isDriver(c)))))
          .should()
          .dependOnClassesThat(
              resideInAnyPackage("java.net", "java.nio.channels", "io.netty..")
                  .or(
                      belongToAnyOf(
                          Thread.class,
                          Executor.class,
                          Executors.class,
                          Timer.class,
                          Clock.class,
                          Instant.class,
                          Files.class,
                          Random.class,
                          SecureRandom.class,
                          SplittableRandom.class,
                          UUID.class)))
          .orShould()
          .callMethod(System.class, "nanoTime")
          .orShould()
          .callMethod(System.class, "currentTimeMillis")
          .orShould()
          .callMethod(Math.class, "random");

  private static boolean isDriver(JavaClass type) {
    String outermost = type.getName().replaceFirst("\\$.*", "");
    return DRIVERS.contains(outermost.substring(outermost.lastIndexOf('.') + 1));
  }
}
