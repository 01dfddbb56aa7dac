# A nightly sweep as a matrix of GitHub Actions. ./install-quorate stands for your build.
on:
  schedule: [{cron: "0 1 * * *"}]
jobs:
  sweep:
    runs-on: ubuntu-latest
    strategy: {fail-fast: false, matrix: {shard: [1, 2, 3, 4]}}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/cache/restore@v4
        with: {path: failures, key: "failures-${{ github.run_id }}", restore-keys: failures-}
      - run: ./install-quorate
      - run: quorate sweep system.json --for 1h --failures failures --pack failure.pack
          --shard ${{ matrix.shard }}/4 --results results || [ $? = 1 ]
      - uses: actions/upload-artifact@v4
        with: {name: "shard-${{ matrix.shard }}", path: results}
      - uses: actions/upload-artifact@v4
        with: {name: "pack-${{ matrix.shard }}", path: failure.pack, if-no-files-found: ignore}
  merge:
    needs: sweep
    if: always()
    runs-on: ubuntu-latest
    permissions: {actions: read, contents: read, security-events: write}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/cache/restore@v4
        with: {path: failures, key: "failures-${{ github.run_id }}", restore-keys: failures-}
      - uses: actions/download-artifact@v4
        with: {pattern: shard-*, path: results}
      - run: ./install-quorate
      - run: quorate merge results --failures failures --sarif quorate.sarif
      - uses: actions/cache/save@v4
        if: always()
        with: {path: failures, key: "failures-${{ github.run_id }}-${{ github.run_attempt }}"}
      - uses: github/codeql-action/upload-sarif@v4
        if: always()
        with: {sarif_file: quorate.sarif}
