# Calls the commands that CONTRIBUTING.md describes. They install what they need, and lab hosts need root.
name: CI

on:
  push:
  pull_request:
  schedule:
    - cron: '17 2 * * *'

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with: {persist-credentials: false}
      - run: sudo .ci/run

  changed:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      # The history has the base commit and the previous release.
      - uses: actions/checkout@v4
        with: {fetch-depth: 0, persist-credentials: false}
      - run: sudo ./dev test --changed "$BASE"
        env:
          BASE: ${{ github.event.pull_request.base.sha }}

  nightly:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v4
        with: {fetch-depth: 0, persist-credentials: false}
      - run: sudo ./dev test --tier nightly
