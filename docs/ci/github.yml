# GitHub Actions: builds your system at this commit and runs chaos/nightly.yaml against it every night.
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
  campaign:
    runs-on: ubuntu-latest
    timeout-minutes: 120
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
      # Earlier campaigns determine which findings are new. GitHub keeps 10 GB of caches per repository, and each night
      # adds one, with up to 2 GB of failing builds, so --keep-size leaves room for the next.
      - id: restore
        uses: actions/cache/restore@v5
        with:
          path: faultline-results
          key: faultline-results-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: faultline-results-
      - id: faultline
        uses: ./.faultline/.github/actions/faultline
        with:
          command: campaign chaos/nightly.yaml --label ${{ github.sha }} --keep 14 --keep-size 2GB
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
