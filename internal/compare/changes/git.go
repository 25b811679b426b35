package changes

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/gitcmd"
)

// MergeBase stands for the commit on which the change builds: the one that the CI event
// names, or else the one at which HEAD left the target branch.
const MergeBase = "merge-base"

// git runs git's plumbing in a directory. None of the commands changes anything.
type git struct {
	dir     string
	environ []string
	input   string
}

// atTop returns a git that runs at the top of the work tree around dir.
func atTop(ctx context.Context, dir string, environ []string) (git, error) {
	g := git{dir: dir, environ: environ}
	up, err := g.word(ctx, "rev-parse", "--show-cdup")
	g.dir = filepath.Join(dir, filepath.FromSlash(up))
	return g, err
}

func (g git) run(ctx context.Context, args ...string) ([]byte, error) {
	cmd := gitcmd.New(ctx, g.dir, g.environ, args...)
	var out, errs bytes.Buffer
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(g.input), &out, &errs
	err := cmd.Run()
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) {
		text, _, _ := strings.Cut(strings.TrimSpace(errs.String()), "\n")
		if _, path, ok := strings.Cut(text, "detected dubious ownership in repository at "); ok {
			text += "; if you trust its owner, run git config --global --add safe.directory " + path
		}
		return nil, errors.New(strings.TrimPrefix(text, "fatal: "))
	}
	return out.Bytes(), err
}

// word is the one line that a command prints.
func (g git) word(ctx context.Context, args ...string) (string, error) {
	out, err := g.run(ctx, args...)
	return strings.TrimSpace(string(out)), err
}

// Since compares the work tree around dir with a revision: a name that git knows;
// REV... for the commit at which HEAD left REV; or merge-base, for that of the
// branch that a change goes to.
func Since(ctx context.Context, dir string, environ []string, rev string) (*Changes, error) {
	g, err := atTop(ctx, dir, environ)
	if err != nil {
		return nil, err
	}
	commit, err := g.commit(ctx, rev)
	if err != nil {
		return nil, err
	}
	return g.since(ctx, commit, []string{"*.go"})
}

// Latest returns the changes to Go files that golangci-lint calls new if it is given no revision.
// They are those that are not staged, or if there are none of any kind below dir, those since HEAD~.
func Latest(ctx context.Context, dir string, environ []string) (*Changes, error) {
	here := git{dir: dir, environ: environ}
	unstaged, errDiff := here.run(ctx, "diff-files", "-p", "--no-ext-diff", "--no-textconv", "--relative")
	untracked, errList := here.files(ctx, "ls-files", "--others", "--exclude-standard", "-z")
	if err := errors.Join(errDiff, errList); err != nil {
		return nil, err
	}
	if len(unstaged) == 0 && len(untracked) == 0 {
		return Since(ctx, dir, environ, "HEAD~")
	}
	g, err := atTop(ctx, dir, environ)
	if err != nil {
		return nil, err
	}
	return g.since(ctx, "", []string{"*.go"})
}

// since returns the changes to the files that the pathspecs select, since a tree or, for "", the index.
func (g git) since(ctx context.Context, tree string, pathspecs []string) (*Changes, error) {
	command := []string{"diff-index", tree}
	if tree == "" {
		command = []string{"diff-files"}
	}
	flags := []string{"-p", "-M", "--unified=0", "--no-ext-diff", "--no-textconv", "--no-color", "--text", "--ignore-submodules", "--src-prefix=a/", "--dst-prefix=b/"}
	patch, err := g.run(ctx, slices.Concat(command[:1], flags, command[1:], []string{"--"}, pathspecs)...)
	if err != nil {
		return nil, err
	}
	others, err := g.files(ctx, append([]string{"ls-files", "--others", "--exclude-standard", "-z", "--"}, pathspecs...)...)
	if err != nil {
		return nil, err
	}
	c := &Changes{files: map[string]*file{}, Untracked: others}
	for _, name := range others {
		c.files[name] = &file{whole: true}
	}
	return c, c.read(g.dir, string(patch))
}

// commit is the commit that a user's words name.
func (g git) commit(ctx context.Context, rev string) (string, error) {
	if strings.HasPrefix(rev, "-") {
		return "", fmt.Errorf("%s is no revision", rev)
	}
	if rev == MergeBase {
		return g.mergeBase(ctx)
	}
	branch, end, forked := strings.Cut(rev, "...")
	switch commit := g.resolve(ctx, branch); {
	case end != "" && end != "HEAD", commit == "" && strings.Contains(branch, ".."):
		from, _, _ := strings.Cut(rev, "..")
		return "", fmt.Errorf("a range is not supported, because the other side is always the work tree: write %q", from+"...")
	case commit == "":
		return "", g.unlessShallow(ctx, branch, fmt.Errorf("git knows no revision %s", branch))
	case !forked:
		return commit, nil
	case g.isMergeRequestTarget(ctx, commit):
		return g.eventCommit(ctx, mergeRequestBase(g.environ))
	default:
		return g.forkPoint(ctx, commit, branch)
	}
}

// resolve returns the hash of the commit that rev names, or "".
func (g git) resolve(ctx context.Context, rev string) string {
	if rev == "" || strings.HasPrefix(rev, "-") {
		return ""
	}
	commit, _ := g.word(ctx, "rev-parse", "--verify", "--quiet", rev+"^{commit}")
	return commit
}

// forkPoint returns the merge base of HEAD and the given commit of a branch.
func (g git) forkPoint(ctx context.Context, commit, branch string) (string, error) {
	base, err := g.word(ctx, "merge-base", commit, "HEAD")
	if err != nil {
		err = fmt.Errorf("HEAD and %s have %w", branch, ErrUnrelated)
		return "", g.unlessShallow(ctx, "the merge base with "+branch, err)
	}
	return base, nil
}

func (g git) emptyTree(ctx context.Context) (string, error) {
	return g.word(ctx, "hash-object", "-t", "tree", "--stdin")
}

// files returns the absolute names of the files that a command lists with -z.
func (g git) files(ctx context.Context, args ...string) ([]string, error) {
	out, err := g.run(ctx, args...)
	var names []string
	for name := range strings.SplitSeq(string(out), "\x00") {
		if name != "" {
			names = append(names, g.abs(name))
		}
	}
	return names, err
}

// ErrUnrelated is wrapped by the error for two histories without a merge base.
var ErrUnrelated = errors.New("no commit in common")

// unlessShallow returns err or, in a shallow clone, an error that says how to get what is missing.
func (g git) unlessShallow(ctx context.Context, missing string, err error) error {
	if !g.isShallow(ctx) {
		return err
	}
	return fmt.Errorf("the clone is shallow and lacks %s: run git fetch --unshallow origin '+refs/heads/*:refs/remotes/origin/*', "+
		"or set fetch-depth: 0 on GitHub or GIT_DEPTH: 0 on GitLab", missing)
}

func (g git) isShallow(ctx context.Context) bool {
	answer, _ := g.word(ctx, "rev-parse", "--is-shallow-repository")
	return answer == "true"
}
