# make demo         three regions on this machine, a real log, a page to look at
# make check        for each commit: checks what differs from main, in minutes; BASE=HEAD~3 from another commit
# make test         everything that continuous integration runs; FULL_SIZE=1 adds the long variations
# make test-all     for a release: also full sizes, swapped browsers, a real Kafka broker, bench, phones, monitoring, upgrade and the packages
# make sim          the simulator over SEEDS=20 seeds, beginning FROM=0; SIM='--json' and more
# make sim-mutants  removes one safeguard at a time and shows that the simulator notices
# make chaos        nine real nodes under every fault for ten minutes; CHAOS='--seconds 60' and more
# make chaos-events  the same while other systems receive all events, and fail too
# make upgrade      upgrades nine nodes under load, from the last release
# make api-fuzz     generated requests to the HTTP API; FUZZ='--seed 7' and more
# make bench        checks the benchmarks, and runs some of them briefly against a real node
# make bench-chat   processor time beside other chat servers; SERVERS='folkmoot socketio' for some
# make bench-growth  fails if an operation's cost grows faster than its job; SIZES='members edits' for some
# make bench-inbox  processor time for a seller's list of 1,500 conversations, and for the unread total
# make phones       the Python, Kotlin and Swift SDKs and the Expo example against a real node; PHONES='python swift' for parts
# make calls        calls in real browsers: closed UDP, weak lines, regions, crashes, crowds; CALLS='https weak' for parts
# make monitoring   checks the alerts with promtool, and the chart with helm
# make wasm         compiles client-sdk/keys for the TypeScript SDK, with a second Rust
# make package      the optimised program in artifacts/, as a Debian package and as an archive
# make sdks         the SDKs in artifacts/, for npm, pip, Maven and SwiftPM
# make artifacts    both of these
# make install-test  uses artifacts/ from empty projects, without Rust; INSTALLS='npm archive' for parts
# make audit        known vulnerabilities of the Rust and npm dependencies, where the network allows
# make help         this

SHELL := /bin/bash

.PHONY: help demo release wasm package sdks artifacts install-test check test test-all api-fuzz bench bench-chat bench-growth bench-inbox phones calls monitoring
.PHONY: sim sim-mutants chaos chaos-events upgrade fmt tidy clippy lint lint-scripts deny audit
.PHONY: rust-tests script-tests web-tests web-checks web-unit-tests sdk-tests browser-tests program
.PHONY: deps deps-node deps-nextest deps-npm deps-web deps-chaos deps-acme deps-prometheus deps-nginx deps-brokers deps-build
MAKEFLAGS += --no-print-directory
.NOTPARALLEL:

# All builds with the profile of the tests use it, and so share their crates.
TEST_CARGO = scripts/for-tests.sh cargo

help:
	@sed -n 's/^# \(make .*\)/\1/p' Makefile

demo: deps
	cargo build --locked --profile demo --package folkmoot-node --bin folkmoot
	"$$(scripts/target-dir.sh)/demo/folkmoot" demo $(DEMO)

release: deps
	cargo build --locked --release --package folkmoot-node --bin folkmoot

wasm:
	@scripts/wasm.sh
	@scripts/wasm-licenses.sh >client-sdk/web/wasm/licenses.txt

package: deps
	@scripts/package.sh

sdks: deps-build deps-node
	@scripts/sdks.sh

artifacts: sdks package

install-test: deps-node $(if $(filter vite next,$(or $(INSTALLS),vite)),deps-npm deps-web)
	@scripts/install-test.sh $(INSTALLS)

api-fuzz: deps
	@scripts/api-fuzz.sh $(FUZZ)

phones: deps
	@scripts/phones.sh $(PHONES)

calls: deps-npm deps-web deps-chaos $(if $(FOLKMOOT),,program)
	@scripts/calls.sh $(CALLS)

monitoring:
	@scripts/monitoring.sh

