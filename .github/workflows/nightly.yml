# The full tier, long sweeps of seeds, deeper searches of Raft, the licences of the dependencies, and other versions of Rust and Node.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  full:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    container:
      image: rust:bookworm
      options: --init --shm-size=2g
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/setup
      - run: cargo xtask test --full
      - run: cargo xtask test licences
        if: ${{ !cancelled() }}

  seeds:
    runs-on: ubuntu-latest
    timeout-minutes: 240
    container:
      image: rust:bookworm
      options: --init
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/setup
      - run: cargo xtask sweep tags replicas members documents histories host cluster --seeds 0..20000

  searches:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    container:
      image: rust:bookworm
      options: --init
    env:
      QUORATE_DEPTH: 1
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/setup
      - run: cargo xtask test -p quorate-raft --test raft_search -- --nocapture

  # A failure here announces what the next update of the pinned versions needs.
  newest:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    continue-on-error: true
    container:
      image: rust:bookworm
      options: --init --shm-size=2g
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/setup
        with:
          rust: stable
          node: latest
      - run: cargo xtask ci
