name: CI

on:
  push:
    branches: [main]
  pull_request:
  merge_group:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        # .ci/suites says which suites each job runs.
        job: [analysis, command, fixes, library]
    runs-on: ubuntu-latest
    timeout-minutes: 60
    # .ci/services installs the servers only as root on Debian.
    container:
      image: golang:1.26-bookworm
      options: --init
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 22
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Trust the checkout, which belongs to the runner's user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # The caches of Go and staticcheck, the servers from conda-forge, and the record of passed suites.
      - id: cache
        uses: actions/cache/restore@v5
        with:
          path: |
            ~/.cache
            /go/pkg/mod
          key: ci-${{ matrix.job }}-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: ci-${{ matrix.job }}-
      - run: .ci/run -job ${{ matrix.job }}
      - name: Save the caches, also after a failure
        if: ${{ !cancelled() }}
        uses: actions/cache/save@v5
        with:
          path: |
            ~/.cache
            /go/pkg/mod
          key: ${{ steps.cache.outputs.cache-primary-key }}

  # With the Go that builds the releases. Unlike make test-windows, these have git.
  portable:
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
      - run: go test -vet=off -v -run 'TestPortable|TestGo127' ./cmd/deliverylint
