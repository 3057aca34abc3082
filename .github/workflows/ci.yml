# The CI tier, for every push to main and every pull request.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    # Debian, because the tests install Chromium with apt-get, and Ubuntu has only a snap.
    container:
      image: rust:bookworm
      options: --init --shm-size=2g
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/setup
      - run: .ci/run
        env:
          QUORATE_CI_CACHE: "off"
      - run: du -sh target && df -h .
        if: ${{ !cancelled() }}

  other-systems:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/setup
      - run: cargo check --all-targets
      - run: cargo test -p quorate
      - run: cargo run -p quorate-cli -- run five-nodes
      # Builds the site and the npm package, and checks the package's exports.
      - run: cargo xtask test page exports
