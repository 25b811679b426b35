// Mutate measures whether deliverylint reports broken protections and accepts
// refactorings. Run it from the root of the repository:
//
//	make mutate REPOS=~/checkouts ARGS='-old main'
//
// The checkouts are git repositories named owner+name, and are only read. Each mutant is
// one change to a temporary clone. It type-checks, but is neither compiled nor run.
//
// Breaking mutants are derived from syntax, types and names, and share no knowledge with the
// analyzers, so they also reach code that those fail to read. Half of the harmless mutants
// are in functions that have a finding, except with -list, which runs no build.
//
// A plain run reports a mutant if some category of an expected rule has more findings than
// before. The comparison reports it if -compare HEAD fails with a finding of such a rule,
// or of a rule that the plain run does not report.
//
// Some mutants break nothing, for example because a second protection remains, so read an
// unreported one before you treat it as a miss. To replay mutants with two builds, store
// them with "-list -write FILE", and then pass "-read FILE -old main".
//
// The exit code is 2 if a service or a mutant could not be analyzed, and otherwise 0.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

func main() {
	if err := run(os.Args[1:], os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "mutate:", err)
		os.Exit(2)
	}
}

type options struct {
	repos, services, read, write, cache string
	oldSpec, newSpec                    string
	match                               regexp.Regexp
	breaking, harmless                  uint
	seed                                int
	list                                bool
}

func parseFlags(args []string) (*options, error) {
	o := new(options)
	flags := flag.NewFlagSet("mutate", flag.ExitOnError)
	flags.StringVar(&o.repos, "repos", "", "the `folder` of checkouts")
	flags.StringVar(&o.services, "services", "", "mutate the repo, commit and module on each JSON line of `file` (default all modules at HEAD)")
	flags.StringVar(&o.read, "read", "", "replay the mutants in `file` instead of generating any")
	flags.StringVar(&o.write, "write", "", "write the mutants and their results to `file`, as JSON lines")
	flags.StringVar(&o.cache, "cache", "bin/builds/cache", "the `folder` for the cache of the builds")
	flags.StringVar(&o.newSpec, "new", ".", "the `build` to measure: a binary, a source tree or a git revision")
	flags.StringVar(&o.oldSpec, "old", "", "a second `build` to measure")
	flags.TextVar(&o.match, "match", regexp.MustCompile(""), "use only the mutants whose \"repo id family kind\" matches `regexp`")
	flags.UintVar(&o.breaking, "breaking", 6, "generate at most `n` breaking mutants for each service")
	flags.UintVar(&o.harmless, "harmless", 2, "generate at most `n` harmless mutants for each service")
	flags.IntVar(&o.seed, "seed", 1, "the `number` that selects the sample")
	flags.BoolVar(&o.list, "list", false, "print the mutants with their diffs, and run no build")
	err := flags.Parse(args)
	switch {
	case err != nil:
		return nil, err
	case flags.NArg() > 0:
		return nil, fmt.Errorf("unexpected argument %q", flags.Arg(0))
	case o.repos == "":
		return nil, errors.New("-repos is required")
	case o.read != "" && o.services != "":
		return nil, errors.New("-read and -services exclude each other")
	case o.read != "" && filepath.Clean(o.read) == filepath.Clean(o.write):
		return nil, errors.New("-write would overwrite the file of -read")
	}
	if o.repos, err = filepath.Abs(o.repos); err != nil {
		return nil, err
	}
	o.cache, err = filepath.Abs(o.cache)
	return o, err
}

func run(args []string, w io.Writer) error {
	o, err := parseFlags(args)
	if err != nil {
		return err
	}
	services, replayed, err := o.inputs()
	if err != nil {
		return err
	}
	linters, err := o.linters()
	if err != nil {
		return err
	}
	var all []mutant
	var errs []error
	for _, s := range services {
		mutants, err := o.measure(w, s, replayed[s], linters)
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", s.name(), err))
		}
		all = append(all, mutants...)
		if o.write != "" { // after each service, so that an interrupted run leaves its results
			if err := writeMutants(o.write, all); err != nil {
				return err
			}
		}
	}
	if len(all) == 0 {
		errs = append(errs, errors.New("there are no mutants"))
	} else if !o.list {
		printSurvivors(w, all)
		errs = append(errs, printTotals(w, all, linters))
	}
	return errors.Join(errs...)
}

// inputs returns the services to work on and, with -read, the mutants of each.
func (o *options) inputs() (services []service, replayed map[service][]mutant, err error) {
	if o.services != "" {
		services, err = readLines[service](o.services)
		return services, nil, err
	}
	if o.read == "" {
		services, err = findServices(o.repos)
		return services, nil, err
	}
	mutants, err := readLines[mutant](o.read)
	replayed = map[service][]mutant{}
	for _, m := range slices.DeleteFunc(mutants, o.excludes) {
		if replayed[m.service] == nil {
			services = append(services, m.service)
		}
		replayed[m.service] = append(replayed[m.service], m)
	}
	return services, replayed, err
}

func (o *options) excludes(m mutant) bool { return !o.match.MatchString(m.String()) }

// linters returns the builds to run, the new one first.
func (o *options) linters() ([]linter, error) {
	if o.list {
		return nil, nil
	}
	specs := []string{o.newSpec}
	if o.oldSpec != "" {
		specs = append(specs, o.oldSpec)
	}
	var linters []linter
	for _, spec := range specs {
		b, err := build.Open(spec, "")
		if err != nil {
			return nil, err
		}
		if !b.CanRun() {
			return nil, fmt.Errorf("%s is not a source tree", spec)
		}
		linters = append(linters, linter{name: spec, binary: b.Binary(), cache: o.cache})
	}
	return linters, nil
}

// measure tries the mutants of s, which it generates if there are none. It returns those
// that could be analyzed, with their results.
func (o *options) measure(w io.Writer, s service, mutants []mutant, linters []linter) ([]mutant, error) {
	dir, err := os.MkdirTemp("", "mutate-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	c, err := s.cloneInto(dir, o.repos)
	if err != nil {
		return nil, err
	}
	t, err := newTrial(c, linters)
	if err != nil {
		return nil, err
	}
	if mutants == nil {
		if mutants, err = o.generate(s, c, t.findings()); err != nil {
			return nil, err
		}
	}
	var done []mutant
	var errs []error
	for _, m := range mutants {
		if err := t.try(&m); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", m.ID, err))
			continue
		}
		printMutant(w, m)
		done = append(done, m)
	}
	return done, errors.Join(errs...)
}
