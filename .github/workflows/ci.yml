# .ci/run decides what is checked; this file only gives it a Debian machine. See docs/testing.md.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 18 * * *' # 01:17 in Vietnam
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    container:
      image: golang:1.26-trixie
      # Tests use mounts, network namespaces and loop devices, and wait until killed processes are reaped.
      options: --privileged --init --tmpfs /dev/shm:exec,size=8g
    env:
      GOTOOLCHAIN: auto # releases are built with a pinned version
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # tests build the released commits
          persist-credentials: false
      - name: Trust the checkout, which belongs to the runner's user
        run: |
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
          git config --system --add safe.directory "$GITHUB_WORKSPACE/.git"
      - uses: actions/cache@v4
        with:
          path: |
            /go/pkg/mod
            ~/.cache/go-build
            ~/.cache/tramxa-ci
          key: go-${{ hashFiles('go.sum') }}-${{ github.sha }}
          restore-keys: go-${{ hashFiles('go.sum') }}-
      - name: Run the regular and the due steps
        if: github.event_name == 'push' || github.event_name == 'pull_request'
        run: .ci/run
      - name: Run the due and the stale steps
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        run: .ci/run record
