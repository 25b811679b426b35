name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+", "v[0-9]+.[0-9]+.[0-9]+-*"]

permissions:
  contents: read

jobs:
  release:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      contents: write
    env:
      TAG: ${{ github.ref_name }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the go command takes the version from the tag
          persist-credentials: false
      # LATEST_GO in the Makefile. Without a cache, the binaries depend on nothing that another job wrote.
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27.3"
          cache: false
      - name: Take the notes from the changelog
        shell: bash
        run: |
          # The section of v1.2.0 and of v1.2.0-rc.1 is headed 1.2.0 or 1.2.
          version=${TAG#v}
          version=${version%%-*}
          awk -v full="$version" -v short="${version%.0}" '
            /^## / { inside = ($2 "" == full "" || $2 "" == short ""); next }
            inside' CHANGELOG.md |
            sed -E "s|\]\(([^):#][^):]*)\)|]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$TAG/\1)|g" > "$RUNNER_TEMP/notes.md"
          if ! grep -q . "$RUNNER_TEMP/notes.md"; then
            echo "::error::CHANGELOG.md has no section for $version"
            exit 1
          fi
      - name: Build
        shell: bash
        run: .ci/release dist
      - name: Check the version
        shell: bash
        run: |
          printed=$(dist/deliverylint_linux_amd64 version)
          if [[ $printed != "deliverylint $TAG "* ]]; then
            echo "::error::the binary of $TAG prints $printed"
            exit 1
          fi
      - name: Publish
        shell: bash
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          flags=(--repo "$GITHUB_REPOSITORY" --verify-tag --title "$TAG" --notes-file "$RUNNER_TEMP/notes.md")
          if [[ $TAG == *-* ]]; then flags+=(--prerelease); fi
          gh release create "$TAG" "${flags[@]}" dist/*
