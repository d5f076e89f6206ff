name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

# The tests need Debian 12, and root with namespaces. The image has the oldest supported Rust (`rust-version`).
jobs:
  checks:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-latest
    container:
      image: rust:1.95-bookworm
      options: --privileged --init
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - run: git config --global safe.directory "$PWD" && rustup component add clippy rustfmt
      - run: .ci/run

  nightly:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    strategy:
      fail-fast: false
      matrix:
        part: [units, world, planted-bugs, rings, scheduler, chaos, hosts, timed, clients, stacks, storage,
          volumes, machines, debian-13, dependencies]
    runs-on: ubuntu-latest
    container:
      image: rust:1.95-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v4
      - run: git config --global safe.directory "$PWD"
      - run: cargo xtask setup --nightly
      - if: matrix.part == 'hosts'
        uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
      - if: matrix.part == 'dependencies'
        run: cargo install cargo-deny --locked
      - run: cargo xtask nightly ${{ matrix.part }}
        timeout-minutes: 60