SEEDS ?= 20
FROM ?= 0

sim: deps
	cargo run --locked --release --quiet --package folkmoot-tests --bin folkmoot-sim -- --seeds "$(SEEDS)" --from "$(FROM)" $(SIM)

# In a target folder of its own, so that no other build contains mutants. The
# dependencies come from the usual folder: Cargo keeps the wrapper's crates apart.
sim-mutants: deps
	CARGO_BUILD_BUILD_DIR="$$(scripts/target-dir.sh)" \
	CARGO_TARGET_DIR="$$(scripts/target-dir.sh)/mutants" \
	RUSTC_WORKSPACE_WRAPPER="$$PWD/scripts/rustc-with-mutants.sh" \
	cargo run --locked --release --quiet --package folkmoot-tests --bin folkmoot-sim -- --mutants $(MUTANTS)

# In its own network namespaces: as root, or where users may create them.
chaos: deps deps-chaos
	$(TEST_CARGO) build --locked --quiet --bin folkmoot-chaos --bin folkmoot-under-test
	"$$(scripts/target-dir.sh)/debug/folkmoot-chaos" $(CHAOS)

# Installs the receivers first: chaos cannot reach the network.
chaos-events: export KAFKA = tansu
chaos-events: deps-brokers
	@$(MAKE) chaos CHAOS='--events --faults kill,pause,isolate $(CHAOS)'

upgrade: deps deps-chaos
	@scripts/upgrade-test.sh $(CHAOS)

# folkmoot-tests is named so that the dependencies keep the features that they have in `make test`.
BENCH = --package folkmoot-bench --package folkmoot-tests

bench: deps deps-node
	@scripts/ensure-npm.sh benches
	@BENCHES=1 scripts/lint/run.sh
	cargo clippy --locked $(BENCH) --all-targets -- -D warnings
	$(TEST_CARGO) build --locked --quiet --bin folkmoot
	@scripts/rust-tests.sh $(BENCH) --bin folkmoot-bench --test smoke

# These three measure the program in FOLKMOOT, or else the release build.
MEASURED = FOLKMOOT="$${FOLKMOOT:-$$(scripts/target-dir.sh)/release/folkmoot}"

bench-chat: deps-node $(if $(FOLKMOOT),,release)
	@scripts/ensure-npm.sh benches >&2
	@$(MEASURED) scripts/bench-chat.sh

bench-growth: deps deps-node $(if $(FOLKMOOT),,release)
	@scripts/ensure-npm.sh benches >&2
	@$(TEST_CARGO) build --locked --quiet --example growth
	@$(MEASURED) RUST_CLIENT="$$(scripts/target-dir.sh)/debug/examples/growth" taskset -c 1 node benches/growth/main.mjs

bench-inbox: deps deps-node $(if $(FOLKMOOT),,release)
	@$(MEASURED) taskset -c 1 node benches/inbox/main.mjs

# Runs commands until one fails, and prints their times. One with & runs beside the next.
PHASES = node scripts/retry/suites.mjs

check: deps deps-node
	@scripts/check.sh $(BASE)

# Missing tools are reported first, not after the long builds. The minutes are shares of the budget: a
# run from nothing on two cores. No two phases that run together use Cargo's build folder, which it locks.
test: deps-build deps-node
	@$(PHASES) \
		'1.5 min: make deps-web deps-chaos deps-acme' \
		'make deps-nextest deps-prometheus deps-nginx deps-brokers deps-npm &' '8.5 min: make deps' \
		'make lint-scripts &' '1 min: make fmt tidy deny' \
		'nice -n 19 make audit web-checks &' '25 min: scripts/compile-tests.sh' \
		'nice -n 19 make script-tests &' '12 min: scripts/rust-tests.sh' \
		'2.5 min: make sdk-tests' \
		'9.5 min: make browser-tests'

