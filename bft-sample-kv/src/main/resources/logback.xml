<!-- Replicas log at INFO; other commands show warnings, unless KV_LOG says otherwise (for example KV_LOG=DEBUG). -->
<configuration>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <!-- A message that quotes a caller can neither begin a line nor steer a terminal. -->
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} - %replace(%msg){'[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]', '?'}%n</pattern>
    </encoder>
  </appender>
  <logger name="dev.quorate.transport" level="${kv.transportLog:-${KV_LOG:-ERROR}}"/>
  <logger name="io.netty" level="${kv.transportLog:-${KV_LOG:-ERROR}}"/>
  <root level="${KV_LOG:-WARN}">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
