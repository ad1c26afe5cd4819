<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- No parent: projects that import this would get the versions of all libraries that Quorate manages, too. -->
  <groupId>dev.quorate</groupId>
  <artifactId>bft-bom</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Quorate: versions of its modules</name>
  <description>Import it into dependencyManagement to use modules of Quorate that belong together</description>
  <licenses>
    <license>
      <name>Apache License, Version 2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>The Quorate maintainers</name>
    </developer>
  </developers>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.quorate</groupId>
        <artifactId>bft-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.quorate</groupId>
        <artifactId>bft-transport</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.quorate</groupId>
        <artifactId>bft-trace</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.quorate</groupId>
        <artifactId>bft-monitor</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.quorate</groupId>
        <artifactId>bft-operator</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.quorate</groupId>
        <artifactId>bft-objects</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.quorate</groupId>
        <artifactId>bft-simulator</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.quorate</groupId>
        <artifactId>bft-crypto</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.quorate</groupId>
        <artifactId>bft-crypto-native</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.quorate</groupId>
        <artifactId>bft-usig</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.quorate</groupId>
        <artifactId>bft-usig-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.quorate</groupId>
        <artifactId>bft-usig-isolated</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.quorate</groupId>
        <artifactId>bft-state-rocksdb</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.quorate</groupId>
        <artifactId>bft-store-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.quorate</groupId>
        <artifactId>bft-junit</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