test-all:
	@FULL_SIZE=1 BROWSERS=both OWNER_STEPS=1 KAFKA=tansu $(MAKE) test
	@$(MAKE) bench phones monitoring upgrade
	@env -u FOLKMOOT -u FOLKMOOT_FFI $(MAKE) artifacts install-test
	@AUDIT=strict $(MAKE) audit

deps-build:
	@scripts/ensure-deps.sh build

deps-npm: deps-node
	@scripts/ensure-npm.sh client-sdk/web client-sdk/web/wasm/test client-sdk/react web

deps: deps-build
	@scripts/ensure-rocksdb.sh

deps-node:
	@scripts/ensure-deps.sh node

deps-nextest:
	@scripts/ensure-nextest.sh >/dev/null

deps-web:
	@scripts/ensure-deps.sh web

deps-chaos:
	@scripts/ensure-deps.sh chaos

deps-prometheus:
	@scripts/ensure-prometheus.sh >/dev/null

deps-nginx:
	@scripts/ensure-nginx.sh >/dev/null

deps-acme:
	@scripts/ensure-deps.sh acme

# Before the tests: with KAFKA=tansu, that broker takes minutes to compile.
deps-brokers:
	@scripts/ensure-brokers.sh >/dev/null

fmt:
	cargo fmt --all --check
	@scripts/check-shell.sh
	@scripts/version.sh >/dev/null

lint: tidy lint-scripts clippy

tidy:
	$(TEST_CARGO) xtask tidy

# TypeScript, JavaScript and Python.
lint-scripts: deps-node
	@scripts/lint/run.sh

# For `make check`, which compiles only some crates. `make test` lints while it compiles.
clippy: deps
	cargo clippy --locked $(CLIPPY) --all-targets -- -D warnings

DENY = "$$(scripts/ensure-cargo-plugin.sh cargo-deny 0.19.0)"

# Bans, licenses and sources need nothing but the lock file.
deny:
	@$(DENY) check bans licenses sources

# Passes with a notice where the databases of advisories cannot be reached.
audit:
	@scripts/audit.sh $(DENY)

rust-tests: deps deps-npm deps-chaos deps-brokers deps-acme deps-prometheus deps-nginx
	@$(PHASES) scripts/rust-tests.sh

# These scripts decide whether a run passes, so they have tests too.
script-tests: deps-node
	PATH="$$PATH:$$(scripts/ensure-nextest.sh)" node --test --test-reporter=spec scripts/retry/test.mjs scripts/lint/test.mjs scripts/manual/test.mjs

web-tests: deps-web
	@$(PHASES) 'make web-checks' 'make sdk-tests' 'make browser-tests'

# Types, and whether the committed build results are up to date.
web-checks: deps-npm
	cd client-sdk/web && npm run check:types && npm run check:fresh
	cd client-sdk/react && npm run check:types
	cd web && npm run check:generated && npm run check:types && npm run check:fresh

# The part of the next two targets that needs neither a node nor a browser.
web-unit-tests: deps-npm
	cd client-sdk/web && node scripts/test.mjs --unit
	cd client-sdk/web/wasm/test && npm test
	cd web && npm run test:logic

sdk-tests browser-tests: export FOLKMOOT = $(shell CARGO_TARGET_DIR='$(CARGO_TARGET_DIR)' scripts/target-dir.sh)/debug/folkmoot

sdk-tests: program deps-npm
	cd client-sdk/web && node scripts/test.mjs
	cd client-sdk/web/wasm/test && npm test
	cd client-sdk/react && node scripts/test.mjs

# With FULL_SIZE, the tests leave their screenshots in artifacts/.
browser-tests: program deps-npm deps-web
	cd web && npm run test:logic && $(if $(FULL_SIZE),SCREENSHOTS="$${SCREENSHOTS:-$(CURDIR)/artifacts}") npm run test:browsers

program: deps
	$(TEST_CARGO) build --locked --quiet --bin folkmoot
