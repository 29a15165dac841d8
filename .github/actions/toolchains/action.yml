name: Install the other toolchains
description: Install Go, Java, Maven, Python, Rust, GCC and micromamba for the linters, the oracles, the libraries and the integrations
runs:
  using: composite
  steps:
    - uses: actions/setup-go@v7
      with:
        go-version-file: test/benchmarks/etcd/go.mod
        cache-dependency-path: '**/go.sum'
    - uses: actions/setup-java@v6
      with:
        distribution: temurin
        java-version: 25
    - uses: actions/setup-python@v7
      with:
        python-version-file: .python-version
    - run: rustup toolchain install 1.100 --profile default && rustup default 1.100
      shell: bash
    # The runner's older Maven downloads the required one.
    - name: Install Maven
      shell: bash
      env:
        VERSION: 3.10.3
      run: |
        cd "$RUNNER_TEMP"
        mvn -B -q dependency:copy "-Dartifact=org.apache.maven:apache-maven:$VERSION:tar.gz:bin" -DoutputDirectory=.
        tar -xzf "apache-maven-$VERSION-bin.tar.gz"
        echo "$RUNNER_TEMP/apache-maven-$VERSION/bin" >> "$GITHUB_PATH"
    - uses: mamba-org/setup-micromamba@v3
    - name: Install GCC
      shell: bash
      run: |
        micromamba create -q -y -p "$RUNNER_TEMP/gcc" -c conda-forge gcc=16 gxx=16
        echo "$RUNNER_TEMP/gcc/bin" >> "$GITHUB_PATH"
