package dev.faultline.junit;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;

/** The arrows of this module, which the harness's own test does not see. */
@AnalyzeClasses(
    packages = "dev.faultline.junit",
    importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("nightly")
class JunitArchitectureTest {

  @ArchTest
  static final ArchRule IT_KNOWS_NO_SERVER =
      ArchRuleDefinition.noClasses()
          .that()
          .resideInAPackage("dev.faultline.junit..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("dev.faultline.raft..");
}
