package dev.faultline.harness;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;
import com.tngtech.archunit.library.Architectures;
import dev.faultline.checkers.linearizability.Call;
import dev.faultline.checkers.linearizability.Model;
import dev.faultline.checkers.linearizability.NondeterministicModel;
import dev.faultline.checkers.linearizability.RegisterAccess;
import java.net.InetAddress;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The arrows between the modules, as ARCHITECTURE.md draws them. */
@AnalyzeClasses(packages = "dev.faultline", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {

  private static final String SYSTEM = "dev.faultline.harness.system";
  private static final String LINEARIZABILITY = "dev.faultline.checkers.linearizability";

  private static final DescribedPredicate<JavaClass> HOW_A_MODEL_IS_WRITTEN =
      belongToAnyOf(Model.class, NondeterministicModel.class, Call.class, RegisterAccess.class);

  @ArchTest
  static final ArchRule ARROWS_POINT_DOWNWARDS =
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
          .mayOnlyBeAccessedByLayers("harness", "workloads", "results");

  @ArchTest
  static final ArchRule CHECKERS_NEED_NOTHING_BUT_THE_JDK =
      ArchRuleDefinition.classes()
          .that()
          .resideInAPackage("dev.faultline.checkers..")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage("java..", "org.jspecify.annotations..", "dev.faultline.checkers..");

  @ArchTest
  static final ArchRule OPERATIONS_AND_GENERATORS_KNOW_NO_SYSTEM =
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

  /** It is ::1 in a JVM that prefers IPv6, where neither proxies nor nodes listen. */
  @ArchTest
  static final ArchRule NODES_ARE_AT_ONE_ADDRESS =
      ArchRuleDefinition.noClasses()
          .that()
          .resideOutsideOfPackage("dev.faultline.harness.unmodified..")
          .should()
          .callMethod(InetAddress.class, "getLoopbackAddress")
          .because("Loopback is the same everywhere");

  /** The classes that start processes which run as long as a node, a connection or a whole run. */
  private static final DescribedPredicate<JavaClass> LAUNCHERS =
      nameMatching(
              ".*\\.(process\\.(NodeProcess|CommandFolder|FollowedCommand|ProcessTree)"
                  + "|ssh\\.(SshCommand|SshHost|HostFiles)"
                  + "|cli\\.(OtherJvm|PatchedJvmCommand)|run\\.(RunElsewhere|PatchedJvmRun))")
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

  /** Who reads what a system is need not know how files, drivers or etcd are made of that. */
  @ArchTest
  static final ArchRule ROOMS_OF_SYSTEMS_UNDER_TEST =
      layeredArchitecture()
          .consideringOnlyDependenciesInLayers()
          .layer("file")
          .definedBy(SYSTEM + ".file")
          .layer("driver")
          .definedBy(SYSTEM + ".driver")
          .layer("etcd")
          .definedBy(SYSTEM + ".etcd")
          .layer("machine")
          .definedBy(SYSTEM + ".machine")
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
          .mayOnlyBeAccessedByLayers("file", "etcd")
          .whereLayer("system")
          .mayOnlyBeAccessedByLayers("file", "driver", "etcd", "machine");

  /** The rooms of the linearizability checker, and who may use each; nobody else may. */
  @ArchTest
  static final ArchRule ROOMS_OF_THE_LINEARIZABILITY_CHECKER =
      rooms(
          Map.of(
              "evidence", Set.of(),
              "search", Set.of("evidence"),
              "objects", Set.of("evidence", "search")));

  /** What they know of the package above them is how a model is written. */
  @ArchTest
  static final ArchRule ROOMS_DO_NOT_KNOW_THE_CHECKER =
      ArchRuleDefinition.noClasses()
          .that()
          .resideInAPackage(LINEARIZABILITY + ".*..")
          .should()
          .dependOnClassesThat(
              describe(
                  "the checker",
                  type ->
                      type.getPackageName().equals(LINEARIZABILITY)
                          && !HOW_A_MODEL_IS_WRITTEN.test(type.getBaseComponentType())));

  private static ArchRule rooms(Map<String, Set<String>> users) {
    Architectures.LayeredArchitecture rooms =
        layeredArchitecture()
            .consideringOnlyDependenciesInAnyPackage("dev.faultline..")
            .layer("checker")
            .definedBy(LINEARIZABILITY)
            .layer("operations")
            .definedBy(LINEARIZABILITY + ".operations");
    for (String room : users.keySet()) {
      rooms = rooms.layer(room).definedBy(LINEARIZABILITY + "." + room);
    }
    rooms = open(rooms, "operations", users.keySet());
    for (Map.Entry<String, Set<String>> room : users.entrySet()) {
      rooms = open(rooms, room.getKey(), room.getValue());
    }
    return rooms;
  }

  private static Architectures.LayeredArchitecture open(
      Architectures.LayeredArchitecture rooms, String room, Set<String> users) {
    return rooms
        .whereLayer(room)
        .mayOnlyBeAccessedByLayers(
            Stream.concat(Stream.of("checker"), users.stream()).toArray(String[]::new));
  }
}
