name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    # The scenarios install Debian 12 packages, and create network namespaces.
    container:
      image: debian:12
      options: --privileged --init --cgroupns=private
    defaults:
      run:
        shell: bash
    steps:
      - run: >-
          apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git libatomic1 libicu72 openssh-client
          procps python3 unzip gcc libc6-dev gcc-aarch64-linux-gnu libc6-dev-arm64-cross
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory '*'
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 11.0.100
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - name: Check that the tag names the version
        run: |
          version="$(DOTNET_NOLOGO=1 dotnet msbuild NexaLoak.Orchestrator -getProperty:Version)"
          [ "$GITHUB_REF_NAME" = "v$version" ] || { echo "Directory.Build.props has version $version. Name the tag v$version."; exit 1; }
      - run: .ci/install-engines
      - name: Build, test and sign
        env:
          RELEASE_KEY: ${{ secrets.RELEASE_KEY }}
        run: |
          options=(--url "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/releases/download/$GITHUB_REF_NAME")
          if [ -n "$RELEASE_KEY" ]; then
            (umask 0077 && printf '%s\n' "$RELEASE_KEY" >"$RUNNER_TEMP/release-key")
            options+=(--key "$RUNNER_TEMP/release-key")
          fi
          env -u RELEASE_KEY .ci/release "${options[@]}"
          mv "artifacts/release/${GITHUB_REF_NAME#v}" artifacts/files
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: artifacts/files
          if-no-files-found: error

  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    env:
      NUGET_API_KEY: ${{ secrets.NUGET_API_KEY }}
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
      - name: Publish the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: >-
          gh release create "$GITHUB_REF_NAME" ./* --verify-tag --prerelease=${{ contains(github.ref_name, '-') }}
          --notes "See [the changelog]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md)."
      - name: Publish the NuGet packages
        if: env.NUGET_API_KEY != ''
        run: dotnet nuget push '*.nupkg' --source https://api.nuget.org/v3/index.json --api-key "$NUGET_API_KEY" --skip-duplicate
