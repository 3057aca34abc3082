# The CI tier, for every push to a branch and every pull request.
name: CI

on:
  push:
    branches: ["**"]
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
