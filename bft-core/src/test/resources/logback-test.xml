<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} [%thread] %-5level %logger{0} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Maven's own JVM discovers this module's tests, so ArchUnit would log into the build's output. -->
  <logger name="com.tngtech.archunit" level="WARN"/>
  <root level="DEBUG">
    <appender-ref ref="out"/>
  </root>
</configuration>
