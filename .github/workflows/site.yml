# Builds the app, and publishes it to GitHub Pages together with course/, if that exists.
name: Site

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: site
  cancel-in-progress: true

jobs:
  build:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262 # v4.4.0
      - uses: ./.github/actions/setup
      - name: Check the course
        if: hashFiles('course/**') != ''
        run: cargo quorate check --no-mutants course
      - name: Build the app
        run: cargo xtask build
      - name: Add the course, without the answers to its tasks
        if: hashFiles('course/**') != ''
        run: |
          cp -r course dist/course
          find course -type f -iname '*.json' | while read -r file; do
            if jq -e 'has("solution") or has("wrong")' "$file" > /dev/null; then
              jq 'del(.solution, .wrong, .run.params.program)' "$file" > "dist/$file"
            fi
          done
      - uses: actions/upload-pages-artifact@7b1f4a764d45c48632c6b24a0339c27f5614fb0b # v4.0.0
        with:
          path: dist

  publish:
    needs: build
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.pages.outputs.page_url }}
    steps:
      - id: pages
        uses: actions/deploy-pages@d6db90164ac5ed86f2b6aed7e0febac5b3c0c03e # v4.0.5
