# A tag such as v0.13.0 publishes the image ghcr.io/phantom-paradox/paradox:0.13.0, a release with the archives,
# and the clients on npm and PyPI. docs/publishing.md lists what must be set up first.
name: release
on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+*"]
permissions:
  contents: read
jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: ./.github/actions/tools
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/run

  # The build installs other people's packages, so it runs in a job that cannot publish.
  packages:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/tools
        with:
          cache: "false"
      - run: make packages VERSION="${GITHUB_REF_NAME#v}"
      - uses: actions/upload-artifact@v7 # before the rehearsal, whose registries have dependencies without a lock file
        with:
          name: packages
          path: dist/packages
      - run: make build && .ci/publish-test "${GITHUB_REF_NAME#v}"

  publish:
    needs: [check, packages]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/tools
        with:
          cache: "false" # nothing that another run has stored goes into a release
      - run: echo "VERSION=${GITHUB_REF_NAME#v}" >> "$GITHUB_ENV"
      - run: .ci/vulnerabilities # in this job, so that it scans the Go that builds the release
      - run: make image release
      - name: Publish the image
        env:
          TOKEN: ${{ github.token }}
        run: |
          echo "$TOKEN" | skopeo login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
          go run ./cmd/release layout dist/image dist/layout
          skopeo copy --all --preserve-digests oci:dist/layout "docker://ghcr.io/${GITHUB_REPOSITORY,,}:$VERSION"
      - name: Publish the archives
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          flags=(--verify-tag --title "Paradox $VERSION")
          if [[ $VERSION == *-* ]]; then flags+=(--prerelease); fi
          gh release create "$GITHUB_REF_NAME" dist/release/* dist/image.digest "${flags[@]}" \
            --notes "Image: ghcr.io/${GITHUB_REPOSITORY,,}:$VERSION@$(cat dist/image.digest), built with $(go env GOVERSION).
          Before you upgrade, read $GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md."

  clients:
    needs: publish
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment: release
    permissions:
      contents: read
      id-token: write # for trusted publishing
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/tools
        with:
          cache: "false"
      - uses: actions/download-artifact@v8
        with:
          name: packages
          path: dist/packages
      - run: make tools/publish/.venv/made
      - run: .ci/publish "${GITHUB_REF_NAME#v}"

  # A new package on ghcr.io is private, and a provider that cannot pull an upgrade closes the lease.
  pull:
    needs: publish
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions: {}
    steps:
      - name: Pull the image without credentials
        run: |
          image="ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}"
          skopeo --override-os linux --override-arch amd64 copy --src-no-creds "docker://$image" "dir:$RUNNER_TEMP/image" || {
            echo "::error::$image cannot be pulled anonymously. Make the package public, and run this job again."
            exit 1
          }
