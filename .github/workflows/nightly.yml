name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    # The tests install Debian 12 packages, and boot containers with systemd.
    container:
      image: debian:12
      options: --privileged --init --cgroupns=private
    steps:
      - run: >-
          apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git libatomic1 libicu72 procps python3 unzip
      - uses: actions/checkout@v4
        with:
          # Lint and the upgrade tests read earlier commits.
          fetch-depth: 0
      - run: git config --global --add safe.directory '*'
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 11.0.100
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - run: .ci/install-engines
      - run: .ci/nightly
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: results
          path: |
            artifacts/test-durations.tsv
            artifacts/scenario-logs
