package changes

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/envvar"
)

// This file resolves [MergeBase] from the event that started a CI job.

// An event is what a CI server says about the change under test. Any field may be empty.
type event struct {
	// base is the commit on which the change builds.
	base string
	// target is the branch that it goes to, and targetCommit a recent commit of that branch.
	target, targetCommit string
	// defaultBranch is the target if the event names none.
	defaultBranch string
	// head is a commit that the checkout must contain.
	head string
	// isFirst reports whether a push has created the default branch.
	isFirst bool
}

func readEvent(environ []string) (event, error) {
	env := func(name string) string { return envvar.Get(environ, name) }
	switch {
	case env("GITHUB_EVENT_NAME") != "" && env("GITHUB_EVENT_PATH") != "":
		return readGitHubEvent(env)
	case env("CI_PIPELINE_SOURCE") == "push" && env("CI_COMMIT_BRANCH") != "":
		isProtected := env("CI_COMMIT_REF_PROTECTED") == "true"
		return pushEvent(env("CI_COMMIT_BEFORE_SHA"), env("CI_COMMIT_BRANCH"), env("CI_DEFAULT_BRANCH"), isProtected), nil
	}
	return event{
		base:          mergeRequestBase(environ),
		target:        cmp.Or(env("GITHUB_BASE_REF"), env("CI_MERGE_REQUEST_TARGET_BRANCH_NAME"), env("CHANGE_TARGET")),
		defaultBranch: env("CI_DEFAULT_BRANCH"),
	}, nil
}

// mergeRequestBase returns the base of a GitLab merge request, or "". The first variable is
// set only if HEAD is a merge with the target, as in merged results and merge trains.
func mergeRequestBase(environ []string) string {
	return cmp.Or(
		envvar.Get(environ, "CI_MERGE_REQUEST_TARGET_BRANCH_SHA"),
		envvar.Get(environ, "CI_MERGE_REQUEST_DIFF_BASE_SHA"))
}

func readGitHubEvent(env func(string) string) (event, error) {
	var payload struct {
		Before, Ref string
		PullRequest struct {
			Base, Head struct{ Ref, SHA string }
		} `json:"pull_request"`
		MergeGroup struct {
			BaseSHA string `json:"base_sha"`
		} `json:"merge_group"`
		Repository struct {
			DefaultBranch string `json:"default_branch"`
		}
	}
	name, target := env("GITHUB_EVENT_NAME"), env("GITHUB_BASE_REF")
	data, err := os.ReadFile(env("GITHUB_EVENT_PATH"))
	if err == nil {
		err = json.Unmarshal(data, &payload)
	}
	if err != nil && target == "" { // a container may be given the variables without the file
		return event{}, fmt.Errorf("reading the %s event in GITHUB_EVENT_PATH: %w", name, err)
	}
	request, defaultBranch := payload.PullRequest, payload.Repository.DefaultBranch
	e := event{target: cmp.Or(target, request.Base.Ref), targetCommit: request.Base.SHA, defaultBranch: defaultBranch}
	switch name {
	case "push":
		branch := strings.TrimPrefix(payload.Ref, "refs/heads/")
		e = pushEvent(payload.Before, branch, defaultBranch, env("GITHUB_REF_PROTECTED") == "true")
	case "merge_group":
		if e.base = payload.MergeGroup.BaseSHA; e.base == "" {
			return event{}, errors.New("the merge_group event in GITHUB_EVENT_PATH has no base_sha")
		}
	case "pull_request_target": // its default checkout lacks the change
		e.head = request.Head.SHA
	}
	return e, nil
}

// pushEvent describes a push to a branch whose previous commit was before.
func pushEvent(before, branch, defaultBranch string, isProtected bool) event {
	isDefault := branch != "" && branch == defaultBranch
	switch {
	case strings.Trim(before, "0") == "": // the branch is new
		return event{defaultBranch: defaultBranch, isFirst: isDefault && before != ""}
	case isDefault, isProtected, defaultBranch == "":
		return event{base: before}
	}
	// A feature branch answers for all its commits. Otherwise a second push would hide a break.
	return event{defaultBranch: defaultBranch}
}

// mergeBase returns the commit or tree that [MergeBase] stands for.
func (g git) mergeBase(ctx context.Context) (string, error) {
	e, err := readEvent(g.environ)
	switch {
	case err != nil:
		return "", err
	case e.isFirst:
		return g.emptyTree(ctx)
	case e.head != "" && !g.headContains(ctx, e.head):
		return "", fmt.Errorf("the checkout lacks the pull request's commit %s: run on the event pull_request", e.head)
	case e.base != "":
		return g.eventCommit(ctx, e.base)
	}
	for _, ref := range e.targetRefs() {
		if commit := g.resolve(ctx, ref); commit != "" {
			base, err := g.forkPoint(ctx, commit, ref)
			if base == g.resolve(ctx, "HEAD") && g.resolve(ctx, e.targetCommit) != "" { // the request has been merged
				return g.forkPoint(ctx, e.targetCommit, ref)
			}
			return base, err
		}
	}
	err = errors.New(`no branch to compare with is known here: name it, as in "origin/dev..."`)
	if e.target != "" {
		err = fmt.Errorf("the clone lacks the target branch %s: fetch it as origin/%[1]s", e.target)
	}
	return "", g.unlessShallow(ctx, "the target branch", err)
}

// targetRefs returns the names under which a clone may have the target branch, the best first.
func (e event) targetRefs() []string {
	const remote, local = "refs/remotes/origin/", "refs/heads/"
	if e.target != "" {
		return []string{remote + e.target, local + e.target, e.targetCommit}
	}
	refs := []string{remote + "HEAD", remote + "main", remote + "master", local + "main", local + "master"}
	if e.defaultBranch != "" {
		refs = append([]string{remote + e.defaultBranch}, refs...)
	}
	return refs
}

// eventCommit resolves a commit that the event names. After a forced push, no branch leads to it.
func (g git) eventCommit(ctx context.Context, hash string) (string, error) {
	if commit := g.resolve(ctx, hash); commit != "" {
		return commit, nil
	}
	err := fmt.Errorf("the clone lacks the commit before this change: run git fetch origin %s", hash)
	return "", g.unlessShallow(ctx, "the base commit "+hash, err)
}

// isMergeRequestTarget reports whether commit is origin's copy of the target of a GitLab merge
// request whose base is known. In a fork, that copy may be far behind the real target.
func (g git) isMergeRequestTarget(ctx context.Context, commit string) bool {
	target := envvar.Get(g.environ, "CI_MERGE_REQUEST_TARGET_BRANCH_NAME")
	return mergeRequestBase(g.environ) != "" && commit == g.resolve(ctx, "refs/remotes/origin/"+target)
}

func (g git) headContains(ctx context.Context, rev string) bool {
	_, err := g.run(ctx, "merge-base", "--is-ancestor", g.resolve(ctx, rev), "HEAD")
	return err == nil
}
