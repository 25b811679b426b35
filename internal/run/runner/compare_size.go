package runner

import (
	"fmt"
	"go/token"
	"path/filepath"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file tells the user that a change has made a module large or small, since that changes what later runs show.

// crossings returns a note for each module that the change takes across the limit of its size, if the
// size decides what is shown.
func (c *comparison) crossings(cfg Config, cat *catalog.Catalog) (notes []finding.Finding) {
	for _, j := range c.jobs {
		root := ModuleRoot(j.dir)
		goMod := filepath.Join(root, "go.mod")
		now, errNow := configure(cat, cfg, j.configDir())
		old, errOld := configure(cat, c.base.config(cfg), j.configDir())
		if errNow != nil || errOld != nil || c.base.Files.Hides(goMod) { // the jobs have reported the errors
			continue
		}
		size := now.Size(cfg.repository(), root)
		if choice, _ := now.Doubtful(); choice != catalog.DoubtfulBySize || size.IsLarge() == old.Size(cfg.repository(), root).IsLarge() {
			continue
		}
		const (
			grown  = "the change makes the module large (%s, over %d), so its doubtful findings are now withheld; `doubtful: show` in the settings keeps them"
			shrunk = "the module is no longer large (%s, not over %d), so its doubtful findings are now shown; `doubtful: withhold` in the settings hides them"
		)
		format := shrunk
		if size.IsLarge() {
			format = grown
		}
		pos := token.Position{Filename: goMod, Line: 1, Column: 1}
		notes = append(notes, finding.Finding{
			Rule: finding.DirectiveRule, Category: finding.SizeCategory, Tier: finding.Warning, Evidence: finding.Proven,
			Pos: pos, End: pos, Package: ModulePath(root), Message: fmt.Sprintf(format, phrase.Count(int(size), "line"), repo.LargeLines),
			NoFix: &finding.NoFix{Reason: "-fix does not edit the settings", Next: hint.Say("set doubtful in the settings, or accept the default")},
			Group: finding.Group{Kind: finding.ByRepair, Subject: "choose what is shown", Problem: finding.SizeName},
		})
	}
	finding.Fingerprint(notes)
	return notes
}
