<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.1</version>
  </parent>
  <groupId>com.example</groupId>
  <artifactId>visits</artifactId>
  <packaging>jar</packaging>
  <version>1</version>

  <dependencies>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-webmvc</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-actuator</artifactId></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>bft-objects</artifactId>
      <version>3.0.0</version></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>bft-operator</artifactId>
      <version>3.0.0</version></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>bft-state-rocksdb</artifactId>
      <version>3.0.0</version><scope>runtime</scope></dependency>
  </dependencies>

  <build>
    <finalName>visits</finalName>
    <plugins>
      <plugin><groupId>org.springframework.boot</groupId><artifactId>spring-boot-maven-plugin</artifactId></plugin>
      <!-- RocksDB is native code. -->
      <plugin><artifactId>maven-jar-plugin</artifactId>
        <configuration><archive><manifestEntries>
          <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
        </manifestEntries></archive></configuration></plugin>
    </plugins>
  </build>
</project>
