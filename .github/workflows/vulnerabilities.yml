name: vulnerabilities

on:
  schedule:
    - cron: '43 4 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  scan:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: ./.github/actions/toolchain
      - name: List the libraries that the modules run with
        run: mvn -DskipTests package org.cyclonedx:cyclonedx-maven-plugin:makeAggregateBom -DoutputFormat=json
      - run: go run github.com/google/osv-scanner/v2/cmd/osv-scanner@v2.8.1 scan source --lockfile target/bom.json
