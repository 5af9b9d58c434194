# Publishes a release for a tag such as v1.2.3. The release stays a draft until every file is in it.
name: Release

on:
  push:
    tags: ["v[0-9]+.*"]

permissions:
  contents: write

env:
  GH_TOKEN: ${{ github.token }}
  GH_REPO: ${{ github.repository }}

jobs:
  draft:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/setup
      - uses: ./.github/actions/browsers
      - name: Install zip
        run: sudo apt-get update -q && sudo apt-get install -y -q zip
      - name: Test
        run: cargo xtask test
      - name: Build the site and the Linux command
        run: cargo xtask dist --tag "$GITHUB_REF_NAME"
      - name: Create the draft
        run: >-
          gh release create "$GITHUB_REF_NAME" target/dist/* --draft --verify-tag
          --notes "See the [changelog]($GITHUB_SERVER_URL/$GH_REPO/blob/$GITHUB_REF_NAME/CHANGELOG.md)."

  command:
    needs: draft
    strategy:
      matrix:
        include:
          - os: macos-latest
            target: universal-apple-darwin
          - os: windows-latest
            target: x86_64-pc-windows-msvc
    runs-on: ${{ matrix.os }}
    steps:
      - uses: actions/checkout@v4
      - name: Install the toolchain in rust-toolchain.toml
        run: rustup toolchain install
      - name: Name the archive
        shell: bash
        run: echo "ARCHIVE=quorate-${GITHUB_REF_NAME#v}-${{ matrix.target }}" >> "$GITHUB_ENV"
      - uses: taiki-e/upload-rust-binary-action@v1
        with:
          bin: quorate
          manifest-path: crates/cli/Cargo.toml
          target: ${{ matrix.target }}
          archive: ${{ env.ARCHIVE }}
          include: LICENSE-APACHE,LICENSE-MIT
          leading-dir: true
          token: ${{ github.token }}

  publish:
    needs: command
    runs-on: ubuntu-latest
    steps:
      - name: Write the checksums of all files
        run: |
          gh release download "$GITHUB_REF_NAME" --pattern 'quorate-*'
          sha256sum quorate-* > SHA256SUMS
          gh release upload "$GITHUB_REF_NAME" SHA256SUMS --clobber
      - name: Publish
        run: gh release edit "$GITHUB_REF_NAME" --draft=false
