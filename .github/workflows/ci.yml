name: CI
on: [push, pull_request]
permissions:
  contents: read
env:
  MUSTER_DEBIAN_MIRROR: ${{ vars.DEBIAN_MIRROR }}
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # tests build earlier releases
      # Ubuntu's nats-server cannot sync each write, so Debian's is fetched.
      - run: sudo apt-get update && sudo apt-get install -y debian-archive-keyring debootstrap strace
      - run: .ci/run
