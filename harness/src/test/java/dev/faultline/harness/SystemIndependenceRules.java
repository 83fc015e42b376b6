package dev.faultline.harness;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.thirdparty.org.objectweb.asm.ClassReader;
import dev.faultline.harness.scenario.ClusterSettings;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * General code must not know etcd or the bundled server. It uses interfaces that any system can
 * implement, which {@code docs/extending.md} lists.
 */
final class SystemIndependenceRules {

  private static final DescribedPredicate<JavaClass> SERVERS =
      resideInAnyPackage("dev.faultline.raft..", "..harness.simulation.bundled")
          .or(named("EtcdSystem", "EtcdServer"));

  /**
   * The client of the etcd v3 API, which any system file can select with {@code api}, and the
   * workload that tests this API.
   */
  private static final DescribedPredicate<JavaClass> ETCD_CLIENT =
      resideInAnyPackage(
              "io.etcd..",
              "..harness.system.etcd",
              "..harness.differential",
              "..workloads.etcd",
              "..workloads.jetcd",
              "..workloads.grpc",
              "..workloads.requests")
          .and(not(named("ClientLoop")));

  /** The parts of the bundled server that are general libraries: TLS, and a file abstraction. */
  private static final DescribedPredicate<JavaClass> LIBRARIES =
      resideInAnyPackage("dev.faultline.raft.tls")
          .or(named("LogDirectory", "LogFile", "MemoryDirectory"));

  private static final DescribedPredicate<JavaClass> GENERAL = not(SERVERS.or(ETCD_CLIENT));

  private static final DescribedPredicate<JavaClass> MAY_USE_CLIENT =
      named(
          "Workloads", // Lists the built-in workloads.
          "AnswerStep", // Compares answers if all systems have this API.
          "DriverFactory", // Maps each value of 'api' to its driver.
          "SharedLoader"); // Loads a second copy of this driver, which has no class loader of its
  // own.

  private static final DescribedPredicate<JavaClass> MAY_NAME_SYSTEMS =
      MAY_USE_CLIENT
          .or(
              named(
                  "ClusterSettings", // The default of --system.
                  "CompareCommand", // The default of --systems.
                  "KeySweeper", // Ledgers of earlier releases imply etcd.
                  "MetricsCollector", // The documented names under which any system exports
                  // metrics.
                  "HistoryCheck")) // Like the checkers, knows the history format of etcd's own
          // tests.
          .or(resideInAnyPackage("dev.faultline.checkers.."));

  /**
   * Matches a name, path or key that mentions one of the systems, or advice to select one. Help
   * texts may use them as examples.
   */
  private static final Pattern SYSTEM_NAME =
      Pattern.compile(
          "(?is)\\S*(?<![a-z])(etcd|raft|paxos)\\S*|(?!\\s*faultline ).*--system (etcd|raft|paxos).*");

  @ArchTest
  static final ArchRule NO_DEPENDENCY_ON_A_SYSTEM =
      noClasses()
          .that(GENERAL.and(not(MAY_USE_CLIENT)))
          .should()
          .dependOnClassesThat(SERVERS.or(ETCD_CLIENT).and(not(LIBRARIES)));

  @ArchTest
  static final ArchRule THE_CLIENT_DOES_NOT_DEPEND_ON_A_SERVER =
      noClasses()
          .that(ETCD_CLIENT.and(not(SERVERS)))
          .should()
          .dependOnClassesThat(SERVERS.and(not(LIBRARIES)));

  private SystemIndependenceRules() {}

  @ArchTest
  static void noLiteralNamesASystem(JavaClasses classes) throws IOException {
    List<String> violations = new ArrayList<>();
    for (JavaClass type : classes.that(GENERAL.and(not(MAY_NAME_SYSTEMS)))) {
      systemNamesIn(type).forEach(literal -> violations.add(type.getName() + ": " + literal));
    }

    assertThat(violations).isEmpty();
    assertThat(systemNamesIn(classes.get(ClusterSettings.class))).containsExactly("raft");
  }

  /**
   * Searches the string literals in the constant pool, which include the templates of
   * concatenations.
   */
  private static List<String> systemNamesIn(JavaClass type) throws IOException {
    int stringTag = 8; // CONSTANT_String, in section 4.4 of the JVM specification.
    try (InputStream in = type.getSource().orElseThrow().getUri().toURL().openStream()) {
      ClassReader reader = new ClassReader(in);
      char[] buffer = new char[reader.getMaxStringLength()];
      return IntStream.range(1, reader.getItemCount())
          .map(reader::getItem)
          .filter(offset -> offset > 0 && reader.readByte(offset - 1) == stringTag)
          .mapToObj(offset -> reader.readUTF8(offset, buffer))
          .filter(SYSTEM_NAME.asMatchPredicate())
          .toList();
    }
  }

  /** Matches the top-level classes with these simple names, and their nested classes. */
  private static DescribedPredicate<JavaClass> named(String... names) {
    Pattern pattern =
        Pattern.compile("dev\\.faultline\\..*\\.(" + String.join("|", names) + ")(\\$.*)?");
    return describe(
        "are " + String.join(" or ", names),
        type -> pattern.matcher(type.getBaseComponentType().getName()).matches());
  }
}
