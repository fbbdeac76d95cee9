name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

env:
  NEXALOAK_ALLOWED_SKIPS: .ci/allowed-skips

jobs:
  # Together, these jobs do what .ci/run does on one machine.
  run:
    name: ${{ matrix.option }}
    strategy:
      fail-fast: false
      matrix:
        option: [lint, group=library, group=simulation, group=orchestrator, group=fleets]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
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
      - if: matrix.option == 'lint'
        run: .ci/size
      - run: ./test.sh --${{ matrix.option }}
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: results of ${{ matrix.option }}
          if-no-files-found: ignore
          path: |
            artifacts/test-durations.tsv

  # The library's default tests on other platforms. raft-jepsen and the benchmarks need Linux.
  library:
    name: library on ${{ matrix.system }}
    strategy:
      fail-fast: false
      matrix:
        system: [windows-2025, macos-15, ubuntu-24.04-arm]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 60
    steps:
      # Tests compare their output with files that have Unix line endings.
      - run: git config --global core.autocrlf false
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 11.0.100
      - run: >-
          dotnet test NexaLoak.Tests/Raft -c Release
          --filter 'TestCategory!=Long&TestCategory!=Nightly&FullyQualifiedName!~Tests.Jepsen.&FullyQualifiedName!~Tests.Benchmarks.'
