# The checks and tools of the project. Only make services, which the slow tests
# depend on, installs anything outside bin/ and the user's cache directory.

GO          ?= go
STATICCHECK ?= honnef.co/go/tools/cmd/staticcheck@v0.8.2
GOTESTSUM   ?= gotest.tools/gotestsum@v1.13.0

# Builds the releases. The linter cannot read a newer language than that of the Go that built it.
LATEST_GO ?= go1.27.3

# The oldest and the newest Go that must close a program of deliverytest. .ci/services installs the first.
test-module: export DELIVERYLINT_TOOLCHAINS ?= go1.22.12 $(LATEST_GO)

# Measured by make bench, beside staticcheck.
TREE ?= examples/shop

# Keeps the tests out of the user's cache.
export DELIVERYLINT_CACHE := $(CURDIR)/bin/cache

# Client libraries and test programs take far longer to compile than to run. Without
# inlining, and on one thread each, they compile in two thirds of the CPU time.
FAST_COMPILE := -dwarf=false -l -c=1

# The code in which tests spend their time: the linter with its requirements, staticcheck and SQLite.
# .ci/release has the same flags, so its test reuses the compiled linter unless a requirement is missing here.
# Keep the list short: the go command matches each pattern against each package, in every run of the linter.
LINTER := github.com/deliverylint/deliverylint/...
HOT := std $(LINTER) golang.org/x/... github.com/goccy/... github.com/DataDog/... github.com/rogpeppe/... \
	honnef.co/... modernc.org/...

export GOFLAGS
ifeq ($(CI_FLAGS)$(filter-out all build demo test,$(MAKECMDGOALS)),)
# These goals compile the linter and all its requirements with the default flags, so that they
# share its packages with go install and go test.
REQUIRED := $(shell $(GO) list -deps -f '{{with .Module}}{{.Path}}/...{{end}}' ./cmd/deliverylint)
test: GOFLAGS += '-gcflags=all=$(FAST_COMPILE)' $(patsubst %,-gcflags=%=,$(sort std $(REQUIRED)))
else
# The others, and the makes that they start, omit debug information, which only slows the compiler and the
# linker. .ci/release and the command's scripts do so too, and reuse the standard library. With -trimpath,
# the modules that tests create in temporary directories share the build cache.
export CI_FLAGS := 1
FAST_CODE := -dwarf=false
GOFLAGS += -trimpath -ldflags=-w '-gcflags=all=$(FAST_COMPILE)' $(HOT:%=-gcflags=%=$(FAST_CODE))
endif

# Measurements need all code compiled as users compile it.
bench relay: GOFLAGS += -gcflags=all=$(FAST_CODE)

# Where make services puts the programs that Debian lacks.
export PATH := $(CURDIR)/bin/servers:$(PATH)

.PHONY: all build test test-all test-quick test-main test-scripts test-race test-module test-windows test-latest-go catalog-newest setup services staticcheck lint snapshot survey mutate score replay demo bench bench-compare bench-scale relay recipes proof clients docs site release clean

all: build

build:
	$(GO) build -o bin/deliverylint ./cmd/deliverylint

# Lints a small order service that has each mistake once, wrong and right.
# Findings are what it is for, so exit code 1 is the good one.
demo: build
	@bin/deliverylint -C examples/shop ./... || [ $$? -eq 1 ]

# Measurements that run only on request, with a flag or an environment variable.
MANUAL := ^TestTree$$|^TestRepositories$$|^TestThroughput$$|^TestThroughputOfCore$$|^TestLabelledFlows$$

# The packages of the quick suite: the Go API, the rules, whose tests run every stage of the
# analysis on real client libraries, and the stages themselves, whose tests say which one broke.
QUICK := . ./test/compare ./analyzers/... ./internal/base/... ./internal/know/... ./internal/result/... \
	./internal/ir/... ./internal/program/... ./internal/query/... ./internal/check/impact \
	./internal/fix ./internal/fix/edit ./internal/fix/facts ./internal/fix/origin ./internal/fix/rewrite \
	./internal/run/answers ./internal/run/baseline ./internal/compare/changes ./internal/compare/match ./internal/compare/repair \
	./internal/run/settings ./internal/cli/report

# The packages of deliverytest that need no server.
PURE := $(addprefix ./internal/,op fault plan idle judge engine state words source sandbox web migration sqlscan testdb scratch)

# The compiler and the analyses are faster with fewer collections.
CHECKS := setup build test test-quick test-main test-scripts test-race test-module test-windows test-latest-go release lint
$(CHECKS): export GOGC ?= 800
$(CHECKS): export GOMEMLIMIT ?= 3GiB

# The packages that start goroutines or are called from several.
CONCURRENT := . ./test/compare ./internal/base/atomicfile ./internal/base/cache ./internal/know/catalog ./internal/front/load ./internal/front/lower/blackbox ./internal/run/runner ./plugin

# These run only without the race detector. They take long with it, and TestSketches
# and TestCompareUsesCache start the same goroutines.
NOT_RACED := ^TestWholeSketches$$|^TestCompare$$|^TestChanges$$|^TestRepairs$$|^TestRegionCalleesAreBounded$$|^TestCacheChangesNoReport$$

