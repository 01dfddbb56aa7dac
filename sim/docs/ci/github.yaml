# Sweeps system.json: for five minutes on each push, and for an hour on four machines every night.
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
      - uses: actions/cache@v5
        id: cache
        with: {path: .quorate, key: "quorate-${{ vars.QUORATE_COMMIT }}"}
      - uses: actions/checkout@v6
        if: steps.cache.outputs.cache-hit != 'true'
        with: {repository: "${{ vars.QUORATE_REPOSITORY }}", ref: "${{ vars.QUORATE_COMMIT }}"}
      - name: Build quorate
        if: steps.cache.outputs.cache-hit != 'true'
        run: |
          apt-get update
          apt-get install -y --no-install-recommends g++ meson ninja-build pkgconf doctest-dev \
            nlohmann-json3-dev libcli11-dev libdeflate-dev libpcre2-dev libarchive-dev nettle-dev \
            libdw-dev
          meson setup build
          meson compile -C build quorate
          install -D build/sim/cli/quorate .quorate/quorate

  sweep:
    needs: build
    runs-on: ubuntu-latest
    container: debian:12
    strategy:
      fail-fast: false
      matrix:
        shard: ${{ fromJSON(github.event_name == 'schedule' && '[1, 2, 3, 4]' || '[1]') }}
    steps:
      - name: Install git for the checkout, and what quorate needs
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates git binutils libarchive13 \
            libdeflate0 libpcre2-8-0 libnettle8 libdw1
          git config --system --add safe.directory "$PWD"
      - uses: actions/checkout@v6
        with: {persist-credentials: false}
      - uses: actions/cache/restore@v5
        with: {path: .quorate, key: "quorate-${{ vars.QUORATE_COMMIT }}", fail-on-cache-miss: true}
      - name: Prepare
        run: sh -ec "$PREPARE"
      - name: Sweep
        env: {SHARD: "${{ matrix.shard }}/${{ strategy.job-total }}"}
        # The number of the workflow's run gives new seeds each night, and the same to all shards.
        # A violation (exit code 1) is left for the next job to report.
        run: |
          .quorate/quorate sweep system.json --for "$DURATION" --shard "$SHARD" --results results \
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
      - name: Install git for the checkout, and what quorate needs
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates git binutils libarchive13 \
            libdeflate0 libpcre2-8-0 libnettle8 libdw1
          git config --system --add safe.directory "$PWD"
      - uses: actions/checkout@v6
        with: {persist-credentials: false}
      - uses: actions/cache/restore@v5
        with: {path: .quorate, key: "quorate-${{ vars.QUORATE_COMMIT }}", fail-on-cache-miss: true}
      - uses: actions/download-artifact@v8
        with: {pattern: shard-*, path: results}
      - name: Prepare
        run: sh -ec "$PREPARE"
      - name: Merge
        run: |
          .quorate/quorate merge results --system system.json --failures failures \
            --sarif quorate.sarif
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with: {name: failures, path: failures, if-no-files-found: ignore}
      - uses: github/codeql-action/upload-sarif@v4
        if: ${{ !cancelled() && hashFiles('quorate.sarif') != '' }}
        with: {sarif_file: quorate.sarif}
