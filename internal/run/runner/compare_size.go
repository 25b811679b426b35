package runner

import (
	"fmt"
	"go/token"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// This file tells the user that a change alters which doubtful findings later runs show. Nothing else
// would, since both revisions are analyzed with the present size, doubtful and guesses.

// noteDoubtful returns a note for each module in which the change does so. findings are those of the work tree.
func (c *comparison) noteDoubtful(cfg Config, cat *catalog.Catalog, findings []finding.Finding) (notes []finding.Finding) {
	for _, j := range c.jobs {
		root := ModuleRoot(j.dir)
		goMod := filepath.Join(root, "go.mod")
		now, errNow := readSettings(cat, cfg, j.configDir())
		old, errOld := readSettings(cat, c.base.config(cfg), j.configDir())
		if errNow != nil || errOld != nil || c.base.Files.Hides(goMod) { // the jobs have reported the errors
			continue
		}
		var message string
		withholds, withheld := j.withholding(cfg, now) != finding.NotWithheld, j.withholding(cfg, old) != finding.NotWithheld
		choice, _ := now.Doubtful()
		switch oldChoice, _ := old.Doubtful(); {
		case withholds == withheld:
			message = describeUnconfirmed(old, now, findings)
		case choice == oldChoice:
			message = describeCrossing(now.Size(cfg.repository(), root))
		case withholds:
			message = fmt.Sprintf("the change sets doubtful from %s to %s, so the module's low-confidence findings are now hidden, and new ones fail no run", oldChoice, choice)
		default:
			message = fmt.Sprintf("the change sets doubtful from %s to %s, so the module's low-confidence findings are now shown", oldChoice, choice)
		}
		if message == "" {
			continue
		}
		pos := token.Position{Filename: goMod, Line: 1, Column: 1}
		notes = append(notes, finding.Finding{
			Rule: finding.DirectiveRule, Category: finding.SizeCategory, Tier: finding.Warning, Evidence: finding.Proven,
			Pos: pos, End: pos, Package: ModulePath(root), Message: message,
			NoFix: &finding.NoFix{Reason: "-fix does not edit the settings", Next: hint.Say("set doubtful in the settings, or accept the default")},
			Group: finding.Group{Kind: finding.ByRepair, Subject: "choose what is shown", Problem: finding.SizeName},
		})
	}
	finding.Fingerprint(notes)
	return notes
}

// describeCrossing says that a module has crossed the limit, and now has the given size.
func describeCrossing(size repo.Size) string {
	format := "the module is no longer large (%s, not over %d), so its low-confidence findings are now shown; `doubtful: withhold` in the settings hides them"
	if size.IsLarge() {
		format = "the change makes the module large (%s, over %d), so its low-confidence findings are now hidden; `doubtful: show` in the settings keeps them"
	}
	return fmt.Sprintf(format, phrase.Count(int(size), "line"), repo.LargeLines)
}

// describeUnconfirmed names the guesses that only old confirms, if withheld findings rest on them. Otherwise it returns "".
func describeUnconfirmed(old, now *settings.Settings, findings []finding.Finding) string {
	var names []string
	for _, entry := range old.Catalog.Confirmed() {
		isKept := func(other catalog.NamedSymbol) bool { return other.Symbol == entry.Symbol }
		// The entry may have a short name, which only loading expands.
		isGuess := func(g verdict.Guess) bool { return strings.HasSuffix(g.Symbol, "."+entry.Symbol.Name) }
		restsOnIt := func(f finding.Finding) bool {
			return finding.IsWithheld(f) && slices.ContainsFunc(f.Doubt.Guesses, isGuess)
		}
		if !slices.ContainsFunc(now.Catalog.Confirmed(), isKept) && slices.ContainsFunc(findings, restsOnIt) {
			names = append(names, entry.Symbol.Name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return "the change takes " + phrase.Abbreviate(names) + " out of guesses, so the findings that rest on that are now hidden"
}
