package main

import (
	"errors"
	"fmt"
)

// maxComparison is the most CPU time that -compare may take, in plain runs.
const maxComparison = 1.5

// measureComparison prints the cost of a plain run and of -compare HEAD, each after a new edit.
// An earlier comparison has cached HEAD.
func measureComparison(dir, cache string) (err error) {
	_, r, err := lint(dir, cache)
	if err != nil {
		return err
	}
	edit, err := newEditor(dir, r)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, edit.restore()) }()
	if err := edit.apply(); err != nil {
		return err
	}
	if _, _, err := lint(dir, cache, "-compare=HEAD"); err != nil {
		return err
	}
	var runs [2][]usage
	for range *rounds {
		for i, flags := range [][]string{nil, {"-compare=HEAD"}} {
			if err := edit.apply(); err != nil {
				return err
			}
			u, _, err := lint(dir, cache, flags...)
			if err != nil {
				return err
			}
			runs[i] = append(runs[i], u)
		}
	}
	plain, compared := median(runs[0]), median(runs[1])
	fmt.Printf("  plain %s   -compare %s   ratio %s\n", plain, compared, compared.relativeTo(plain))
	if compared.cpu.Seconds() > maxComparison*plain.cpu.Seconds() {
		return fmt.Errorf("-compare costs more than %v plain runs", maxComparison)
	}
	return nil
}
