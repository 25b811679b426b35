package report

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/goccy/go-yaml"
	"github.com/reviewdog/reviewdog/diff"
)

// This file runs the steps of the action against a mock of GitHub's API.

// A comment is a review comment on some lines of a pull request.
type comment struct {
	ID        int    `json:"id"`
	Path      string `json:"path"`
	Body      string `json:"body"`
	StartLine int    `json:"start_line"`
	Line      int    `json:"line"`
}

// A pullRequest leads from the commit base to head, in the repository at dir.
type pullRequest struct {
	dir, base, head string
	server          *httptest.Server

	mu       sync.Mutex
	comments []comment
}

// openPullRequest serves the pull request of the last commit in dir.
func openPullRequest(t *testing.T, dir string) *pullRequest {
	pr := &pullRequest{dir: dir, base: git(t, dir, "rev-parse", "HEAD~"), head: git(t, dir, "rev-parse", "HEAD")}
	patch := git(t, dir, "diff", pr.base, pr.head) + "\n"
	files, err := diff.ParseMultiFile(strings.NewReader(patch))
	if err != nil {
		t.Fatal(err)
	}
	isInDiff := func(c comment) bool {
		hasLines := func(h *diff.Hunk) bool {
			return h.StartLineNew <= c.firstLine() && c.Line < h.StartLineNew+h.LineLengthNew
		}
		return slices.ContainsFunc(files, func(f *diff.FileDiff) bool { return f.PathNew == "b/"+c.Path && slices.ContainsFunc(f.Hunks, hasLines) })
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /repos/town/library", func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, "{}") })
	mux.HandleFunc("GET /repos/town/library/pulls/1", func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, patch) })
	mux.HandleFunc("GET /repos/town/library/pulls/1/comments", func(w http.ResponseWriter, r *http.Request) {
		json.NewEncoder(w).Encode(pr.posted())
	})
	mux.HandleFunc("POST /repos/town/library/pulls/1/reviews", func(w http.ResponseWriter, r *http.Request) {
		var review struct {
			Commit   string `json:"commit_id"`
			Comments []comment
		}
		err := json.NewDecoder(r.Body).Decode(&review)
		isOutside := slices.ContainsFunc(review.Comments, func(c comment) bool { return !isInDiff(c) })
		if err != nil || isOutside || review.Commit != pr.head || r.Header.Get("Authorization") != "Bearer token-of-the-job" {
			t.Errorf("GitHub would refuse %+v: %v", review, err)
			http.Error(w, "{}", http.StatusUnprocessableEntity)
			return
		}
		pr.mu.Lock()
		defer pr.mu.Unlock()
		pr.comments = append(pr.comments, review.Comments...)
		fmt.Fprint(w, "{}")
	})
	pr.server = httptest.NewServer(mux)
	t.Cleanup(pr.server.Close)
	return pr
}

func (pr *pullRequest) posted() []comment {
	pr.mu.Lock()
	defer pr.mu.Unlock()
	return append([]comment{}, pr.comments...)
}

func (c comment) firstLine() int {
	if c.StartLine > 0 {
		return c.StartLine
	}
	return c.Line
}

var suggestionBlock = regexp.MustCompile("(?s)\n(`{3,})suggestion\n(.*?\n)`{3,}\n")

// accept does what GitHub's button does with the suggestion of c: it replaces the lines of the comment.
func (pr *pullRequest) accept(t *testing.T, c comment) {
	t.Helper()
	blocks := suggestionBlock.FindAllStringSubmatch(c.Body, -1)
	if len(blocks) != 1 {
		t.Fatalf("%d suggestions in %s", len(blocks), c.Body)
	}
	lines := strings.SplitAfter(read(t, pr.dir, c.Path), "\n")
	write(t, pr.dir, c.Path, strings.Join(slices.Replace(lines, c.firstLine()-1, c.Line, blocks[0][2]), ""))
}

var expression = regexp.MustCompile(`\$\{\{ (\S+) \}\}`)

