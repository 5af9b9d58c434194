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
      - uses: actions/checkout@v4
      - uses: ./.github/actions/setup
      - name: Check the course
        if: hashFiles('course/**') != ''
        run: cargo quorate check --no-mutants course
      - name: Build the app
        run: cargo xtask build
      - name: Add the course
        if: hashFiles('course/**') != ''
        run: cp -r course dist/course
      - uses: actions/upload-pages-artifact@v3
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
        uses: actions/deploy-pages@v4