ifndef DELIVERYLINT_LONG_TESTS
# Only make test-all pastes the accept lines for all of the rules' cases, which analyzes them four times.
# Its other two modules remain. They have each kind of line but periodic, which statements.txtar tests.
LONG_ONLY := |^TestSlowPastedLines$$/^testdata$$

# Only make test-all runs these again with the race detector. They start the same goroutines as
# TestRunConcurrently, TestPromisesAreChecked, TestCompareUsesCache and TestCacheAfterEditsDuringListing.
NOT_RACED := $(NOT_RACED)|^Test(RunPatch|Decisions|Remedies|Coverage|RequiredLine|CompareSeeksNoFixForOldFinding|CacheAfterRandomEdits)$$
endif

# The quick suite needs only Go.
test:
	$(GO) test -vet=off -timeout 120m -short -skip '$(MANUAL)$(LONG_ONLY)' $(ARGS) $(QUICK)
	$(GO) -C deliverytest test -vet=off $(ARGS) $(PURE)
	@echo "make test-all also runs the other tests: those of the front end, the command and its fixes, and those with servers."

# Without the variable, several suites make only a sample of their runs; see CONTRIBUTING.md.
test-all:
	DELIVERYLINT_LONG_TESTS=1 .ci/run -all

.NOTPARALLEL:

# The next targets are the commands of .ci/suites.

# Installing the servers and fetching the libraries of the rules' cases mostly waits for the network,
# so the compiler runs meanwhile. If the fetch fails, the tests try again and report it.
setup:
	@.ci/services & services=$$!; \
	$(GO) -C analysistest/testdata list -deps ./... >/dev/null 2>&1 & \
	$(MAKE) build staticcheck; status=$$?; \
	wait $$services && exit $$status

# $(call summarize,LOG,COMMAND) runs a command that prints the output of go test -json, and writes that
# to bin/test/LOG.jsonl. A skipped test is a failure.
summarize = mkdir -p bin/test && $(GO) run $(GOTESTSUM) --format-hide-empty-pkg --ignore-non-json-output-lines \
	--jsonfile bin/test/$(1).jsonl --raw-command -- $(2) && \
	if grep '"Action":"skip".*"Test":' bin/test/$(1).jsonl; then echo "FAIL: the tests above were skipped"; false; fi
TEST_FLAGS := -json -vet=off -timeout 120m

# The slow tests of the quick packages run with the others, and share their binary and their analysis.
test-quick:
	@$(call summarize,quick,$(MAKE) -s test ARGS='-json -short=false')

# Tests that run the command take this one, and do not link their own.
test-main test-scripts test-module: export DELIVERYLINT := $(CURDIR)/bin/deliverylint

# The packages that run the command thousands of times. Their tests have no deadline, so they can
# run while other suites wait for servers.
SCRIPTS := ./cmd/... ./test/monorepo ./test/outcomes
test-scripts: build
	@$(call summarize,scripts,$(GO) test $(TEST_FLAGS) -skip '$(MANUAL)' $(SCRIPTS))

# The other packages, except for two that are suites of their own.
NOT_QUICK = $(filter-out $(shell $(GO) list $(QUICK) $(SCRIPTS) ./test/servers ./test/sweep),$(shell $(GO) list ./...))
test-main: build
	@$(call summarize,main,$(GO) test $(TEST_FLAGS) -skip '$(MANUAL)' $(NOT_QUICK))

test-race:
	@$(call summarize,race,$(GO) test $(TEST_FLAGS) -race -gcflags='$(LINTER)=$(FAST_COMPILE)' \
		-skip '$(MANUAL)|^TestSlow|$(NOT_RACED)' $(CONCURRENT))

# Runs the tests in DIR that match the pattern RUN and not SKIP, and with WITH_LINT=1 lints that module. The test
# cache is off, because it does not see the files of the main module that the tests build. TAGS holds build tags,
# which must not reach the prerequisites: those would replace programs in bin/ that other suites are running.
unexport NAME DIR RUN SKIP TAGS WITH_LINT
test-module: build $(if $(WITH_LINT),staticcheck)
	@status=0; \
	$(if $(TAGS),export GOFLAGS="$$GOFLAGS -tags=$(TAGS)";) \
	$(call summarize,$(NAME),$(GO) -C $(DIR) test $(TEST_FLAGS) -count=1 \
		-run '$(value RUN)' -skip '$(MANUAL)$(if $(value SKIP),|$(value SKIP))' ./...) || status=1; \
	$(if $(WITH_LINT),GO=$(GO) .ci/lint $(DIR) || status=1;) \
	exit $$status

# These two each compile the linter again, so only make release runs them.
test-windows:
	GOTOOLCHAIN=$(LATEST_GO) .ci/windows $(ARGS)

test-latest-go:
	GOTOOLCHAIN=$(LATEST_GO) $(GO) test -vet=off -run 'TestGo127|TestPortable' $(ARGS) ./cmd/deliverylint

