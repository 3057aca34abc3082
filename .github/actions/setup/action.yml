name: Set up
description: Provides Rust and Node. The project's commands install everything else.
inputs:
  rust:
    description: The toolchain. It is pinned, because every release of Clippy and rustdoc can fail the checks.
    default: "1.100.1"
  node:
    description: The version of Node.
    default: "26"
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v4
      with:
        node-version: ${{ inputs.node }}
    - shell: bash
      env:
        RUST: ${{ inputs.rust }}
      run: |
        # A container runs as root, and the checkout belongs to the runner's user.
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
        rustup toolchain install "$RUST" --no-self-update --profile minimal --component clippy,rustfmt
        {
          # This overrides rust-toolchain.toml.
          echo "RUSTUP_TOOLCHAIN=$RUST"
          echo "CARGO_INCREMENTAL=0"
          echo "QUORATE_TOOLS=$RUNNER_TEMP/tools"
          echo "CRATES=${CARGO_HOME:-"~/.cargo"}/registry/cache"
        } >>"$GITHUB_ENV"
    - uses: actions/cache@v4
      with:
        path: |
          ${{ env.QUORATE_TOOLS }}
          ${{ env.CRATES }}
        key: tools-${{ runner.os }}-${{ github.job }}-${{ hashFiles('Cargo.lock', 'xtask/src/tools/**') }}
        restore-keys: tools-${{ runner.os }}-${{ github.job }}-
