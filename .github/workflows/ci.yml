name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    name: Python ${{ matrix.python }}
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        python: ["3.11", "3.14"] # The oldest and newest supported versions.
    # .ci/run installs Debian's Chromium as root. Ubuntu offers Chromium only as a snap.
    container:
      image: python:${{ matrix.python }}-bookworm
      options: --init # Reaps the processes that the crash tests kill.
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: .ci/run
        env:
          PYTHON: python${{ matrix.python }}

  image:
    name: Container image
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: docker info # Without an engine, the test would be skipped.
      - run: make test-slow WORKERS=0 ARGS="tests/project/test_image.py::test_container"
