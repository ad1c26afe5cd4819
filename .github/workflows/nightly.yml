name: nightly

on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

concurrency: nightly

jobs:
  evidence:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The rolling upgrade builds the previous release.
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: ./.github/actions/toolchain
      - uses: mamba-org/setup-micromamba@v3 # .ci/prerequisites installs Z3 with it.
        with:
          init-shell: none
      - uses: actions/cache/restore@v6
        with:
          path: .evidence/passed
          key: evidence-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: evidence-
      - run: .ci/nightly
        timeout-minutes: 345 # Leaves time to save the results, from which the next run resumes.
      - uses: actions/cache/save@v6
        if: always()
        with:
          path: .evidence/passed
          key: evidence-${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: logs
          path: |
            .evidence
            !.evidence/previous-*
            !.evidence/z3
          include-hidden-files: true
