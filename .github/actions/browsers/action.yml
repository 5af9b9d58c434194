name: Set up browsers
description: Installs a Chinese font on Linux. xtask finds the runner's Chrome, and finds or downloads its driver.

runs:
  using: composite
  steps:
    # xtask installs system packages only when it runs as root.
    - if: runner.os == 'Linux'
      shell: bash
      run: |
        sudo apt-get update -q
        sudo apt-get install -y -q --no-install-recommends fonts-noto-cjk
