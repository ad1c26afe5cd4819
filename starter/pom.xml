<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>com.example</groupId>
  <artifactId>seats</artifactId>
  <version>1.0-SNAPSHOT</version>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- The gateway names JSON members after the parameters of methods. -->
    <maven.compiler.parameters>true</maven.compiler.parameters>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- Java's options for the tests. -->
    <argLine>@java.options</argLine>
    <skipTests>false</skipTests>
    <quorate.version>3.0.0-SNAPSHOT</quorate.version>
    <logback.version>1.6.10</logback.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.quorate</groupId>
        <artifactId>bft-bom</artifactId>
        <version>${quorate.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>bft-objects</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>bft-transport</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>bft-monitor</artifactId>
    </dependency>
    <!-- Serves the objects over HTTP and JSON: ./seats gateway -->
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>bft-gateway</artifactId>
    </dependency>
    <!-- Keeps stored collections on disk. Without it, they are on the heap. -->
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>bft-state-rocksdb</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- Only for MinBFT with its counters in TPMs. -->
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>bft-usig-tpm</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- Commands that found, run, watch, change, back up and restore a cluster. -->
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>bft-operator</artifactId>
    </dependency>
    <!-- Faster signatures on Linux on x86-64. -->
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>bft-crypto-native</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <version>${logback.version}</version>
      <scope>runtime</scope>
    </dependency>

    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>bft-junit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>bft-simulator</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <version>6.1.3</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>seats</finalName>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules><requireMavenVersion><version>[3.10,)</version></requireMavenVersion></rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.7.0</version>
      </plugin>
      <!-- Otherwise a second build shades the shaded jar again, and keeps its old libraries. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <version>3.5.1</version>
        <configuration>
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
      <!-- One jar with all libraries: target/seats.jar -->
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals><goal>shade</goal></goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <mainClass>com.example.seats.Server</mainClass>
                  <!-- RocksDB is native code, for which Java wants a permission. -->
                  <manifestEntries>
                    <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                  </manifestEntries>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
              </transformers>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>META-INF/*.SF</exclude>
                    <exclude>META-INF/*.DSA</exclude>
                    <exclude>META-INF/*.RSA</exclude>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/LICENSE*</exclude>
                    <exclude>META-INF/NOTICE*</exclude>
                    <exclude>META-INF/versions/*/module-info.class</exclude>
                    <exclude>module-info.class</exclude>
                    <exclude>META-INF/io.netty.versions.properties</exclude>
                    <exclude>META-INF/versions/*/OSGI-INF/*</exclude>
                  </excludes>
                </filter>
                <!-- RocksDB stays for x86-64 and ARM only. Remove a line if you run on that processor. -->
                <filter>
                  <artifact>org.rocksdb:rocksdbjni</artifact>
                  <excludes>
                    <exclude>*linux32*</exclude>
                    <exclude>*ppc64le*</exclude>
                    <exclude>*riscv64*</exclude>
                    <exclude>*s390x*</exclude>
                  </excludes>
                </filter>
              </filters>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Runs ClusterIT, which needs that jar. -->
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <version>3.7.0</version>
        <configuration>
          <!-- Failsafe itself ignores -DskipTests. -->
          <skipITs>${skipTests}</skipITs>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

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
