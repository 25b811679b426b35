package changes

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestEvents(t *testing.T) {
	// The history is a line of four commits. origin/main is at <1>, origin/develop at <2>, and HEAD at <4>.
	r := newRepo(t)
	hashes := []string{"<0>", strings.Repeat("0", 40), "<lost>", strings.Repeat("1", 40)}
	for _, name := range []string{"<1>", "<2>", "<3>", "<4>"} {
		r.commit()
		hashes = append(hashes, name, git{dir: r.dir, environ: r.environ}.resolve(t.Context(), "HEAD"))
	}
	expand := strings.NewReplacer(hashes...).Replace
	r.git("update-ref", "refs/remotes/origin/main", expand("<1>"))
	r.git("update-ref", "refs/remotes/origin/develop", expand("<2>"))
	r.git("update-ref", "refs/remotes/origin/merged", "HEAD")

	push := func(branch, before string) string {
		return `{"ref": "refs/heads/` + branch + `", "before": "` + before + `", "repository": {"default_branch": "main"}}`
	}
	request := func(target, head string) string {
		return `{"before": "<3>", "pull_request": {"base": {"ref": "` + target + `", "sha": "<1>"},
			"head": {"sha": "` + head + `"}}}`
	}
	const (
		mergeRequest = "CI_MERGE_REQUEST_TARGET_BRANCH_NAME=main CI_MERGE_REQUEST_DIFF_BASE_SHA=<2> "
		gitlabPush   = "CI_PIPELINE_SOURCE=push CI_DEFAULT_BRANCH=main CI_COMMIT_BEFORE_SHA=<3> CI_COMMIT_BRANCH="
	)
	for name, c := range map[string]struct{ event, payload, env, rev, want string }{
		"no CI":              {want: "<1>"},
		"pull request":       {event: "pull_request", payload: request("develop", "<4>"), want: "<2>"},
		"target not fetched": {event: "pull_request", payload: request("other", "<4>"), want: "<1>"},
		"target checked out": {event: "pull_request_target", payload: request("main", "<lost>"), want: "checkout lacks"},
		"already merged":     {event: "pull_request", payload: request("merged", "<4>"), want: "<1>"},
		"merge queue":        {event: "merge_group", payload: `{"merge_group": {"base_sha": "<3>"}}`, want: "<3>"},
		"push to main":       {event: "push", payload: push("main", "<3>"), want: "<3>"},
		"protected branch":   {event: "push", payload: push("v1", "<3>"), env: "GITHUB_REF_PROTECTED=true", want: "<3>"},
		"feature branch":     {event: "push", payload: push("topic", "<3>"), want: "<1>"},
		"new branch":         {event: "push", payload: push("topic", "<0>"), want: "<1>"},
		"first push":         {event: "push", payload: push("main", "<0>"), want: "no commit"},
		"forced push":        {event: "push", payload: push("main", "<lost>"), want: "git fetch origin <lost>"},
		"malformed event":    {event: "push", payload: "{", want: "reading the push event"},
		"merge request":      {env: mergeRequest, want: "<2>"},
		"merged results":     {env: mergeRequest + "CI_MERGE_REQUEST_TARGET_BRANCH_SHA=<3>", want: "<3>"},
		"stale fork":         {env: mergeRequest, rev: "origin/main...", want: "<2>"},
		"another branch":     {env: mergeRequest, rev: "HEAD~1...", want: "<3>"},
		"GitLab main":        {env: gitlabPush + "main", want: "<3>"},
		"GitLab feature":     {env: gitlabPush + "topic", want: "<1>"},
		"Jenkins":            {env: "CHANGE_TARGET=develop", want: "<2>"},
		"unknown target":     {env: "CHANGE_TARGET=other", want: "lacks the target branch other"},
	} {
		file := filepath.Join(t.TempDir(), "event.json")
		if err := os.WriteFile(file, []byte(expand(c.payload)), 0o666); err != nil {
			t.Fatal(err)
		}
		environ := slices.Concat(r.environ, strings.Fields(expand(c.env)))
		environ = append(environ, "GITHUB_EVENT_NAME="+c.event, "GITHUB_EVENT_PATH="+file)
		var got string
		if base, err := Revert(t.Context(), r.dir, environ, cmp.Or(c.rev, MergeBase)); err != nil {
			got = err.Error()
		} else {
			got = cmp.Or(base.Commit, "no commit")
		}
		if want := expand(c.want); got != want && (c.want[0] == '<' || !strings.Contains(got, want)) {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}
