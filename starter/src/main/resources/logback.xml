<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <!-- A message that quotes a caller can neither begin a line nor steer a terminal. -->
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} - %replace(%msg){'[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]', '?'}%n</pattern>
    </encoder>
  </appender>
  <logger name="dev.quorate.gateway" level="${LOG_LEVEL:-INFO}"/>
  <root level="${LOG_LEVEL:-WARN}">
    <appender-ref ref="console"/>
  </root>
</configuration>
