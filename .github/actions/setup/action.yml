name: Set up
description: Installs the Rust toolchain and restores the caches. xtask installs the other tools.

runs:
  using: composite
  steps:
    - name: Install the toolchain in rust-toolchain.toml
      shell: bash
      run: rustup toolchain install
    - uses: Swatinem/rust-cache@v2
      with:
        cache-on-failure: true
    - uses: actions/cache@v4
      with:
        path: ~/.cache/quorate/tools
        key: tools-${{ runner.os }}-${{ runner.arch }}-${{ github.job }}-${{ hashFiles('xtask/src/tools.rs', 'xtask/checksums.txt', 'xtask/npm/*', 'xtask/split/**') }}
