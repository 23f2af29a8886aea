# Tests main and every pull request, and publishes the web edition from main if the tests pass.
# Once a week, it tests the newest releases of the dependencies and servers instead of the pinned ones,
# and runs every test, including the slow ones.
# To publish, set the source of Pages to GitHub Actions in the repository's settings.
name: CI

on:
  push:
    branches: [main] # another branch is tested once, as a pull request
  pull_request:
  workflow_dispatch:
    inputs:
      weekly:
        description: Also run all tests that are not slow, with the newest packages
        type: boolean
      slow:
        description: Also run the slow tests
        type: boolean
  schedule:
    - cron: "17 4 * * 1"

permissions:
  contents: read

# A newer commit cancels the tests of an older one, except on main, where a deployment may follow.
concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}-${{ github.event_name }}
  cancel-in-progress: ${{ github.ref != 'refs/heads/main' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        part: [quick, changed]
    env:
      BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # some tests update from earlier releases
      - uses: actions/setup-python@v6
        with:
          python-version: "3.11"
      - name: Allow the user namespaces that the grader's sandbox needs
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: PYTHON=python PARTS=${{ matrix.part }} bash .ci/run

  weekly:
    if: github.event_name == 'schedule' || inputs.weekly
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    env:
      DSVIZ_NEWEST_SERVERS: "1"
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # some tests update from earlier releases
      - uses: actions/setup-python@v6
        with:
          python-version: "3.11"
      - name: Allow the user namespaces that the grader's sandbox needs
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - name: Use the newest releases
        run: make pins PYTHON=python && git diff constraints.txt
      - run: PYTHON=python bash .ci/run lint test-all

  wheels:
    if: github.event_name == 'schedule' || inputs.weekly
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-python@v6
        with:
          python-version: "3.11"
      - run: make pins wheels PYTHON=python

  slow:
    if: github.event_name == 'schedule' || inputs.slow
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # some tests update from earlier releases
      - uses: actions/setup-python@v6
        with:
          python-version: "3.11"
      - name: Allow the user namespaces that the grader's sandbox needs
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: PYTHON=python bash .ci/run test-long SHARD=${{ matrix.shard }}/${{ strategy.job-total }}

  # These two follow the README, then run every lesson and grade a solved lab.
  windows:
    runs-on: windows-2025
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-python@v6
        with:
          python-version: "3.12"
      - run: python -m venv .venv
      - run: .venv\Scripts\python -m pip install -c constraints.txt .
      - run: .venv\Scripts\python tests\smoke.py

  macos:
    runs-on: macos-15
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-python@v6
        with:
          python-version: "3.12"
      - run: make .venv/.installed-course PYTHON=python
      - run: .venv/bin/python -m dsviz engines install
      - run: .venv/bin/python tests/smoke.py

  build:
    needs: test
    if: github.ref == 'refs/heads/main' && github.event_name == 'push' # one group, so in order
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-python@v6
        with:
          python-version: "3.12"
      - uses: actions/setup-node@v6 # for npm, which fetches Pyodide
        with:
          node-version: 22
      - run: python -m pip install -c constraints.txt --editable ".[web]"
      - run: python -m dsviz.web build/site
      - uses: actions/upload-pages-artifact@v5
        with:
          path: build/site

  deploy:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.publish.outputs.page_url }}
    steps:
      - id: publish
        uses: actions/deploy-pages@v5
