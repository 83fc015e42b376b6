# Turns a version tag into a draft release. See "Releasing" in CONTRIBUTING.md.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: write

jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: release
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - run: gpg --batch --import <<<"$SIGNING_KEY"
        env:
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
      - run: .ci/release "$GITHUB_REF_NAME"
        env:
          SIGNING_PASSPHRASE: ${{ secrets.SIGNING_PASSPHRASE }}
      - run: >-
          gh release create "$GITHUB_REF_NAME" target/release/* --draft --verify-tag --notes
          "See the [upgrade notes]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/docs/upgrade-notes.md)."
        env:
          GH_TOKEN: ${{ github.token }}
