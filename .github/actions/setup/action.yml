name: Set up
description: Provides Rust and Node in the container. The project's commands install everything else.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v4
      with:
        node-version: 20
    - shell: bash
      run: |
        # The container runs as root, and the checkout belongs to the runner's user.
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
        # Installs what rust-toolchain.toml names.
        rustup toolchain install
    - uses: actions/cache@v4
      with:
        path: ~/.cache/quorate/tools
        key: tools-${{ github.workflow }}-${{ hashFiles('Cargo.lock', 'xtask/src/tools/**') }}
        restore-keys: tools-${{ github.workflow }}-
