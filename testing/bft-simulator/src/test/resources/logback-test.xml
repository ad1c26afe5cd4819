<configuration>
  <!-- A simulated run makes replicas complain all the time: that is what it is for. -->
  <root level="OFF"/>
</configuration>
