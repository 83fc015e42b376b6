<configuration>
  <!-- Without this file Logback prints every byte that Netty and the client of the engine see. -->
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} - %msg%n</pattern></encoder>
  </appender>
  <!-- Simulated nodes are crashed by the hundred, and tell of every torn write. -->
  <logger name="dev.faultline.raft" level="ERROR"/>
  <!-- Its clients tell of every connection that a fault takes away. -->
  <logger name="org.apache.kafka" level="ERROR"/>
  <root level="WARN"><appender-ref ref="stderr"/></root>
</configuration>
