version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /starter, /docs/examples/spring-boot]
    schedule:
      interval: weekly
    groups:
      minor:
        update-types: [minor, patch]
    ignore:
      # pom.xml says why these stay behind.
      - dependency-name: com.google.protobuf:*
        update-types: [version-update:semver-major, version-update:semver-minor]
      - dependency-name: org.codehaus.plexus:plexus-compiler-javac-errorprone
      - dependency-name: net.jqwik:*
        update-types: [version-update:semver-major, version-update:semver-minor]
      - dependency-name: org.snakeyaml:snakeyaml-engine
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/toolchain]
    schedule:
      interval: weekly
