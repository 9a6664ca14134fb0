# Builds and tries the packages of each tag, and attaches them to a draft of its release.
# A tag vVERSION also gets the tags from which npm installs. docs/packages.md has the steps.
name: release

on:
  workflow_dispatch:
  push:
    tags-ignore: [npm-*]

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      # The packages need the glibc of the system that builds them.
      image: rust:1.100-bookworm
      # For the mounts of scripts/swift.sh.
      options: --cap-add SYS_ADMIN --security-opt apparmor=unconfined
    steps:
      - uses: actions/checkout@v4
      - name: Compare the tag with the version
        if: startsWith(github.ref, 'refs/tags/v')
        run: diff <(echo "${GITHUB_REF_NAME#v}") <(scripts/version.sh)
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      # For Kotlin.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      # For the profile-guided optimisation.
      - run: rustup component add llvm-tools
      - run: make artifacts
      - run: make install-test
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          path: artifacts
          if-no-files-found: error

  # A job of its own, so that no dependency of the build runs with the right to write.
  publish:
    if: github.ref_type == 'tag'
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: actions/download-artifact@v4
        with:
          name: packages
          path: artifacts
      - name: Push the tags for npm
        if: startsWith(github.ref, 'refs/tags/v')
        run: scripts/npm-tags.sh . | xargs --no-run-if-empty git push --atomic origin
      - name: Attach the packages to the release
        working-directory: artifacts
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          # A release has no folders.
          tar -czf maven.tar.gz maven
          sha256sum maven.tar.gz >>SHA256SUMS
          gh release view "$GITHUB_REF_NAME" >/dev/null ||
            gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes 'See CHANGELOG.md.'
          gh release upload "$GITHUB_REF_NAME" --clobber folkmoot* maven.tar.gz SHA256SUMS
