name: Install the other toolchains
description: Install Go, Java, Python and Rust for TLC, Porcupine, the libraries and the integrations
# The C code needs a compiler that knows C23, so a job that uses this action runs on Ubuntu 26.04.
runs:
  using: composite
  steps:
    - uses: actions/setup-go@v6
      with:
        go-version-file: test/benchmarks/etcd/go.mod
        cache-dependency-path: '**/go.sum'
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 25
    - uses: actions/setup-python@v6
      with:
        python-version-file: .python-version
    - run: rustup default 1.100
      shell: bash
