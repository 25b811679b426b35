name: deliverylint
description: Finds messages that can be lost, applied twice or overwrite newer state
branding:
  icon: mail
  color: orange
inputs:
  working-directory:
    description: The folder to run in; without a module there, each module below it is read
    default: .
  packages:
    description: The packages to lint, separated by spaces or newlines
    default: ./...
  compare:
    description: Report only what the change breaks since this revision; the keyword merge-base takes it from the pull request, push or merge queue; needs a checkout with fetch-depth 0
    default: ""
  new-from:
    description: Report only what touches lines changed since this revision, or since merge-base; needs a checkout with fetch-depth 0
    default: ""
  baseline:
    description: A baseline file, relative to working-directory
    default: ""
  args:
    description: More flags, one per line, as -flag, -flag=value or -flag value
    default: ""
  sarif:
    description: Write SARIF to this file too, relative to working-directory
    default: ""
  suggest-fixes:
    description: Whether to comment on a pull request with the fixes as suggestions, unsafe ones too, and to add them to the SARIF, true or false; needs the permission to write pull requests
    default: "false"
  fail:
    description: Whether findings fail the step, true or false; exit code 2 always does
    default: "true"
  cache:
    description: Whether to keep the built linter and its cache between workflow runs, true or false
    default: "true"
  summary:
    description: Whether to write a job summary, true or false; it has the result of compare, or else the delivery map and, with new-from, the review checklist
    default: "true"
