package main

import (
	"errors"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

// A tally counts the inputs of one kind, and those that the linter has hit.
type tally struct{ hits, all int }

func (t *tally) add(isHit bool) {
	if t.all++; isHit {
		t.hits++
	}
}

func (t *tally) String() string { return fmt.Sprintf("%d of %d", t.hits, t.all) }

// A change is a break or a harmless edit.
type change struct {
	source
	ID       string
	Breaking bool
	Edits    []edit
}

// breaks counts the changes for which -compare reports a finding.
func (r replay) breaks() error {
	stopped := map[bool]*tally{true: {}, false: {}}
	err := eachModule(r, "breaks.jsonl", func(c *clone, changes []change) error {
		for _, x := range changes {
			if err := c.apply(x.Edits); err != nil {
				return fmt.Errorf("%s: %w", x.ID, err)
			}
			report, err := c.report("-compare", "HEAD")
			if err == nil && len(report.Errors) > 0 {
				err = errors.New(report.Errors[0].Message)
			}
			if err := errors.Join(err, c.reset()); err != nil {
				return fmt.Errorf("%s: %w", x.ID, err)
			}
			isStopped := len(report.Findings) > 0
			stopped[x.Breaking].add(isStopped)
			fmt.Fprintf(r.out, "%s: breaking %v, stopped %v\n", x.ID, x.Breaking, isStopped)
		}
		return nil
	})
	fmt.Fprintf(r.out, "stopped: %s breaks, and %s harmless edits\n", stopped[true], stopped[false])
	return err
}

// A repair is a complete or incomplete answer to a finding.
type repair struct {
	source
	ID, Finding string
	Complete    bool
	// Commands are arguments with which the linter runs before the edits, and Then after them.
	Commands, Then [][]string
	Edits          []edit
}

// repairs counts the repairs for which -require-repaired passes.
func (r replay) repairs() error {
	confirmed := map[bool]*tally{true: {}, false: {}}
	err := eachModule(r, "repairs.jsonl", func(c *clone, repairs []repair) error {
		for _, x := range repairs {
			passes, err := x.check(c)
			if err := errors.Join(err, c.reset()); err != nil {
				return fmt.Errorf("%s: %w", x.ID, err)
			}
			confirmed[x.Complete].add(passes)
			fmt.Fprintf(r.out, "%s: complete %v, confirmed %v\n", x.ID, x.Complete, passes)
		}
		return nil
	})
	fmt.Fprintf(r.out, "confirmed: %s right repairs, and %s wrong ones\n", confirmed[true], confirmed[false])
	return err
}

func (x repair) check(c *clone) (passes bool, err error) {
	runAll := func(commands [][]string) error {
		for _, args := range commands {
			if _, _, err := c.run(args...); err != nil {
				return err
			}
		}
		return c.git("add", "--all")
	}
	if err := errors.Join(runAll(x.Commands), c.apply(x.Edits), runAll(x.Then)); err != nil {
		return false, err
	}
	_, passes, err = c.run("-compare", "HEAD", "-require-repaired", x.Finding, "./...")
	return passes, err
}

// A judgment says whether a safe verdict is true.
type judgment string

const (
	right       judgment = "right"
	wrongReason judgment = "wrong-reason"
	wrong       judgment = "wrong"
)

// A judgedSite is a site that was safe when it was judged.
type judgedSite struct {
	source
	build.Position
	Rule    string
	Verdict judgment
	Drawn   bool
}

// safes counts the judged sites that are still safe, and the safe sites of the same rules that have no judgment.
func (r replay) safes() error {
	type kind struct {
		isDrawn bool
		judgment
	}
	stillSafe, unjudged := map[kind]*tally{}, 0
	for _, j := range []judgment{right, wrongReason, wrong} {
		stillSafe[kind{true, j}], stillSafe[kind{false, j}] = new(tally), new(tally)
	}
	judgedRules := []string{"assignstate", "checkthenact", "earlyack", "missinginbox", "outboxrelay", "publishoutsidetx"}
	err := eachModule(r, "safes.jsonl", func(c *clone, sites []judgedSite) error {
		report, err := c.report("-sites")
		if err != nil {
			return err
		}
		safe := slices.DeleteFunc(report.Sites, func(s build.Site) bool { return s.Verdict != build.Safe || !slices.Contains(judgedRules, s.Rule) })
		for _, x := range sites {
			t := stillSafe[kind{x.Drawn, x.Verdict}]
			if t == nil {
				return fmt.Errorf("%s: no verdict %q", x.Position, x.Verdict)
			}
			i := slices.IndexFunc(safe, func(s build.Site) bool { return s.Position == x.Position && s.Rule == x.Rule })
			if t.add(i >= 0); i >= 0 {
				safe = slices.Delete(safe, i, i+1)
			} else {
				fmt.Fprintf(r.out, "%s: %s: %s was judged %s, and is not safe\n", x.Repo, x.Position, x.Rule, x.Verdict)
			}
		}
		for _, s := range safe {
			unjudged++
			fmt.Fprintf(r.out, "%s: %s: %s is safe, and was not judged\n", c.Repo, s.Position, s.Rule)
		}
		return nil
	})
	for _, sample := range []struct {
		name    string
		isDrawn bool
	}{{"drawn", true}, {"other", false}} {
		fmt.Fprintf(r.out, "still safe of the %s sites: %s right, %s right for a wrong reason, %s wrong\n", sample.name,
			stillSafe[kind{sample.isDrawn, right}], stillSafe[kind{sample.isDrawn, wrongReason}], stillSafe[kind{sample.isDrawn, wrong}])
	}
	fmt.Fprintf(r.out, "safe without a judgment: %d\n", unjudged)
	return err
}
