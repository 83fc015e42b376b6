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
  <description>The history model and every checker; needs nothing but the JDK.</description>

  <properties>
    <surefire.rerunFailingTestsCount>0</surefire.rerunFailingTestsCount>
  </properties>

  <profiles>
    <!-- The inner loops under JMH, in src/jmh: ./mvnw -Pbenchmark -pl checkers -am verify -Djmh.args=Register -->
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
                  <!-- JMH's generator and what it generates are not free of warnings. -->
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
    <!-- Mutation testing takes long and is not part of a build; CONTRIBUTING.md has the commands. -->
    <profile>
      <id>mutation</id>
      <properties>
        <!-- Properties rather than configuration, so that the command line can name other classes and tests. -->
        <targetClasses>dev.faultline.checkers.linearizability.*,dev.faultline.checkers.transactions.*</targetClasses>
        <targetTests>dev.faultline.checkers.*</targetTests>
        <!-- Large random tests: a mutant that survives is tried with every test, and what these see, smaller ones see sooner. -->
        <excludedTestClasses>dev.faultline.checkers.linearizability.OracleTest,dev.faultline.checkers.linearizability.KnownVerdictsTest,dev.faultline.checkers.transactions.ReadersTest,dev.faultline.checkers.transactions.IsolationOracleTest,dev.faultline.checkers.transactions.MetamorphicTest,dev.faultline.checkers.transactions.Golden*Test</excludedTestClasses>
        <!-- Milliseconds. A busy machine must not pass off what is merely slow as killed. -->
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
