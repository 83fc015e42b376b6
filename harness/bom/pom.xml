<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.faultline</groupId>
    <artifactId>faultline</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>faultline-bom</artifactId>
  <packaging>pom</packaging>
  <name>Faultline BOM</name>
  <description>Bill of materials with compatible versions of Faultline's modules and their dependencies.</description>

  <!-- Without these versions, jetcd makes Maven resolve a mix of Netty 4.1 and 4.2. -->
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.faultline</groupId>
        <artifactId>faultline-checkers</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.faultline</groupId>
        <artifactId>faultline-harness</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.faultline</groupId>
        <artifactId>faultline-junit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.faultline</groupId>
        <artifactId>faultline-nemeses</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.faultline</groupId>
        <artifactId>faultline-linux</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.faultline</groupId>
        <artifactId>faultline-port</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.faultline</groupId>
        <artifactId>faultline-raft-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.faultline</groupId>
        <artifactId>faultline-results</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.faultline</groupId>
        <artifactId>faultline-simulation</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.faultline</groupId>
        <artifactId>faultline-unmodified</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.faultline</groupId>
        <artifactId>faultline-workloads</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <!-- Publish this POM without its parent, so that importing it adds only the versions above, not those of
           Faultline's test dependencies. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <configuration>
          <flattenMode>bom</flattenMode>
          <outputDirectory>${project.build.directory}</outputDirectory>
          <flattenedPomFilename>bom.xml</flattenedPomFilename>
          <pomElements>
            <dependencyManagement>keep</dependencyManagement>
            <dependencies>remove</dependencies>
            <properties>expand</properties>
          </pomElements>
        </configuration>
        <executions>
          <execution>
            <id>flatten</id>
            <phase>process-resources</phase>
            <goals>
              <goal>flatten</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
