# The one place that pins the toolchains of the workflows. The runner's image pins shellcheck, systemd and the C compiler,
# program/rust-toolchain.toml and program/released/builds.txt pin Rust, and the lock files under tools/ pin the linters.
name: tools
description: Installs Go, Node and Python.
inputs:
  cache:
    description: Whether Go's caches are kept between runs.
    default: "true"
runs:
  using: composite
  steps:
    - uses: actions/setup-go@v7
      with:
        go-version: "1.27.x"
        check-latest: true # patches fix advisories, and the runner's own copy may be weeks old
        cache: ${{ inputs.cache }}
        cache-dependency-path: "**/go.sum"
    - uses: actions/setup-node@v7
      with:
        node-version: "26.15.1"
    - uses: actions/setup-python@v7
      with:
        python-version-file: .python-version
