<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>3.0.0</version>
  </parent>

  <artifactId>bft-core</artifactId>
  <name>${project.artifactId}</name>
  <description>The replication protocols as pure state machines, and the public API</description>

  <properties>
    <test.tier>4</test.tier>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>bft-crypto</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>bft-usig</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.snakeyaml</groupId>
      <artifactId>snakeyaml-engine</artifactId>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit6</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- All other modules wait for this one, so its tests may use both cores. -->
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <forkCount>2</forkCount>
        </configuration>
      </plugin>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <executions>
          <execution>
            <goals><goal>generate</goal></goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- See docs/internals/simulator.md. -->
      <id>mutants</id>
      <properties>
        <mutants.classes>dev.quorate.core.*</mutants.classes>
        <mutants.validation>wire[.](MessageValidator|SignatureChecker|SharedSignature|Authenticators|ClientKeys|Batches|Bounds|Pasts|WireShape)([$].*)?|[a-z]+[.][A-Za-z]*Rules</mutants.validation>
        <mutants.protocols>(pbft|minbft|quorum|smr)[.].*(?&lt;!Rules)</mutants.protocols>
        <mutants.client>client[.].*(?&lt;!Rules)</mutants.client>
      </properties>
      <build>
        <plugins>
          <!-- PIT leaves the last report in place if it finds nothing to mutate. -->
          <plugin>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <id>mutants</id>
                <phase>initialize</phase>
                <goals><goal>clean</goal></goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset><directory>${project.build.directory}/mutants</directory></fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <version>1.30.2</version>
            <dependencies>
              <dependency>
                <groupId>org.pitest</groupId>
                <artifactId>pitest-junit5-plugin</artifactId>
                <version>1.2.3</version>
              </dependency>
            </dependencies>
            <configuration>
              <skipTests>false</skipTests>
              <targetClasses>${mutants.classes}</targetClasses>
              <failWhenNoMutations>false</failWhenNoMutations>
              <excludedMethods>toString</excludedMethods>
              <!-- A survivor runs every test that reaches it, so only fast tests take part, and no properties. -->
              <excludedGroups>long,slow</excludedGroups>
              <classpathDependencyExcludes>net.jqwik:jqwik-engine,com.tngtech.archunit:archunit-junit6-engine</classpathDependencyExcludes>
              <!-- A timeout counts as a kill, so each mutant needs a core to itself. -->
              <timeoutConstant>5000</timeoutConstant>
              <timeoutFactor>2</timeoutFactor>
              <parseSurefireConfig>false</parseSurefireConfig>
              <parseSurefireArgLine>false</parseSurefireArgLine>
              <!-- Each mutant discards compiled code, so the optimising compiler would cost more than it saves. -->
              <argLine>-ea -Xmx600m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=256m ${test.jvmArguments}</argLine>
              <outputFormats>XML,HTML</outputFormats>
              <verbosity>NO_SPINNER</verbosity>
            </configuration>
            <executions>
              <execution>
                <id>validation</id>
                <phase>process-test-classes</phase>
                <goals><goal>mutationCoverage</goal></goals>
                <configuration>
                  <excludedClasses>~(?!dev.quorate.core.(${mutants.validation})$).*</excludedClasses>
                  <mutators>DEFAULTS,REMOVE_CONDITIONALS</mutators>
                  <targetTests>dev.quorate.core.wire.*,dev.quorate.core.*RulesTest,dev.quorate.core.quorum.*,dev.quorate.core.client.*</targetTests>
                  <reportsDirectory>${project.build.directory}/mutants/validation</reportsDirectory>
                </configuration>
              </execution>
              <execution>
                <id>client</id>
                <phase>process-test-classes</phase>
                <goals><goal>mutationCoverage</goal></goals>
                <configuration>
                  <excludedClasses>~(?!dev.quorate.core.(${mutants.client})$).*</excludedClasses>
                  <mutators>DEFAULTS</mutators>
                  <targetTests>dev.quorate.core.client.*</targetTests>
                  <reportsDirectory>${project.build.directory}/mutants/client</reportsDirectory>
                </configuration>
              </execution>
              <execution>
                <id>protocols</id>
                <phase>process-test-classes</phase>
                <goals><goal>mutationCoverage</goal></goals>
                <configuration>
                  <excludedClasses>~(?!dev.quorate.core.(${mutants.protocols})$).*</excludedClasses>
                  <!-- Without this line PIT negates conditions instead of removing them, which far more tests notice. -->
                  <mutators>DEFAULTS</mutators>
                  <targetTests>~dev.quorate.core.(pbft|minbft|quorum|smr|client)[.].*</targetTests>
                  <reportsDirectory>${project.build.directory}/mutants/protocols</reportsDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <skipTests>false</skipTests>
              <test>MutantsCheck</test>
              <redirectTestOutputToFile>false</redirectTestOutputToFile>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
