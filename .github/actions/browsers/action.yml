name: Set up browsers
description: Puts the driver of the runner's Chrome on the PATH, and installs a Chinese font on Linux.

runs:
  using: composite
  steps:
    - shell: bash
      run: echo "$CHROMEWEBDRIVER" >> "$GITHUB_PATH"
    # xtask installs system packages only when it runs as root.
    - if: runner.os == 'Linux'
      shell: bash
      run: |
        sudo apt-get update -q
        sudo apt-get install -y -q --no-install-recommends fonts-noto-cjk
