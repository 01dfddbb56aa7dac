# Runs .ci/run on each push. For a tag, it then publishes the Debian package and the static
# program as a release. Each night it runs .ci/nightly.
# This file passes actionlint, but has not been run on GitHub.
name: ci
on:
  push:
  schedule: [{cron: "0 1 * * *"}]
permissions: {contents: read}

jobs:
  test:
    if: github.event_name == 'push'
    runs-on: ubuntu-latest
    # The tests of --real need namespaces and loop devices, and --init reaps orphaned processes.
    container: {image: "debian:12", options: --privileged --init}
    timeout-minutes: 240
    steps:
      - name: Install git, without which the checkout has no history
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7
        with: {fetch-depth: 0, persist-credentials: false}  # .ci/lint needs the history
      - uses: mamba-org/setup-micromamba@v3
        with: {init-shell: none}
      - run: .ci/toolchain /usr/local
      - name: Build, test and lint
        run: |
          git config --system --add safe.directory "$PWD"
          bash .ci/run
      - uses: actions/upload-artifact@v7
        if: failure()
        with: {name: logs, path: build-ci/log}

  nightly:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-latest
    container: {image: "debian:12", options: --privileged --init}
    timeout-minutes: 330
    steps:
      # The cache finds an entry only with the compression that saved it, and .ci/nightly installs
      # zstd.
      - name: Install git for the checkout's history, and zstd for the cache
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git zstd
      - uses: actions/checkout@v7
        with: {fetch-depth: 0, persist-credentials: false}
      - uses: mamba-org/setup-micromamba@v3
        with: {init-shell: none}
      - run: .ci/toolchain /usr/local
      - name: Fetch the list of what has passed
        uses: actions/cache/restore@v6
        id: ledger
        with:
          path: build-ci/nightly.tsv
          key: nightly-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: nightly-
      - name: Run tonight's checks
        run: |
          git config --system --add safe.directory "$PWD"
          bash .ci/nightly --until '5 hours'
      - uses: actions/cache/save@v6
        if: always()
        with: {path: build-ci/nightly.tsv, key: "${{ steps.ledger.outputs.cache-primary-key }}"}
      - uses: actions/upload-artifact@v7
        if: failure()
        with: {name: logs, path: build-ci/log}

  package:
    if: github.ref_type == 'tag'
    needs: test
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 90
    steps:
      - name: Install git, since the package takes its date from the commit
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: mamba-org/setup-micromamba@v3
        with: {init-shell: none}
      - name: Build the Debian package
        run: |
          git config --system --add safe.directory "$PWD"
          grep -qF "version: '${GITHUB_REF_NAME#v}'" meson.build ||
            { echo "The tag $GITHUB_REF_NAME is not the version in meson.build."; exit 1; }
          sim/setup
          meson compile -C build deb
          install -D -m 644 -t dist build/quorate_*.deb
      - name: Build the static program
        run: |
          sim/setup -Dprefer_static=true
          build/sim/cli/quorate sweep scenarios/*.json --seeds 20
          sim/cli/list_licences build/sim/cli/quorate >build/sim/cli/LICENSE
          tar -czf dist/quorate-static-x86_64.tar.gz -C build/sim/cli LICENSE quorate
      - uses: actions/upload-artifact@v7
        with: {name: packages, path: dist, if-no-files-found: error}

  # The only job that may write, and it runs none of the project's code.
  publish:
    needs: package
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions: {contents: write}
    steps:
      - uses: actions/download-artifact@v8
        with: {name: packages}
      - name: Publish the release
        env: {GH_TOKEN: "${{ github.token }}", GH_REPO: "${{ github.repository }}"}
        run: |
          sha256sum quorate* >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" quorate* SHA256SUMS --verify-tag \
            --title "quorate ${GITHUB_REF_NAME#v}" \
            --notes 'The manual says what has changed, on its page "Upgrading".'
