name: Set up
description: Installs the Rust toolchain and Node.js, and restores the caches. xtask installs the other tools.

runs:
  using: composite
  steps:
    - name: Install the toolchain in rust-toolchain.toml
      shell: bash
      run: rustup toolchain install
    - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
      with:
        node-version: 26
        package-manager-cache: false
    - uses: Swatinem/rust-cache@6323deb102c322ba6fcbdcafc7e3dddab59af2b6 # v2.9.2
      with:
        cache-on-failure: true
    - uses: actions/cache@0057852bfaa89a56745cba8c7296529d2fc39830 # v4.3.0
      with:
        path: ~/.cache/quorate/tools
        key: tools-${{ runner.os }}-${{ runner.arch }}-${{ github.job }}-${{ hashFiles('xtask/src/tools.rs', 'xtask/checksums.txt', 'xtask/npm/*', 'xtask/split/**') }}
