version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /starter]
    schedule:
      interval: weekly
    groups:
      minor:
        update-types: [minor, patch]
    ignore:
      # pom.xml says why these stay behind.
      - dependency-name: com.google.protobuf:*
        update-types: [version-update:semver-major, version-update:semver-minor]
      - dependency-name: com.google.errorprone:*
      - dependency-name: org.codehaus.plexus:plexus-compiler-javac-errorprone
      - dependency-name: net.jqwik:*
        update-types: [version-update:semver-major, version-update:semver-minor]
      # At feature level 7, replicas parse a signed configuration with it, so its verdicts on unusual texts are part of the
      # replicated rules, and all replicas need the same version. The pin can go once no release serves level 7.
      - dependency-name: org.snakeyaml:snakeyaml-engine
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
