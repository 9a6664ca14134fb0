# Builds what `make phones` cannot: the Swift SDK for Apple's systems, the library for Android, and their examples.
# Release neither SDK unless this has passed.
name: phones

on:
  workflow_dispatch:
  push:
    branches: [main]
    tags-ignore: [npm-*]
    paths: [.github/workflows/phones.yml, Cargo.lock, client-sdk/**, docs/examples/phones/**, scripts/*.sh, wire/**]

permissions:
  contents: read

jobs:
  swift:
    runs-on: macos-15
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v4
      - run: rustup default 1.100
      - run: scripts/swift-package.sh
      - name: Build a node
        run: cargo build --locked --profile demo --package folkmoot-node --bin folkmoot
      - name: Test against the node
        timeout-minutes: 20
        run: scripts/with-node.sh target/demo/folkmoot swift test --package-path client-sdk/swift
      - name: Build the example for the simulator
        working-directory: docs/examples/phones/ios
        run: |
          brew install xcodegen
          xcodegen
          xcodebuild -scheme Chat -destination 'generic/platform=iOS Simulator' CODE_SIGNING_ALLOWED=NO build
      - uses: actions/upload-artifact@v4
        with:
          name: swift-package
          path: client-sdk/swift

  android:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
      - uses: gradle/actions/setup-gradle@v4
        with:
          gradle-version: "8.14"
      - run: rustup default 1.100
      - run: scripts/android-libraries.sh
      - run: gradle --project-dir client-sdk/kotlin publish
      - run: gradle --project-dir docs/examples/phones/android assembleDebug
      - uses: actions/upload-artifact@v4
        with:
          name: android-library
          path: client-sdk/kotlin/build/maven
