<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.faultline</groupId>
    <artifactId>faultline</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../pom.xml</relativePath>
  </parent>

  <artifactId>faultline-checkers</artifactId>
  <name>Faultline checkers</name>
  <description>The history model and all consistency checkers.</description>

  <properties>
    <surefire.rerunFailingTestsCount>0</surefire.rerunFailingTestsCount>
  </properties>

  <dependencies>
    <dependency>
      <groupId>com.carrotsearch</groupId>
      <artifactId>hppc</artifactId>
    </dependency>
    <dependency>
      <groupId>de.siegmar</groupId>
      <artifactId>fastcsv</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-yaml</artifactId>
    </dependency>
  </dependencies>

  <profiles>
    <!-- JMH benchmarks of the inner loops, in src/jmh. To run them:
         ./mvnw -Pbenchmark -pl checkers -am verify -Djmh.args=Register -->
    <profile>
      <id>benchmark</id>
      <properties>
        <jmh.args>.*</jmh.args>
        <skipTests>true</skipTests>
      </properties>
      <dependencies>
        <dependency>
          <groupId>org.openjdk.jmh</groupId>
          <artifactId>jmh-core</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>build-helper-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>benchmarks</id>
                <phase>generate-test-sources</phase>
                <goals>
                  <goal>add-test-source</goal>
                </goals>
                <configuration>
                  <sources>
                    <source>src/jmh/java</source>
                  </sources>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <!-- JMH's annotation processor and its generated code cause warnings, so drop the strict compiler
                       flags. -->
                  <compilerArgs combine.self="override"/>
                  <annotationProcessorPaths>
                    <path>
                      <groupId>org.openjdk.jmh</groupId>
                      <artifactId>jmh-generator-annprocess</artifactId>
                      <version>${jmh.version}</version>
                    </path>
                  </annotationProcessorPaths>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>benchmarks</id>
                <phase>verify</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <classpathScope>test</classpathScope>
                  <commandlineArgs>-cp %classpath org.openjdk.jmh.Main ${jmh.args}</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Mutation testing is slow, so it is not part of the normal build. See CONTRIBUTING.md for the commands. -->
    <profile>
      <id>mutation</id>
      <properties>
        <!-- These are properties so that the command line can override the classes and tests. -->
        <targetClasses>dev.faultline.checkers.linearizability.*,dev.faultline.checkers.transactions.*</targetClasses>
        <targetTests>dev.faultline.checkers.*</targetTests>
        <!-- Exclude the large randomized tests. Each surviving mutant would run them all, and smaller tests kill the
             same mutants sooner. -->
        <excludedTestClasses>dev.faultline.checkers.linearizability.OracleTest,dev.faultline.checkers.linearizability.KnownVerdictsTest,dev.faultline.checkers.transactions.ReadersTest,dev.faultline.checkers.transactions.IsolationOracleTest,dev.faultline.checkers.transactions.MetamorphicTest,dev.faultline.checkers.transactions.Golden*Test</excludedTestClasses>
        <!-- In milliseconds. Generous, so that a slow test on a busy machine does not count as a killed mutant. -->
        <timeoutConst>10000</timeoutConst>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <configuration>
              <threads>2</threads>
              <excludedGroups>
                <param>long</param>
              </excludedGroups>
              <verbosity>NO_SPINNER</verbosity>
              <jvmArgs>
                <jvmArg>-Xmx1g</jvmArg>
                <jvmArg>-Dfaultline.oracle.histories=400</jvmArg>
                <jvmArg>-Dfaultline.oracle.passes=500</jvmArg>
              </jvmArgs>
              <outputFormats>
                <param>HTML</param>
                <param>XML</param>
              </outputFormats>
            </configuration>
            <executions>
              <execution>
                <phase>verify</phase>
                <goals>
                  <goal>mutationCoverage</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
