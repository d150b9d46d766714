# Runs the tests, the type check, the lint and the check of the packed package, which it also
# installs on Windows and macOS.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-latest
    # The script installs Debian's PostgreSQL 15, PgBouncer and Chromium.
    container:
      image: node:26-bookworm
      options: --init --shm-size=1g
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # The script installs Compose with micromamba, since Debian 12 has only Compose 1.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: bash .ci/run

  archive:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    outputs:
      digests: ${{ steps.run.outputs.digests }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci && npm run archive && mv pgherd-*.tgz pgherd.tgz
      - id: run
        name: Record the digests of Linux
        run: |
          npx pgherd run failover-loss --json result.json
          echo "digests=$(jq -r '[.runs[].digest] | join(",")' result.json)" >> "$GITHUB_OUTPUT"
      - uses: actions/upload-artifact@v7
        with:
          name: archive
          path: pgherd.tgz

  # Each step has one command, because PowerShell reports only the status of the last.
  other-systems:
    needs: archive
    strategy:
      fail-fast: false
      matrix:
        include:
          # This is Windows PowerShell 5.1.
          - { os: windows-latest, shell: powershell }
          - { os: macos-latest, shell: "zsh {0}" }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    defaults:
      run:
        shell: ${{ matrix.shell }}
    steps:
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/download-artifact@v8
        with:
          name: archive
      - run: npm install --global ./pgherd.tgz
      - run: pgherd run failover-loss --json result.json
      - name: Compare the digests with those of Linux
        run: >-
          node -e "assert.equal(require('./result.json').runs.map((run) => run.digest).join(),
          process.env.DIGESTS)"
        env:
          DIGESTS: ${{ needs.archive.outputs.digests }}
      - run: pgherd compare --designs rds-multi-az,aurora --load 200/s --data 20GB --estimate
      - run: git config --global core.autocrlf true
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Build a checkout
        run: npm ci
