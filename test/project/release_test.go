package project

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/goccy/go-yaml"
)

// workflow is what the tests read of a GitHub workflow.
type workflow struct {
	Permissions map[string]string
	Jobs        map[string]struct {
		Permissions map[string]string
		Steps       []struct {
			Run  string
			With struct {
				GoVersion string `yaml:"go-version"`
			}
		}
	}
}

func readWorkflow(t *testing.T, name string) (w workflow) {
	t.Helper()
	data, err := os.ReadFile(name)
	if err == nil {
		err = yaml.Unmarshal(data, &w)
	}
	if err != nil {
		t.Fatal(err)
	}
	return w
}

const releaseWorkflow = ".github/workflows/release.yml"

func TestOnlyTheReleaseMayWrite(t *testing.T) {
	files, _ := filepath.Glob(".github/workflows/*.yml") // the pattern is valid
	for _, name := range files {
		w := readWorkflow(t, name)
		if !maps.Equal(w.Permissions, map[string]string{"contents": "read"}) {
			t.Errorf("%s has the permissions %v", name, w.Permissions)
		}
		for id, job := range w.Jobs {
			var want map[string]string
			if id == "release" {
				want = map[string]string{"contents": "write"}
			}
			if !maps.Equal(job.Permissions, want) {
				t.Errorf("%s: job %s has the permissions %v", name, id, job.Permissions)
			}
		}
	}
}

func TestReleaseUsesLatestGo(t *testing.T) {
	makefile, err := os.ReadFile("Makefile")
	if err != nil {
		t.Fatal(err)
	}
	var version string
	for _, step := range readWorkflow(t, releaseWorkflow).Jobs["release"].Steps {
		version += step.With.GoVersion
	}
	if !strings.Contains(string(makefile), "\nLATEST_GO ?= go"+version+"\n") {
		t.Errorf("the workflow builds with Go %q, and make release with another", version)
	}
}

// The stand-ins for the tools of a release. This go command builds a script that prints $BUILT as its
// version, and fails for the module and platform in $BROKEN. This gh prints its arguments and the notes.
const (
	fakeGo = `#!/bin/sh
if [ "$1" = -C ]; then
	[ "$2 $GOOS/$GOARCH" != "$BROKEN" ]
	exit
fi
while [ "$1" != -o ]; do shift; done
printf '#!/bin/sh\necho deliverylint %s go1.27.3\n' "$BUILT" > "$2"
chmod +x "$2"
`
	fakeGH = `#!/bin/sh
echo gh "$@"
while [ "$1" != --notes-file ]; do shift; done
cat "$2"
`
	changelog = `# Changelog

## 0.20.1

- A [patch](docs/ci.md#tags), as [others](https://example.org/a) make.

## 0.20 (1234abcd)

- The twentieth.

### Details

## 0.2

- The second.
`
)

// release runs the scripts of the workflow for a tag, until one fails.
func release(t *testing.T, tag, built string, env ...string) (string, error) {
	script, err := os.ReadFile(".ci/release")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, fstest.MapFS{
		".ci/release": {Data: script, Mode: 0o755}, "CHANGELOG.md": {Data: []byte(changelog)},
		"tools/go": {Data: []byte(fakeGo), Mode: 0o755}, "tools/gh": {Data: []byte(fakeGH), Mode: 0o755},
	}); err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	for _, step := range readWorkflow(t, releaseWorkflow).Jobs["release"].Steps {
		if strings.Contains(step.Run, "${{") {
			t.Errorf("the name of a tag could be run by an expression in this script:\n%s", step.Run)
		}
		cmd := exec.Command("bash", "--noprofile", "--norc", "-eo", "pipefail", "-c", step.Run)
		cmd.Dir, cmd.Stdout, cmd.Stderr = dir, &out, &out
		cmd.Env = []string{
			"PATH=" + filepath.Join(dir, "tools") + string(os.PathListSeparator) + os.Getenv("PATH"), "TAG=" + tag, "BUILT=" + built,
			"RUNNER_TEMP=" + dir, "GITHUB_SERVER_URL=https://example.org", "GITHUB_REPOSITORY=team/lint",
		}
		cmd.Env = append(cmd.Env, env...)
		if err := cmd.Run(); err != nil {
			return out.String(), err
		}
	}
	return out.String(), nil
}

func TestTagPublishesRelease(t *testing.T) {
	const files = " dist/SHA256SUMS dist/deliverylint_darwin_amd64 dist/deliverylint_darwin_arm64 dist/deliverylint_linux_amd64" +
		" dist/deliverylint_linux_arm64 dist/deliverylint_windows_amd64.exe dist/deliverylint_windows_arm64.exe\n"
	for tag, notes := range map[string]string{
		"v0.20.0":      "\n- The twentieth.\n\n### Details\n\n",
		"v0.20.0-rc.1": "\n- The twentieth.\n\n### Details\n\n",
		"v0.2.0":       "\n- The second.\n",
		"v0.20.1":      "\n- A [patch](https://example.org/team/lint/blob/v0.20.1/docs/ci.md#tags), as [others](https://example.org/a) make.\n\n",
	} {
		out, err := release(t, tag, tag)
		isPublished := strings.Contains(out, "\ngh release create "+tag+" --repo team/lint ") && strings.HasSuffix(out, files+notes)
		if err != nil || !isPublished || strings.Contains(out, "--prerelease") != strings.Contains(tag, "-") {
			t.Errorf("%s: %v\n%s", tag, err, out)
		}
	}
}

func TestFaultyReleaseIsNotPublished(t *testing.T) {
	for _, c := range []struct{ tag, built, want string }{
		{"v0.20.2", "v0.20.2", "no section for 0.20.2"},
		{"v0.20.0", "v0.20.0+dirty", "prints deliverylint v0.20.0+dirty"},
	} {
		if out, err := release(t, c.tag, c.built); err == nil || !strings.Contains(out, c.want) || strings.Contains(out, "gh release") {
			t.Errorf("%s: %v\n%s", c.tag, err, out)
		}
	}
}

// TestReleaseBuildsLibrary checks that no release is published if a module of deliverytest does not compile.
func TestReleaseBuildsLibrary(t *testing.T) {
	brokers, _ := filepath.Glob("deliverytest/*/go.mod") // the pattern is valid
	for _, file := range append(brokers, "deliverytest/go.mod") {
		dir := filepath.ToSlash(filepath.Dir(file))
		if out, err := release(t, "v0.20.0", "v0.20.0", "BROKEN="+dir+" windows/arm64"); err == nil || strings.Contains(out, "gh release") {
			t.Errorf("%s: %v\n%s", dir, err, out)
		}
	}
}