// runAction runs the steps of the action that follow its build. It returns their output, and whether all have passed.
func (pr *pullRequest) runAction(t *testing.T, inputs map[string]string) (output string, hasPassed bool) {
	t.Helper()
	var action struct {
		Inputs map[string]struct{ Default string }
		Runs   struct {
			Steps []struct {
				Name, Run string
				Env       map[string]string
			}
		}
	}
	tool, errBuild := built()
	actionPath, errPath := filepath.Abs(root)
	temp := t.TempDir()
	for _, err := range []error{
		errBuild, errPath, yaml.Unmarshal([]byte(read(t, root, "action.yml")), &action), os.Symlink(tool, filepath.Join(temp, "deliverylint")),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	write(t, temp, "event.json", fmt.Sprintf(
		`{"repository": {"name": "library", "owner": {"login": "town"}}, "pull_request": {"number": 1, "base": {"sha": %q}, "head": {"sha": %q}}}`, pr.base, pr.head))
	values := map[string]string{
		"github.action_path": actionPath, "github.token": "token-of-the-job", "steps.build.outputs.toolchain": "auto",
		"github.event.pull_request.base.sha": pr.base, "github.event.pull_request.head.sha": pr.head,
	}
	for name, input := range action.Inputs {
		values["inputs."+name] = input.Default
	}
	for name, value := range inputs {
		values["inputs."+name] = value
	}
	hasPassed = true
	for _, step := range action.Runs.Steps {
		if step.Name != "Lint" && step.Name != "Suggest the fixes" {
			continue
		}
		cmd := exec.Command("bash", "--noprofile", "--norc", "-eo", "pipefail", "-c", step.Run)
		cmd.Dir = pr.dir
		cmd.Env = append(os.Environ(), "RUNNER_TEMP="+temp, "GITHUB_ACTIONS=true", "GITHUB_STEP_SUMMARY=", "GITHUB_EVENT_NAME=pull_request",
			"GITHUB_EVENT_PATH="+filepath.Join(temp, "event.json"), "GITHUB_API=", "GITHUB_API_URL="+pr.server.URL)
		delete(step.Env, "GOFLAGS") // with the flags of this test, reviewdog is already compiled
		for name, value := range step.Env {
			cmd.Env = append(cmd.Env, name+"="+expression.ReplaceAllStringFunc(value, func(e string) string { return values[strings.Trim(e, "${} ")] }))
		}
		out, err := cmd.CombinedOutput()
		output, hasPassed = output+string(out), hasPassed && err == nil
	}
	return output, hasPassed
}

// TestActionSuggests checks, for each main rule, that reviewdog posts a suggestion which compiles and removes its finding.
func TestActionSuggests(t *testing.T) {
	pr := openPullRequest(t, library(t, nil))
	inputs := map[string]string{"compare": pr.base, "fail": "false"}
	if out, ok := pr.runAction(t, inputs); !ok || len(pr.posted()) > 0 {
		t.Fatalf("without the input, the action posts %v:\n%s", pr.posted(), out)
	}
	inputs["suggest-fixes"] = "true"
	for range 2 { // the second run repeats no comment
		if out, ok := pr.runAction(t, inputs); !ok || len(pr.posted()) != len(bugs) || strings.Contains(out, "::warning::") {
			t.Fatalf("the action posts %v:\n%s", pr.posted(), out)
		}
	}
	if status := git(t, pr.dir, "status", "--porcelain"); status != "" {
		t.Errorf("the action has changed the checkout:\n%s", status)
	}
	for _, c := range pr.posted() {
		if !strings.Contains(c.Body, "This fix is unsafe") || !strings.Contains(c.Body, "It assumes that:\n- ") {
			t.Errorf("no warning in %s", c.Body)
		}
		pr.accept(t, c)
		checkFixed(t, pr.dir, bugs[c.Path])
	}
}

// TestActionKeepsLinesOfHead checks that nothing is suggested for lines that the merge with the base has moved.
func TestActionKeepsLinesOfHead(t *testing.T) {
	pr := openPullRequest(t, library(t, nil))
	inputs := map[string]string{"compare": pr.base, "fail": "false", "suggest-fixes": "true"}
	write(t, pr.dir, "loans.go", "// The base has added this line.\n\n"+read(t, pr.dir, "loans.go"))
	commit(t, pr.dir)
	if out, ok := pr.runAction(t, inputs); !ok || len(pr.posted()) > 0 || !strings.Contains(out, "::warning::the fixes were not suggested") {
		t.Fatalf("the action posts %v:\n%s", pr.posted(), out)
	}
	git(t, pr.dir, "reset", "--hard", pr.head)
	write(t, pr.dir, "main.go", "// The base has added this line.\n\n"+read(t, pr.dir, "main.go"))
	commit(t, pr.dir)
	if out, ok := pr.runAction(t, inputs); !ok || len(pr.posted()) != len(bugs) {
		t.Fatalf("after an edit of another file, the action posts %v:\n%s", pr.posted(), out)
	}
}

func TestActionAppliesNoUnsafeFix(t *testing.T) {
	pr := openPullRequest(t, library(t, nil))
	out, ok := pr.runAction(t, map[string]string{"args": "-fix", "suggest-fixes": "true"})
	if status := git(t, pr.dir, "status", "--porcelain"); ok || status != "" {
		t.Errorf("the action passes, or changes files: %s\n%s", status, out)
	}
}
