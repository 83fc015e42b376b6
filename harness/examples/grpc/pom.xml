<?xml version="1.0" encoding="UTF-8"?>
<!-- A standalone project with a driver for a gRPC service. `mvn package` builds the jar that you pass to Faultline as a
     plugin. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>com.example</groupId>
  <artifactId>kv-driver</artifactId>
  <version>1.0-SNAPSHOT</version>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <faultline.version>0.1.0-SNAPSHOT</faultline.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.faultline</groupId>
        <artifactId>faultline-bom</artifactId>
        <version>${faultline.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- Faultline provides gRPC, Netty and the etcd stubs. Add the dependency that contains your own stubs here. -->
    <dependency>
      <groupId>dev.faultline</groupId>
      <artifactId>faultline-harness</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>kv-driver</finalName>
  </build>
</project>
