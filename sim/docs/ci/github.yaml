# Sweeps system.json, or without that file scenarios/*.json: for five minutes on each push, and for
# an hour on four machines every night.
# It needs the repository variables QUORATE_REPOSITORY (owner/name) and QUORATE_COMMIT (a full hash).
name: quorate
on:
  push:
  schedule: [{cron: "0 1 * * *"}]
permissions: {contents: read}
env:
  # Your commands that install or build the programs under test.
  PREPARE: apt-get install -y --no-install-recommends python3
  DURATION: ${{ github.event_name == 'schedule' && '1h' || '5m' }}

jobs:
  build:
    runs-on: ubuntu-latest
    container: debian:12
    steps:
      - uses: actions/cache@v6
        id: cache
        with: {path: .quorate, key: "quorate-${{ vars.QUORATE_COMMIT }}"}
      - uses: actions/checkout@v7
        if: steps.cache.outputs.cache-hit != 'true'
        with: {repository: "${{ vars.QUORATE_REPOSITORY }}", ref: "${{ vars.QUORATE_COMMIT }}"}
      - uses: mamba-org/setup-micromamba@v3
        if: steps.cache.outputs.cache-hit != 'true'
        with: {init-shell: none}
      - name: Build quorate as a Debian package, which names the libraries that it needs
        if: steps.cache.outputs.cache-hit != 'true'
        run: |
          sim/setup
          meson compile -C build deb
          install -D -m 644 build/quorate_*.deb .quorate/quorate.deb

  sweep:
    needs: build
    runs-on: ubuntu-latest
    container: debian:12
    strategy:
      fail-fast: false
      matrix:
        shard: ${{ fromJSON(github.event_name == 'schedule' && '[1, 2, 3, 4]' || '[1]') }}
    steps:
      - name: Install git for the checkout
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates git
          git config --system --add safe.directory "$PWD"
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/cache/restore@v6
        with: {path: .quorate, key: "quorate-${{ vars.QUORATE_COMMIT }}", fail-on-cache-miss: true}
      - name: Install quorate, and prepare
        run: |
          apt-get install -y ./.quorate/quorate.deb
          sh -ec "$PREPARE"
      - name: Sweep
        env: {SHARD: "${{ matrix.shard }}/${{ strategy.job-total }}"}
        # The number of the workflow's run gives new seeds each night, and the same to all shards.
        # A violation (exit code 1) is left for the next job to report.
        run: |
          if [ -f system.json ]; then set -- system.json; else set -- scenarios/*.json; fi
          quorate sweep "$@" --for "$DURATION" --shard "$SHARD" --results results \
            --first-seed "${GITHUB_RUN_NUMBER}000000000" --failures failures || [ $? = 1 ]
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with: {name: "shard-${{ matrix.shard }}", path: results}

  merge:
    needs: sweep
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    container: debian:12
    permissions: {actions: read, contents: read, security-events: write}
    steps:
      - name: Install git for the checkout
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates git
          git config --system --add safe.directory "$PWD"
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/cache/restore@v6
        with: {path: .quorate, key: "quorate-${{ vars.QUORATE_COMMIT }}", fail-on-cache-miss: true}
      - uses: actions/download-artifact@v8
        with: {pattern: shard-*, path: results}
      - name: Install quorate, and prepare
        run: |
          apt-get install -y ./.quorate/quorate.deb
          sh -ec "$PREPARE"
      - name: Merge
        run: |
          if [ -f system.json ]; then set -- --system system.json; fi
          quorate merge results "$@" --failures failures --sarif quorate.sarif
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with: {name: failures, path: failures, if-no-files-found: ignore}
      - uses: github/codeql-action/upload-sarif@v4
        if: ${{ !cancelled() && hashFiles('quorate.sarif') != '' }}
        with: {sarif_file: quorate.sarif}
