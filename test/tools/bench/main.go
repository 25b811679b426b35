// Bench measures the CPU time and peak memory of deliverylint.
//
// Given module directories, it runs deliverylint and staticcheck on each: with an
// empty cache, unchanged, and after an edit inside a function that has a finding.
// It works on a copy unless -inplace is given.
// With -scale, it runs deliverylint on generated monorepos. With -compare, it measures
// -compare HEAD beside a plain run, in git checkouts that it edits and restores.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

var (
	deliverylint = flag.String("deliverylint", "deliverylint", "the `binary` to measure")
	staticcheck  = flag.String("staticcheck", "staticcheck", "the `binary` to compare with")
	rounds       = flag.Int("n", 3, "the number of rounds; the one with the median CPU time counts")
	inPlace      = flag.Bool("inplace", false, "edit and restore the module itself, which keeps its build cache entries and relative replacements")
	scale        = flag.String("scale", "", "generate monorepos from the service in this `directory`")
	revisions    = flag.Bool("compare", false, "measure -compare HEAD with that revision cached")
	maxLines     = flag.Int("lines", 1_000_000, "with -scale: the size of the larger monorepo")
)

func main() {
	flag.Parse()
	if err := run(); err != nil {
		fmt.Fprintf(os.Stderr, "bench: %v\n", err)
		os.Exit(1)
	}
}

func run() error {
	if *rounds < 1 || flag.NArg() == 0 && *scale == "" {
		return errors.New("need a module directory or -scale, and at least one round")
	}
	tmp, err := os.MkdirTemp("", "bench")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tmp)
	cache := filepath.Join(tmp, "cache")
	for i, tree := range flag.Args() {
		fmt.Println(filepath.Base(tree))
		if *revisions {
			if err := measureComparison(tree, cache); err != nil {
				return err
			}
			continue
		}
		dir := tree
		if !*inPlace {
			dir = filepath.Join(tmp, fmt.Sprint(i))
			if err := os.CopyFS(dir, os.DirFS(tree)); err != nil {
				return err
			}
		}
		if err := compare(dir, cache); err != nil {
			return err
		}
	}
	if *scale != "" {
		return measureScaling(filepath.Join(tmp, "monorepo"), cache)
	}
	return nil
}

// compare prints the cost of both tools in each scenario.
func compare(dir, cache string) (err error) {
	warm := exec.Command("go", "list", "-e", "-export", "-deps", "./...")
	warm.Dir = dir
	if err := warm.Run(); err != nil {
		return fmt.Errorf("filling the build cache: %w", err)
	}
	var edit *editor
	defer func() {
		err = errors.Join(err, edit.restore())
	}()
	for _, scenario := range []struct {
		name    string
		prepare func() error
	}{
		{"cold", func() error { return os.RemoveAll(cache) }},
		{"unchanged", func() error { return nil }},
		{"edited", func() error { return edit.apply() }},
	} {
		var ours, theirs []usage
		for range *rounds {
			if err := scenario.prepare(); err != nil {
				return err
			}
			a, r, err := lint(dir, cache)
			if err != nil {
				return err
			}
			b, _, err := measure(dir, "STATICCHECK_CACHE="+filepath.Join(cache, "staticcheck"), 1, *staticcheck, "-tests=false", "./...")
			if err != nil {
				return err
			}
			ours, theirs = append(ours, a), append(theirs, b)
			if edit == nil {
				if edit, err = newEditor(dir, r); err != nil {
					return err
				}
				fmt.Printf("  %d findings, %d load errors; editing %s\n", len(r.Findings), len(r.Errors), edit.file)
			}
		}
		a, b := median(ours), median(theirs)
		fmt.Printf("  %-10s deliverylint %s   staticcheck %s   ratio %s\n", scenario.name, a, b, a.relativeTo(b))
	}
	return nil
}

// measureScaling prints the cost of cold runs on two monorepos, one ten times the other.
func measureScaling(dir, cache string) error {
	var results []usage
	for _, lines := range []int{*maxLines / 10, *maxLines} {
		services, err := generate(dir, os.DirFS(*scale), lines)
		if err != nil {
			return err
		}
		var runs []usage
		findings := 0
		for range *rounds {
			u, r, err := lint(dir, cache)
			if err := errors.Join(err, os.RemoveAll(cache)); err != nil {
				return err
			}
			if len(r.Errors) > 0 {
				return errors.New(r.Errors[0].Message)
			}
			runs, findings = append(runs, u), len(r.Findings)
		}
		results = append(results, median(runs))
		fmt.Printf("%8d lines, %4d services, %5d findings: %s\n", lines, services, findings, median(runs))
	}
	fmt.Println("ratio", results[1].relativeTo(results[0]))
	return nil
}
