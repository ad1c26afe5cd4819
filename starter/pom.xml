<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- It adds Quorate's modules and JUnit, and builds target/seats.jar. -->
  <parent>
    <groupId>dev.quorate</groupId>
    <artifactId>bft-parent</artifactId>
    <version>3.0.0</version>
    <relativePath>../extensions/bft-parent</relativePath>
  </parent>

  <groupId>com.example</groupId>
  <artifactId>seats</artifactId>
  <version>1.0-SNAPSHOT</version>

  <properties>
    <mainClass>com.example.seats.Main</mainClass>
  </properties>

  <dependencies>
    <!-- Only for MinBFT with its counters in TPMs. -->
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>bft-usig-tpm</artifactId>
      <scope>runtime</scope>
    </dependency>
  </dependencies>

  <profiles>
    <!-- Inside Quorate's repository, the tests run only with -Plong, and nothing is published. A copy can delete these two. -->
    <profile>
      <id>inside-quorate</id>
      <activation>
        <file>
          <exists>${basedir}/../extensions/bft-bom/pom.xml</exists>
        </file>
      </activation>
      <properties>
        <skipTests>true</skipTests>
        <maven.install.skip>true</maven.install.skip>
        <maven.deploy.skip>true</maven.deploy.skip>
      </properties>
    </profile>
    <profile>
      <id>long</id>
      <properties>
        <skipTests>false</skipTests>
      </properties>
    </profile>
  </profiles>
</project>
