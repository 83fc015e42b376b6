package dev.faultline.harness;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** The packages of the Linux simulator are layers: each may use only those below it. */
@AnalyzeClasses(
    packages = LinuxArchitectureTest.LINUX,
    importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("nightly")
class LinuxArchitectureTest {

  static final String LINUX = "dev.faultline.harness.linux";

  @ArchTest
  static final ArchRule PACKAGES_ARE_LAYERS =
      layeredArchitecture()
          .consideringOnlyDependenciesInLayers()
          .ensureAllClassesAreContainedInArchitecture()
          .layer("machines")
          .definedBy(LINUX)
          .layer("syscalls")
          .definedBy(LINUX + ".syscalls")
          .layer("net")
          .definedBy(LINUX + ".net")
          .layer("task")
          .definedBy(LINUX + ".task")
          .layer("fs")
          .definedBy(LINUX + ".fs")
          .layer("stack")
          .definedBy(LINUX + ".stack")
          .layer("trace")
          .definedBy(LINUX + ".trace")
          .layer("abi")
          .definedBy(LINUX + ".abi")
          .whereLayer("machines")
          .mayNotBeAccessedByAnyLayer()
          .whereLayer("syscalls")
          .mayOnlyBeAccessedByLayers("machines")
          .whereLayer("net")
          .mayOnlyBeAccessedByLayers("machines", "syscalls")
          .whereLayer("task")
          .mayOnlyBeAccessedByLayers("machines", "syscalls", "net")
          .whereLayer("fs")
          .mayOnlyBeAccessedByLayers("machines", "syscalls", "net", "task")
          .whereLayer("stack")
          .mayOnlyBeAccessedByLayers("task")
          .whereLayer("trace")
          .mayOnlyBeAccessedByLayers("machines", "syscalls", "net", "task", "fs", "stack");

  @ArchTest
  static final ArchRule INDEPENDENT_OF_THE_JAVA_SIMULATOR =
      noClasses()
          .should()
          .dependOnClassesThat()
          .resideInAPackage("dev.faultline.harness.unmodified..");
}