runs:
  using: composite
  steps:
    - name: Identify the build
      id: build
      shell: bash
      env:
        ACTION_PATH: ${{ github.action_path }}
        CACHE: ${{ inputs.cache }}
        DIR: ${{ inputs.working-directory }}
        # These are as in the build, so that the key describes it.
        CC: ""
        GO386: ""
        GOAMD64: ""
        GOARM: ""
        GOARM64: ""
        GOEXPERIMENT: ""
        GOFIPS140: ""
        GOPPC64: ""
        GORISCV64: ""
        GOFLAGS: ""
        # setup-go sets this to local, but the job's Go may be too old for the build.
        GOTOOLCHAIN: auto
      run: |
        case "$(tr -d '[:space:]' <<< "$CACHE" | tr '[:upper:]' '[:lower:]')" in
          true | yes | on | 1 | "") cache=true ;;
          false | no | off | 0) cache=false ;;
          *) echo "::error::the input cache must be true or false"; exit 2 ;;
        esac
        # The job may compile for another platform, but the linter runs on this one.
        GOOS=$(go env GOHOSTOS) GOARCH=$(go env GOHOSTARCH)
        export GOOS GOARCH
        # The linter reads no newer language than that of its build, so take the newest Go that a module selects.
        toolchains() {
          cd -- "$DIR" || return
          go env GOVERSION
          find . \( -name '.?*' -o -name '_*' -o -name testdata -o -name vendor -o -name node_modules \) -prune -o -name go.mod -print |
            while read -r file; do go -C "${file%/*}" env GOVERSION; done
        }
        # The next step reports a directory or module that cannot be read.
        newest=$(toolchains 2> /dev/null | grep -oE '^go1[0-9.rc]+' | sort -V | tail -n 1) || true
        if [ -n "$newest" ]; then export GOTOOLCHAIN=$newest+auto; fi
        cd -- "$ACTION_PATH"
        export GOWORK=off
        # What go env -w has stored still applies.
        target=$(go env GOVERSION GOOS GOARCH CGO_ENABLED GO386 GOAMD64 GOARM GOARM64 GOEXPERIMENT GOFIPS140 GOPPC64 GORISCV64 | tr -cs '[:alnum:].' -)
        # The source is identified by its content: the runner has no commit for an action, and a branch moves.
        if command -v sha256sum > /dev/null; then sum=(sha256sum); else sum=(shasum -a 256); fi
        source=$(find action.yml go.mod go.sum ./*.go analyzers cmd internal -type f -print0 | LC_ALL=C sort -z | xargs -0 "${sum[@]}" | "${sum[@]}")
        {
          echo "cache=$cache"
          echo "toolchain=$GOTOOLCHAIN"
          echo "file=deliverylint$(go env GOEXE)"
          echo "key=deliverylint-binary-$target${source%% *}"
        } >> "$GITHUB_OUTPUT"
    - name: Restore the binary
      id: binary
      if: ${{ steps.build.outputs.cache == 'true' }}
      uses: actions/cache/restore@v5
      with:
        path: ${{ runner.temp }}/${{ steps.build.outputs.file }}
        key: ${{ steps.build.outputs.key }}
    - name: Build deliverylint
      if: ${{ steps.binary.outputs.cache-hit != 'true' }}
      shell: bash
      env:
        ACTION_PATH: ${{ github.action_path }}
        CC: "" # that of the job may be a cross-compiler
        FILE: ${{ steps.build.outputs.file }}
        # The job's settings are meant for its own programs, which may run on another processor.
        GO386: ""
        GOAMD64: ""
        GOARM: ""
        GOARM64: ""
        GOEXPERIMENT: ""
        GOFIPS140: ""
        GOPPC64: ""
        GORISCV64: ""
        GOFLAGS: ""
        GOTOOLCHAIN: ${{ steps.build.outputs.toolchain }}
        # The compiler is faster with fewer collections. The limit applies to each of its processes.
        GOGC: "800"
        GOMEMLIMIT: 2GiB
      run: |
        GOOS=$(go env GOHOSTOS) GOARCH=$(go env GOHOSTARCH) GOWORK=off go build -C "$ACTION_PATH" -o "$RUNNER_TEMP/$FILE" ./cmd/deliverylint
    # This precedes the run, so that neither findings nor a cancellation discard the build.
    - name: Save the binary
      if: ${{ steps.binary.outcome == 'success' && steps.binary.outputs.cache-hit != 'true' }}
      uses: actions/cache/save@v5
      with:
        path: ${{ runner.temp }}/${{ steps.build.outputs.file }}
        key: ${{ steps.build.outputs.key }}
    - name: Restore the cache
      id: cache
      if: ${{ steps.build.outputs.cache == 'true' }}
      uses: actions/cache/restore@v5
      with:
        path: ${{ runner.temp }}/deliverylint-cache
        key: deliverylint-${{ runner.os }}-${{ runner.arch }}-${{ inputs.working-directory }}-${{ github.sha }}
        restore-keys: deliverylint-${{ runner.os }}-${{ runner.arch }}-${{ inputs.working-directory }}-
    - name: Lint
      shell: bash
      env:
        DIR: ${{ inputs.working-directory }}
        PACKAGES: ${{ inputs.packages }}
        COMPARE: ${{ inputs.compare }}
        NEW_FROM: ${{ inputs.new-from }}
        BASELINE: ${{ inputs.baseline }}
        ARGS: ${{ inputs.args }}
        SARIF: ${{ inputs.sarif }}
        SUGGEST: ${{ inputs.suggest-fixes }}
        FAIL: ${{ inputs.fail }}
        SUMMARY: ${{ inputs.summary }}
      run: |
        comparison=$RUNNER_TEMP/deliverylint.md comments=$RUNNER_TEMP/deliverylint.rdjson
        rm -f "$comparison" "$comments"
        case "$(tr -d '[:space:]' <<< "$FAIL" | tr '[:upper:]' '[:lower:]')" in
          true | yes | on | 1 | "") fail=true ;;
          false | no | off | 0) fail=false ;;
          *) echo "::error::the input fail must be true or false"; exit 2 ;;
        esac
        case "$(tr -d '[:space:]' <<< "$SUMMARY" | tr '[:upper:]' '[:lower:]')" in
          true | yes | on | 1 | "") summarize=true ;;
          false | no | off | 0) summarize=false ;;
          *) echo "::warning::the input summary must be true or false, and is taken for true"; summarize=true ;;
        esac
        case "$(tr -d '[:space:]' <<< "$SUGGEST" | tr '[:upper:]' '[:lower:]')" in
          true | yes | on | 1) suggest=true ;;
          false | no | off | 0 | "") suggest=false ;;
          *) echo "::error::the input suggest-fixes must be true or false"; exit 2 ;;
        esac
        flags=(-C "$DIR" -o github=-)
        if [ -n "$COMPARE" ]; then flags+=(-compare "$COMPARE" -o "markdown=$comparison"); fi
        if [ -n "$NEW_FROM" ]; then flags+=(-new-from "$NEW_FROM"); fi
        if [ -n "$BASELINE" ]; then flags+=(-baseline "$BASELINE"); fi
        if [ -n "$SARIF" ]; then flags+=(-o "sarif=$SARIF"); fi
        flag_and_rest='^(-[-a-zA-Z]+)[[:space:]]+(.*)$'
        while read -r arg; do
          while [[ $arg =~ $flag_and_rest ]]; do
            flags+=("${BASH_REMATCH[1]}")
            arg=${BASH_REMATCH[2]}
          done
          if [ -n "$arg" ]; then flags+=("$arg"); fi
        done <<< "${ARGS//$'\r'/}"
        if [ "$suggest" = true ]; then
          for flag in "${flags[@]}"; do # with -fix, -unsafe-fixes would apply them
            if [[ $flag =~ ^--?fix(=|$) ]]; then echo "::error::the input suggest-fixes does not go with -fix"; exit 2; fi
          done
          flags+=(-unsafe-fixes -o "rdjson=$comments")
        fi
        read -r -a packages <<< "${PACKAGES//[[:space:]]/ }"
        export DELIVERYLINT_CACHE="${DELIVERYLINT_CACHE:-$RUNNER_TEMP/deliverylint-cache}"
        code=0
        "$RUNNER_TEMP/deliverylint" "${flags[@]}" "${packages[@]}" || code=$?
        if [ "$code" -eq 1 ] && [ "$fail" = false ]; then code=0; fi
        if [ -z "$GITHUB_STEP_SUMMARY" ] || [ "$summarize" = false ]; then exit "$code"; fi
        if [ -n "$COMPARE" ]; then
          if [ -f "$comparison" ]; then cat "$comparison" >> "$GITHUB_STEP_SUMMARY"; fi
        else
          # The checklist and the map take only the flags that select code and rules. They never fail the step.
          shared='^--?(C|tags|config|enable|also|disable|doubtful|cache|timeout)(=.*)?$'
          summary=(-f markdown -timeout 5m)
          for i in "${!flags[@]}"; do
            if [[ ${flags[i]} =~ $shared ]]; then
              summary+=("${flags[i]}")
              if [ -z "${BASH_REMATCH[2]}" ]; then summary+=("${flags[i + 1]}"); fi
            fi
          done
          if [ -n "$NEW_FROM" ]; then
            "$RUNNER_TEMP/deliverylint" review -new-from "$NEW_FROM" "${summary[@]}" "${packages[@]}" 2> /dev/null >> "$GITHUB_STEP_SUMMARY" ||
              echo "The review checklist is incomplete; run deliverylint review for the cause."
          fi
          "$RUNNER_TEMP/deliverylint" map "${summary[@]}" "${packages[@]}" 2> /dev/null >> "$GITHUB_STEP_SUMMARY" ||
            echo "The delivery map is incomplete; run deliverylint map for the cause."
        fi
        exit "$code"
    # A separate step, because actions/cache saves nothing once findings have failed the job.
    - name: Save the cache
      if: ${{ !cancelled() && steps.cache.outcome == 'success' && steps.cache.outputs.cache-hit != 'true' }}
      uses: actions/cache/save@v5
      with:
        path: ${{ runner.temp }}/deliverylint-cache
        key: ${{ steps.cache.outputs.cache-primary-key }}
    # An annotation cannot hold a suggestion, so reviewdog posts the findings as a review. It does not repeat its comments.
    - name: Suggest the fixes
      if: ${{ !cancelled() && github.event.pull_request }}
      shell: bash
      env:
        ACTION_PATH: ${{ github.action_path }}
        BASE: ${{ github.event.pull_request.base.sha }}
        HEAD: ${{ github.event.pull_request.head.sha }}
        REVIEWDOG_GITHUB_API_TOKEN: ${{ github.token }}
        GOFLAGS: ""
        GOTOOLCHAIN: ${{ steps.build.outputs.toolchain }}
      run: |
        comments=$RUNNER_TEMP/deliverylint.rdjson
        if ! grep -qs '"message"' "$comments"; then exit 0; fi
        # The findings have decided the job already.
        give_up() { echo "::warning::the fixes were not suggested: $1"; exit 0; }
        # A suggestion replaces lines of the pull request's head, but the job has usually linted its merge with the base.
        merged=$(git diff --name-only "$HEAD" -- '*.go') || give_up "check out the repository into the workspace, with fetch-depth 0"
        if [ -n "$merged" ]; then
          changed=$(git diff --name-only "$BASE...$HEAD") || give_up "check out the repository with fetch-depth 0"
          if grep -qFx -e "$merged" <<< "$changed"; then
            give_up "a file of the pull request has other lines in this checkout; update the branch, or check out its head"
          fi
        fi
        reviewdog=$RUNNER_TEMP/deliverylint-reviewdog$(GOOS=$(go env GOHOSTOS) go env GOEXE)
        (
          unset REVIEWDOG_GITHUB_API_TOKEN CC GO386 GOAMD64 GOARM GOARM64 GOEXPERIMENT GOFIPS140 GOPPC64 GORISCV64
          # That module pins the version with which the suggestions are tested.
          GOOS=$(go env GOHOSTOS) GOARCH=$(go env GOHOSTARCH) GOWORK=off GOGC=800 GOMEMLIMIT=2GiB \
            go build -C "$ACTION_PATH/test/report" -o "$reviewdog" github.com/reviewdog/reviewdog/cmd/reviewdog
        ) || give_up "reviewdog could not be built"
        "$reviewdog" -f=rdjson -name=deliverylint -reporter=github-pr-review -filter-mode=nofilter < "$comments" || give_up "reviewdog could not post them"
