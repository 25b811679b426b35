// Score measures the precision and recall of a build of deliverylint on labelled
// repositories, and attributes each missed bug to a reason code. The method is
// described in test/corpus/README.md. Run it from the root of the repository:
//
//	make score REPOS=~/checkouts ARGS='-sample first-run -list'
//
// A rule for which the folder has no label at all is not scored.
//
// Results are saved and reused until the binary or the checkout changes. The go
// command may update go.mod and go.sum in the checkouts.
//
// A module that is not checked out at the labelled commit, or on which the build
// fails, is left out of the figures and makes the exit code 2.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

func main() {
	if err := run(os.Args[1:], os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "score:", err)
		os.Exit(2)
	}
}

func run(args []string, w io.Writer) error {
	flags := flag.NewFlagSet("score", flag.ExitOnError)
	var (
		spec      = flags.String("build", ".", "the `build` to score: "+build.Forms)
		labels    = flags.String("labels", "test/corpus/labels", "`folder` of sites.jsonl and sites.scopes.jsonl")
		extra     = flags.String("extra", "", "`file` of additional sites")
		repos     = flags.String("repos", "", "`folder` of checkouts named owner+name; not needed for saved results")
		only      = flags.String("only", "", "score only the repositories whose name contains `text`")
		sample    = flags.String("sample", "", "score only the scopes of the sample with this `name`")
		onlyClear = flags.Bool("clear", false, "score only the bugs that two labellings agree on")
		list      = flags.Bool("list", false, "print each wrong or unlabelled finding and each missed bug")
		save      = flags.String("save", "", "save the results in `folder` (default below bin/builds)")
	)
	if err := flags.Parse(args); err != nil {
		return err
	}
	if flags.NArg() > 0 {
		return fmt.Errorf("unexpected argument %q", flags.Arg(0))
	}
	modules, err := readCorpus(*labels, *extra)
	if err != nil {
		return err
	}
	b, err := build.Open(*spec, *save)
	if err != nil {
		return err
	}
	if b.CanRun() && *repos == "" {
		return errors.New("-repos is required unless -build is a folder of saved results")
	}

	details := io.Discard
	if *list {
		details = w
	}
	s := newScore(details)
	var errs []error
	for _, m := range modules {
		if !strings.Contains(m.Repo, *only) || (*sample != "" && m.Sample != *sample) {
			continue
		}
		target := build.Module{Checkout: filepath.Join(*repos, strings.ReplaceAll(m.Repo, "/", "+")), Path: m.Module}
		if !m.Builds {
			fmt.Fprintf(w, "%s: not scored: its scope says that it does not build\n", target.Name())
			continue
		}
		r, err := lint(b, target, m.Commit)
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: not scored: %w", target.Name(), err))
			continue
		}
		inScope := func(e build.Note) bool { return e.File == "" || m.contains(m.rooted(e.Position).File) }
		if i := slices.IndexFunc(r.Errors, inScope); i >= 0 {
			fmt.Fprintf(w, "%s: scored despite load errors: %s: %.120q\n", target.Name(), r.Errors[i].Position, r.Errors[i].Message)
		}
		if *onlyClear {
			m.labels = slices.DeleteFunc(m.labels, func(l label) bool { return bool(l.Bug) && !l.Clear })
		}
		s.add(m, r)
	}
	if s.modules == 0 {
		return errors.Join(append(errs, errors.New("no module was scored"))...)
	}
	return errors.Join(append(errs, s.print(w))...)
}

// lint returns the report of b on m, which must be checked out at commit.
func lint(b *build.Build, m build.Module, commit string) (*build.Report, error) {
	if b.CanRun() {
		head, err := exec.Command("git", "-C", m.Checkout, "rev-parse", "HEAD").Output()
		if err != nil || strings.TrimSpace(string(head)) != commit {
			return nil, fmt.Errorf("check out commit %s in %s", commit, m.Checkout)
		}
	}
	result, err := b.Run(m, build.Lint)
	if err != nil {
		return nil, err
	}
	return build.ParseReport(result.Output)
}
