<configuration>
  <!-- Tests read the standard output of their processes, and would take a log line for the sign that one is ready. -->
  <appender name="ERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%level %logger{0} - %msg%n</pattern>
    </encoder>
  </appender>
  <root level="INFO">
    <appender-ref ref="ERR"/>
  </root>
</configuration>
