// Replay measures a build of deliverylint on the stored inputs of test/corpus/replay, and prints the
// figures of docs/about/accuracy.md that come from them. Run it from the root of the repository:
//
//	make replay REPOS=~/checkouts ARGS='breaks repairs'
//
// The arguments select among breaks, repairs and safes; the default is all three. Each checkout needs
// the commit that the inputs name, and is only read. No code of a service is built or run.
//
// An input that cannot be measured is left out of the figures and makes the exit code 2.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

func main() {
	if err := run(os.Args[1:], os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "replay:", err)
		os.Exit(2)
	}
}

// A replay measures one build.
type replay struct {
	binary, repos, inputs string
	out                   io.Writer
}

func run(args []string, w io.Writer) error {
	flags := flag.NewFlagSet("replay", flag.ExitOnError)
	var (
		spec   = flags.String("build", ".", "the `build` to measure: a binary, a source tree or a git revision")
		repos  = flags.String("repos", "", "`folder` of checkouts named owner+name")
		inputs = flags.String("inputs", "test/corpus/replay", "`folder` of breaks.jsonl, repairs.jsonl and safes.jsonl")
	)
	if err := flags.Parse(args); err != nil {
		return err
	}
	if *repos == "" {
		return errors.New("-repos is required")
	}
	b, err := build.Open(*spec, "")
	if err != nil {
		return err
	}
	if !b.CanRun() {
		return errors.New("-build names saved results, which cannot be run")
	}
	r := replay{b.Binary(), *repos, *inputs, w}
	samples := flags.Args()
	if len(samples) == 0 {
		samples = []string{"breaks", "repairs", "safes"}
	}
	var errs []error
	for _, sample := range samples {
		switch sample {
		case "breaks":
			errs = append(errs, r.breaks())
		case "repairs":
			errs = append(errs, r.repairs())
		case "safes":
			errs = append(errs, r.safes())
		default:
			return fmt.Errorf("no sample %q: want breaks, repairs or safes", sample)
		}
	}
	return errors.Join(errs...)
}

// A row is an input that is about one module.
type row interface{ in() source }

// eachModule reads the rows of a file. It calls measure for those of each module, with a clone at their commit.
func eachModule[R row](r replay, file string, measure func(*clone, []R) error) error {
	f, err := os.Open(filepath.Join(r.inputs, file))
	if err != nil {
		return err
	}
	defer f.Close()
	var sources []source
	rows := map[source][]R{}
	for decoder := json.NewDecoder(f); decoder.More(); {
		var next R
		if err := decoder.Decode(&next); err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		if rows[next.in()] == nil {
			sources = append(sources, next.in())
		}
		rows[next.in()] = append(rows[next.in()], next)
	}
	var errs []error
	for _, s := range sources {
		if err := r.withClone(s, func(c *clone) error { return measure(c, rows[s]) }); err != nil {
			errs = append(errs, fmt.Errorf("%s in %s: %w", s.Repo, file, err))
		}
	}
	return errors.Join(errs...)
}
