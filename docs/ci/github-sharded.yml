# GitHub Actions: like github.yml, but four machines each run one shard of the campaign, and a fifth merges the results.
# Faultline is built from source. Set the repository variable FAULTLINE_REPOSITORY to the OWNER/NAME of a copy of it on
# GitHub. Optionally, FAULTLINE_REF pins a commit, and the secret FAULTLINE_TOKEN gives access to a private copy.
# Secrets are masked. Data directories and packet captures cannot be, so they are uploaded only if the environment has
# FAULTLINE_UPLOAD_UNMASKED=true.
name: faultline

on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read
  checks: write # For the JUnit report.

concurrency: faultline # Each campaign reads the cache that the previous one saved.

jobs:
  shard:
    runs-on: ubuntu-latest
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v5
      - name: Check the configuration
        if: ${{ vars.FAULTLINE_REPOSITORY == '' }}
        run: echo "::error::Set the repository variable FAULTLINE_REPOSITORY to OWNER/NAME." && exit 1
      - name: Build the system under test
        run: chaos/build.sh
      - name: Check out Faultline
        uses: actions/checkout@v5
        with:
          repository: ${{ vars.FAULTLINE_REPOSITORY }}
          ref: ${{ vars.FAULTLINE_REF }}
          token: ${{ secrets.FAULTLINE_TOKEN || github.token }}
          path: .faultline
      - uses: actions/cache/restore@v5 # Its series-state tells the shards what to retest, and where to continue.
        with:
          path: faultline-results
          key: faultline-results-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: faultline-results-
      - id: started
        run: touch "$RUNNER_TEMP/started"
      - uses: ./.faultline/.github/actions/faultline
        with:
          command: campaign chaos/nightly.yaml --shard ${{ matrix.shard }}/4 --label ${{ github.sha }}
          artifact: shard-${{ matrix.shard }}
          fail-on-verdict: false # The merge reports the verdict.
      # The builds of new findings reach the merge through the cache, because artifacts are published.
      - id: builds
        if: ${{ always() && steps.started.outcome == 'success' }}
        run: |
          mkdir -p faultline-results/.faultline-builds
          find faultline-results/.faultline-builds -type f ! -newer "$RUNNER_TEMP/started" -delete
      - uses: actions/cache/save@v5
        if: ${{ always() && steps.builds.outcome == 'success' }}
        with:
          path: faultline-results/.faultline-builds
          key: faultline-builds-${{ github.run_id }}-${{ matrix.shard }}

  merge:
    needs: shard
    if: ${{ always() }} # A missing or stopped shard makes the campaign UNKNOWN.
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - name: Check out Faultline
        uses: actions/checkout@v5
        with:
          repository: ${{ vars.FAULTLINE_REPOSITORY }}
          ref: ${{ vars.FAULTLINE_REF }}
          token: ${{ secrets.FAULTLINE_TOKEN || github.token }}
          path: .faultline
      - uses: actions/download-artifact@v7
        with:
          pattern: shard-*
          path: shards
      # Earlier campaigns determine which findings are new. GitHub keeps 10 GB of caches per repository, and each night
      # adds one, with up to 2 GB of failing builds, so --keep-size leaves room for the next.
      - id: restore
        uses: actions/cache/restore@v5
        with:
          path: faultline-results
          key: faultline-results-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: faultline-results-
      # One step for each shard.
      - uses: actions/cache/restore@v5
        with: {path: faultline-results/.faultline-builds, key: "faultline-builds-${{ github.run_id }}-1"}
      - uses: actions/cache/restore@v5
        with: {path: faultline-results/.faultline-builds, key: "faultline-builds-${{ github.run_id }}-2"}
      - uses: actions/cache/restore@v5
        with: {path: faultline-results/.faultline-builds, key: "faultline-builds-${{ github.run_id }}-3"}
      - uses: actions/cache/restore@v5
        with: {path: faultline-results/.faultline-builds, key: "faultline-builds-${{ github.run_id }}-4"}
      - id: faultline
        uses: ./.faultline/.github/actions/faultline
        with:
          command: campaign merge shards/* --keep 14 --keep-size 2GB
      - name: Publish the JUnit XML
        uses: mikepenz/action-junit-report@v6
        if: ${{ !cancelled() && steps.faultline.outputs.results != '' }}
        with:
          report_paths: ${{ steps.faultline.outputs.results }}/junit.xml
      - id: masked # The workflows of pull requests can read the cache.
        if: ${{ always() && steps.restore.outcome == 'success' }}
        run: .faultline/docs/ci/remove-unmasked faultline-results
      - uses: actions/cache/save@v5 # Also after a failure or the time limit, so that no finding is lost.
        if: ${{ always() && steps.masked.outcome == 'success' }}
        with:
          path: faultline-results
          key: faultline-results-${{ github.run_id }}-${{ github.run_attempt }}
