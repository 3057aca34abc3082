# Attaches the release's files to a version tag. It tests nothing: run `release-check` before you tag.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container: rust:bookworm
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/setup
      - run: cargo xtask release-files --tag "$GITHUB_REF_NAME"
        env:
          QUORATE_REPOSITORY: ${{ github.server_url }}/${{ github.repository }}
      - uses: actions/upload-artifact@v4
        with:
          name: release-files
          path: target/release-files
          if-no-files-found: error

  # A job of its own, so that the dependencies' build scripts never run with write access.
  attach:
    needs: build
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release-files
          path: files
      - run: gh release create "$GITHUB_REF_NAME" files/* --verify-tag --notes "See CHANGELOG.md for the changes."
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