# Checks the catalog against the newest version of each library. What it finds depends on the
# day, so only make release runs it. Some of these versions need the newest Go.
catalog-newest:
	cd test/catalog && GOTOOLCHAIN=$(LATEST_GO) $(GO) test -count=1 -vet=off -timeout 60m -run '^TestLibraries$$|^TestCallbacks$$' . -newest

services:
	.ci/services

staticcheck:
	GOBIN="$(CURDIR)/bin" $(GO) install $(STATICCHECK)

# Lints the main module. Each side module is linted with its tests.
lint: build staticcheck
	@status=0; \
	GO=$(GO) .ci/lint . || status=1; \
	bin/deliverylint ./... || status=1; \
	actionlint || status=1; \
	exit $$status

# $(call tool,NAME) builds a command of the side module test/tools, and runs it in the root.
tool = $(GO) -C test/tools build -o "$(CURDIR)/bin/tools/$(1)" ./$(1) && bin/tools/$(1)

# The differences between two builds on the test data and on the checkouts in
# REPOS: make snapshot OLD=main ARGS='-parts findings,fixes'. ARGS=-h lists the flags.
OLD ?= HEAD
NEW ?= .
snapshot:
	$(call tool,snapshot) -old $(OLD) -new $(NEW) $(if $(REPOS),-repos $(REPOS)) $(ARGS)

# Time, memory, limits, unknown sites and gaps of each checkout in REPOS. ARGS='-old main'
# adds the same for another build. Then runs each command on each checkout. It fails for a crash, an
# internal error, a timeout or a costly module, so run it before a release; see test/corpus/README.md.
survey:
	$(call tool,snapshot) -survey -new $(NEW) -repos $(REPOS) $(ARGS)

# Breaks and refactors copies of the checkouts in REPOS, and prints what went unreported and why.
# ARGS=-h lists the flags.
mutate:
	$(call tool,mutate) -new $(NEW) -repos "$(REPOS)" $(ARGS)

# Precision and recall on labelled repositories: make score REPOS=path/to/checkouts
LABELS ?= test/corpus/labels
score:
	$(call tool,score) -labels $(LABELS) $(if $(REPOS),-repos $(REPOS)) $(ARGS)

# CPU time, wall time and peak memory beside staticcheck: make bench TREE='path/to/module ...'.
# ARGS=-h lists the flags.
BENCH = $(GO) -C test/tools run ./bench -deliverylint $(abspath bin/deliverylint) $(ARGS)
bench: build staticcheck
	$(BENCH) -staticcheck $(abspath bin/staticcheck) $(abspath $(TREE))

# The cost of -compare HEAD in plain runs. TREE must be committed.
bench-compare: build
	$(BENCH) -compare $(abspath $(TREE))

# CPU time and peak memory on generated monorepos of 100,000 and 1,000,000 lines.
bench-scale: build
	$(BENCH) -scale $(abspath examples/shop)

# How many rows a second the relay that scaffold writes moves from PostgreSQL to
# JetStream, and what a round costs with a backlog and stale statistics.
relay:
	cd test/scaffold && $(GO) test -count=1 -v -run 'TestThroughput|TestBacklog' . -throughput

# The figures of docs/about/accuracy.md whose inputs are in test/corpus/replay: make replay REPOS=path/to/checkouts
replay:
	$(call tool,replay) -build $(NEW) -repos "$(REPOS)" $(ARGS)

# Tests the MongoDB and DynamoDB recipes. mongod and moto_server come from make services or PATH.
recipes:
	cd recipes && $(GO) test -count=1 ./...

# Runs each mistake and what -fix makes of it against real servers, kills them at
# every point, and prints what came of it. make test-all does the same with fewer
# schedules.
SCHEDULES ?= 1000
proof:
	cd test/proof && $(GO) test -count=1 -timeout 120m -run TestProof -count-wrong -schedules $(SCHEDULES)

# Runs each use of a client library in test/clients against its server, and compares what it
# loses with the linter's verdict. make test-all executes a sample.
clients:
	cd test/clients && $(GO) test -count=1 -timeout 60m . -rows . $(ARGS)

# Regenerates the excerpts of the examples, the rule pages, the library list, the reason codes, the JSON Schema,
# the recipe for MongoDB, and the reference for commands, settings, JSON and faults.
docs:
	$(GO) test ./internal/fix/scaffold -run Recipe -update
	$(GO) test ./internal/result/example -run Excerpts -update
	$(GO) test ./internal/result/docgen -update
	$(GO) test ./internal/run/settings -run Schema -update
	$(GO) test ./test/project -run Reference -update

# The README and docs as plain HTML below site/: open site/index.html.
site:
	rm -rf site
	cd test/site && $(GO) run . -root ../.. -out ../../site

# Static binaries for each platform, and their checksums, below dist/. The version in
# them is the tag of the commit, or says that there is none. With a tag, the test library gets its own.
release: test-all catalog-newest test-latest-go test-windows
	GOTOOLCHAIN=$(LATEST_GO) .ci/release dist
	.ci/tags

clean:
	rm -rf bin dist site
