package dev.faultline.harness;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;
import dev.faultline.checkers.About;
import dev.faultline.harness.campaign.CampaignPlan;
import dev.faultline.harness.campaign.Resumption;
import dev.faultline.harness.confirm.Confirmation;
import dev.faultline.harness.hunt.Hunt;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.etcd.EtcdServer;
import dev.faultline.harness.system.file.Systems;
import dev.faultline.harness.system.model.SystemAdapter;
import dev.faultline.results.LockFile;
import dev.faultline.results.migration.FormerNames;
import java.io.FileOutputStream;
import java.io.FileWriter;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.nio.file.Files;
import java.util.stream.Stream;

/** Enforces the direction of dependencies between modules and between packages. */
@AnalyzeClasses(packages = "dev.faultline", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("nightly")
class ArchitectureTest {

  private static final String SYSTEM = "dev.faultline.harness.system";

  @ArchTest
  static final ArchRule MODULES_ARE_LAYERED =
      layeredArchitecture()
          .consideringOnlyDependenciesInAnyPackage("dev.faultline..")
          .layer("harness")
          .definedBy("dev.faultline.harness..")
          .layer("workloads")
          .definedBy("dev.faultline.workloads..")
          .layer("nemeses")
          .definedBy("dev.faultline.nemeses..")
          .layer("results")
          .definedBy("dev.faultline.results..")
          .layer("checkers")
          .definedBy("dev.faultline.checkers..")
          .layer("raft-server")
          .definedBy("dev.faultline.raft..")
          .whereLayer("harness")
          .mayNotBeAccessedByAnyLayer()
          .whereLayer("workloads")
          .mayOnlyBeAccessedByLayers("harness")
          .whereLayer("nemeses")
          .mayOnlyBeAccessedByLayers("harness")
          .whereLayer("results")
          .mayOnlyBeAccessedByLayers("harness")
          .whereLayer("raft-server")
          .mayOnlyBeAccessedByLayers("harness")
          .whereLayer("checkers")
          .mayOnlyBeAccessedByLayers("harness", "workloads", "nemeses", "results");

  /** Treats each package directly below the harness, with its subpackages, as one unit. */
  @ArchTest
  static final ArchRule HARNESS_PACKAGE_TREES_HAVE_NO_CYCLES =
      slices().matching("dev.faultline.harness.(*)..").should().beFreeOfCycles();

  @ArchTest
  static final ArchRule PACKAGES_HAVE_NO_CYCLES =
      slices().matching("dev.faultline.(**)").should().beFreeOfCycles();

  /**
   * The classes that read stored events, kinds or options, and those that compute checksums of
   * them.
   */
  private static final String READERS =
      "LogsChecker|StatsChecker|FaultObservations|Liveness|FindingKinds|GivenOptions|StoredOptions"
          + "|StoredScenario|RegressionFile|CampaignFile|CampaignCell|Reproducer|Identity|Harm"
          + "|FindingIds";

  /**
   * {@code FormerNames} is exempt: it must never be stored, so it is passed on with the findings.
   */
  @ArchTest
  static final ArchRule ONLY_READERS_USE_THE_MIGRATION =
      ArchRuleDefinition.noClasses()
          .that(not(resideInAnyPackage("..migration..")))
          .and(not(nameMatching(".*\\.(" + READERS + ")(\\$.*)?")))
          .should()
          .dependOnClassesThat(
              resideInAnyPackage("dev.faultline..migration").and(not(type(FormerNames.class))));

  /**
   * A checker records a former kind, because it depends on the evidence. Only identifiers use it.
   */
  @ArchTest
  static final ArchRule ONLY_KINDS_DEPEND_ON_A_FORMER_KIND =
      ArchRuleDefinition.noClasses()
          .that(not(nameMatching(".*\\.(FindingKinds|RecordedHistories)")))
          .should()
          .callMethod(About.class, "formerly");

  /**
   * JUnit tests and campaigns use typed options, so the modules below the command line need no
   * parser.
   */
  @ArchTest
  static final ArchRule ONLY_THE_COMMAND_LINE_PARSES_ARGUMENTS =
      ArchRuleDefinition.noClasses()
          .that()
          .resideInAPackage("dev.faultline.harness..")
          .and()
          .resideOutsideOfPackages(harness("cli"))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("picocli..", "dev.faultline.harness.cli..");

  /** {@code CheckTraining} is exempt, because its purpose is to load the classes of the parser. */
  @ArchTest
  static final ArchRule NO_COMMAND_EXECUTES_A_COMMAND_LINE =
      ArchRuleDefinition.noClasses()
          .that()
          .resideInAnyPackage(harness("cli"))
          .and()
          .haveNameNotMatching(".*\\.(Main|CheckTraining)")
          .should()
          .callMethodWhere(
              target(owner(nameMatching(".*\\.cli\\.Main|picocli\\.CommandLine")))
                  .and(target(name("execute"))));

  /** Locking, resuming and choosing runs belong to the modules series and diagnosis. */
  @ArchTest
  static final ArchRule COMMANDS_DO_NOT_ORCHESTRATE_SERIES =
      ArchRuleDefinition.noClasses()
          .that()
          .resideInAnyPackage(harness("cli"))
          .should()
          .dependOnClassesThat()
          .belongToAnyOf(
              LockFile.class, Hunt.class, CampaignPlan.class, Resumption.class, Confirmation.class);

  /** Invalid options must be reported before anything contacts Docker, a host or a process. */
  @ArchTest
  static final ArchRule OPTION_PARSING_USES_NO_CLUSTER =
      ArchRuleDefinition.noClasses()
          .that()
          .resideInAnyPackage(harness("scenario", "compose"))
          .should()
          .dependOnClassesThat(
              resideInAnyPackage(harness("docker", "ssh", "process", "existing", "proxy", "disk"))
                  .or(resideInAnyPackage("org.testcontainers..")));

  /** These packages use a cluster only through the interfaces in {@code harness/system-model}. */
  @ArchTest
  static final ArchRule FAULTS_AND_SEARCHES_DO_NOT_DEPEND_ON_A_CLUSTER_KIND =
      ArchRuleDefinition.noClasses()
          .that()
          .resideInAnyPackage(
              harness("interpreter", "nemesis", "hunt", "compare", "shrink", "story", "vary"))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(harness("docker", "ssh", "process", "existing", "proxy", "disk"));

  @ArchTest
  static final ArchRule CHECKERS_NEED_ONLY_THE_JDK_PARSERS_AND_COLLECTIONS =
      ArchRuleDefinition.classes()
          .that()
          .resideInAPackage("dev.faultline.checkers..")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              "java..",
              "org.jspecify.annotations..",
              "tools.jackson..",
              "de.siegmar..",
              "com.carrotsearch.hppc..",
              "dev.faultline.checkers..");

  @ArchTest
  static final ArchTests GENERAL_CODE_KNOWS_NO_SYSTEM = ArchTests.in(SystemIndependenceRules.class);

  @ArchTest
  static final ArchRule OPERATIONS_AND_GENERATORS_DO_NOT_DEPEND_ON_ETCD =
      ArchRuleDefinition.noClasses()
          .that()
          .resideInAnyPackage(
              "dev.faultline.workloads.client..",
              "dev.faultline.workloads.generator..",
              "dev.faultline.workloads.register..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "io.etcd..",
              "io.grpc..",
              "dev.faultline.workloads.etcd..",
              "dev.faultline.workloads.jetcd..");

  /**
   * The JDK returns ::1 if it prefers IPv6, but proxies and nodes listen on 127.0.0.1. Simulated
   * sockets are exempt: they pass the address on to Java nodes, which expect the one that the JDK
   * returns.
   */
  @ArchTest
  static final ArchRule THE_LOOPBACK_ADDRESS_IS_ALWAYS_IPV4 =
      ArchRuleDefinition.noClasses()
          .that()
          .resideOutsideOfPackages(harness("unmodified", "simulation.kernel"))
          .should()
          .callMethod(InetAddress.class, "getLoopbackAddress")
          .because("Loopback is the same everywhere");

  /** The classes that start processes which run as long as a node, a connection or a whole run. */
  private static final DescribedPredicate<JavaClass> LAUNCHERS =
      nameMatching(
              ".*\\.(process\\.(NodeProcess|LocalCommandRunner|LocalClientLauncher"
                  + "|BackgroundCommand|ProcessTree)"
                  + "|disk\\.SyncDetector"
                  + "|ssh\\.(SshCommand|SshHost|HostFiles)"
                  + "|cli\\.PatchedJvmCommand|run\\.(CleanupWatchdog|worker\\.WorkerProcess))")
          .forSubtype();

  @ArchTest
  static final ArchRule SHORT_LIVED_COMMANDS_HAVE_A_TIMEOUT =
      ArchRuleDefinition.noClasses()
          .that(not(belongToAnyOf(ExternalCommand.class).or(LAUNCHERS)))
          .should()
          .dependOnClassesThat()
          .belongToAnyOf(ProcessBuilder.class)
          .orShould()
          .callMethodWhere(target(owner(type(Runtime.class))).and(target(name("exec"))))
          .because("ExternalCommand runs commands with a timeout");

  /** Classes that write only to temporary files, or to a directory that Faultline has created. */
  private static final DescribedPredicate<JavaClass> WRITERS_OF_OWN_FILES =
      nameMatching(".*\\.(CheckTraining|HistorySource|CompareCommand|SeriesState)(\\$.*)?")
          .forSubtype();

  @ArchTest
  static final ArchRule COMMANDS_WRITE_THROUGH_OUTPUT_FILE =
      ArchRuleDefinition.noClasses()
          .that(resideInAnyPackage(harness("cli", "hunt", "series")).and(not(WRITERS_OF_OWN_FILES)))
          .should()
          .callMethodWhere(
              target(owner(type(Files.class)))
                  .and(
                      target(
                          nameMatching(
                              "write.*|move|delete.*|new(OutputStream|BufferedWriter|ByteChannel)"))))
          .orShould()
          .dependOnClassesThat()
          .belongToAnyOf(FileOutputStream.class, FileWriter.class, RandomAccessFile.class)
          .because("OutputFile replaces only what Faultline wrote");

  /** The system API does not depend on its implementations: system files, drivers and etcd. */
  @ArchTest
  static final ArchRule SYSTEM_PACKAGES_ARE_LAYERED =
      layeredArchitecture()
          .consideringOnlyDependenciesInLayers()
          .layer("file")
          .definedBy(SYSTEM + ".file")
          .layer("driver")
          .definedBy(SYSTEM + ".driver", SYSTEM + ".client")
          .layer("etcd")
          .definedBy(SYSTEM + ".etcd")
          .layer("machine")
          .definedBy(SYSTEM + ".machine")
          .layer("model")
          .definedBy(SYSTEM + ".model")
          .layer("system")
          .definedBy(SYSTEM)
          .layer("blocking")
          .definedBy(SYSTEM + ".blocking")
          .whereLayer("file")
          .mayNotBeAccessedByAnyLayer()
          .whereLayer("driver")
          .mayOnlyBeAccessedByLayers("file")
          .whereLayer("etcd")
          .mayOnlyBeAccessedByLayers("file")
          .whereLayer("machine")
          .mayOnlyBeAccessedByLayers("file", "etcd", "model")
          .whereLayer("model")
          .mayOnlyBeAccessedByLayers("file", "driver", "etcd")
          .whereLayer("system")
          .mayOnlyBeAccessedByLayers("file", "driver", "etcd", "machine", "model");

  /** Only the stable API, its implementations and the two classes that load them use that API. */
  @ArchTest
  static final ArchRule SYSTEMS_ARE_USED_THROUGH_THEIR_DESCRIPTION =
      ArchRuleDefinition.noClasses()
          .that(
              not(
                  assignableTo(SystemUnderTest.class)
                      .or(
                          belongToAnyOf(
                              SystemUnderTest.class, SystemAdapter.class, Systems.class))))
          .should()
          .dependOnClassesThat(type(SystemUnderTest.class));

  /** A file becomes a description directly, and never by way of the stable API. */
  @ArchTest
  static final ArchRule ONLY_SYSTEMS_WRITTEN_IN_JAVA_IMPLEMENT_THE_STABLE_API =
      ArchRuleDefinition.classes()
          .that()
          .areAssignableTo(SystemUnderTest.class)
          .and()
          .resideOutsideOfPackage(SYSTEM)
          .should()
          .beAssignableTo(EtcdServer.class);

  private static String[] harness(String... packages) {
    return Stream.of(packages)
        .map(name -> "dev.faultline.harness." + name + "..")
        .toArray(String[]::new);
  }
}
