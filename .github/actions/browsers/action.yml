name: Set up browsers
description: Points the tests at the runner's Chrome and ChromeDriver, and installs a Chinese font.

runs:
  using: composite
  steps:
    # xtask installs system packages only when it runs as root.
    - shell: bash
      run: |
        sudo apt-get update -q
        sudo apt-get install -y -q --no-install-recommends fonts-noto-cjk
        echo "CHROMIUM=$(command -v google-chrome)" >> "$GITHUB_ENV"
        echo "CHROMEDRIVER=$CHROMEWEBDRIVER/chromedriver" >> "$GITHUB_ENV"
