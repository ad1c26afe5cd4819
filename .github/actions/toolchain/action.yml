name: toolchain
description: Installs Maven 3.10 and Node.js 26, because the runner's own are older.

runs:
  using: composite
  steps:
    - uses: actions/setup-node@v6
      with:
        node-version: 26
    - shell: bash
      env:
        VERSION: 3.10.3
      run: |
        # The runner's Maven may only download the right one, so it must not see the project.
        cd "$RUNNER_TEMP"
        mvn -B -q dependency:unpack -Dartifact="org.apache.maven:apache-maven:$VERSION:tar.gz:bin" -DoutputDirectory=maven
        echo "$RUNNER_TEMP/maven/apache-maven-$VERSION/bin" >>"$GITHUB_PATH"
