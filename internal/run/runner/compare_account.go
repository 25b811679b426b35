package runner

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/gaps"
	"github.com/deliverylint/deliverylint/internal/compare"
	"github.com/deliverylint/deliverylint/internal/compare/changes"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/know/migration"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// An Account lists each changed Go or SQL file under what a comparison did with it.
type Account struct {
	// Base is the hash of the compared commit, or "" before the first one.
	Base     string
	Compared []string
	// Skipped holds the files that are never linted, and NotCompared the code that should have been.
	Skipped, NotCompared []Omission
	// Coverage describes the edits of the compared files, or is nil.
	Coverage *compare.Coverage
	// OldGaps are the major gaps in the modules of those edits that the base has too.
	OldGaps []gaps.Gap
}

// An Omission says why code was not compared. Line is 0 for a whole file.
type Omission struct {
	File   string
	Line   int
	Reason string
}

// An accountant writes the [Account] of a comparison.
type accountant struct {
	cfg Config
	*comparison
	now *Result
	// settings are those of cfg.Dir, or nil if they are invalid.
	settings *settings.Settings
}

func (res *Result) account(cfg Config, c *comparison, change *compare.Comparison) *Account {
	a := accountant{cfg: cfg, comparison: c, now: res}
	a.settings, _ = cfg.Settings() // a job that needs them has reported the error
	account := &Account{Base: c.base.Commit}
	account.NotCompared = slices.Concat(
		a.ignoredCode(), a.linkedCode(), a.lostHandlers(), a.unreadWrites(), a.abandonedCode(),
		a.deletedModules(), a.generatedBugs(change.Pairs), a.cutSites(change), a.disabledRules(), a.disabledPaths())
	for _, file := range a.changedFiles() {
		if !isSource(file) {
			continue
		}
		if reason := a.whySkipped(file); reason != "" {
			account.Skipped = append(account.Skipped, Omission{File: file, Reason: reason})
		} else if reason := a.whyNotCompared(file); reason != "" {
			account.NotCompared = append(account.NotCompared, Omission{File: file, Reason: reason})
		} else if !account.omits(file) {
			account.Compared = append(account.Compared, file)
		}
	}
	account.Skipped, account.NotCompared = sortOmissions(account.Skipped), sortOmissions(account.NotCompared)
	return account
}

func (a *Account) omits(file string) bool {
	return slices.ContainsFunc(a.NotCompared, func(o Omission) bool { return o.File == file })
}

// changedFiles returns the files that the change edits, or takes out of the build.
func (a accountant) changedFiles() []string {
	files := slices.Concat(slices.Collect(maps.Keys(a.base.Files)), a.base.sharedUntracked, a.base.Sparse)
	for file, was := range a.base.facts.Files {
		if was == fullyRead && a.now.facts.Files[file] == notLoaded && len(a.addedProblems) == 0 && !a.wasShared(file) {
			files = append(files, file)
		}
	}
	slices.Sort(files)
	return slices.Compact(files)
}

// wasShared reports whether the base has read a file only because a service imported its module.
// Such a file does not leave its own build if that import is removed.
func (a accountant) wasShared(file string) bool {
	module := ModuleRoot(filepath.Dir(file))
	isAnalyzed := slices.ContainsFunc(a.base.covered, func(c coverage) bool { return c.Roots[module] })
	return !isAnalyzed && !a.base.isFromDeletedModule(file)
}

func sortOmissions(list []Omission) []Omission {
	slices.SortFunc(list, func(a, b Omission) int {
		return cmp.Or(relpath.Compare(a.File, b.File), a.Line-b.Line, cmp.Compare(a.Reason, b.Reason))
	})
	return slices.Compact(list)
}

func isSource(name string) bool {
	return relpath.IsGoFile(name) || migration.IsFileName(filepath.Base(name))
}

// dirsOf returns the names of the directories between the root of the repository and file.
func (cfg Config) dirsOf(file string) []string {
	return strings.Split(strings.TrimPrefix(filepath.Dir(file), cfg.RepoPaths().Root), string(filepath.Separator))
}

// whySkipped returns the reason for which no run lints a file, or "".
func (a accountant) whySkipped(file string) string {
	dirs := a.cfg.dirsOf(file)
	isRead := a.now.facts.Files[file] > dependency || a.base.facts.Files[file] > dependency
	switch {
	case strings.HasSuffix(file, "_test.go"), slices.Contains(dirs, "testdata"):
		return "tests are not linted"
	case a.isExcluded(file) && (a.base.facts.Files[file] <= dependency || a.base.excludes(file)):
		return "the settings exclude it"
	case isRead:
		return ""
	case repo.IsVendored(file), slices.Contains(dirs, "node_modules"):
		return "dependencies are not linted"
	case a.staysIgnored(file):
		return "go.mod ignores it"
	case relpath.IsGoFile(file) && CheckDir(filepath.Dir(file)) != nil && !slices.Contains(a.base.Sparse, file):
		return "its package is deleted"
	case relpath.IsGoFile(file) && a.isScript(file):
		return "no build includes it"
	}
	return ""
}

// staysIgnored reports whether the go command ignores a Go or module file in each revision that has it.
// The directives do not apply to migrations.
func (a accountant) staysIgnored(file string) bool {
	isOut := func(files textfile.Overlay) bool {
		return !files.IsFile(file) || a.cfg.repository().IsIgnored(files, file)
	}
	return (relpath.IsGoFile(file) || filepath.Base(file) == "go.mod") && isOut(nil) && isOut(a.base.Files) && (exists(file) || a.base.Files.IsFile(file))
}

var neverBuilt = regexp.MustCompile(`(?m)^//go:build (ignore|tools)\s*$`)

// isScript reports whether a Go file has one of the tags that by convention no build sets.
func (a accountant) isScript(file string) bool {
	data, err := textfile.Read(file, 16*textfile.MiB)
	if err != nil { // the change has deleted it
		data = a.base.Files[file]
	}
	header, _, found := bytes.Cut(data, []byte("\npackage "))
	return found && neverBuilt.Match(header)
}

func (a accountant) isExcluded(file string) bool {
	return a.settings != nil && a.settings.Excludes(file, ModuleRoot(a.cfg.Dir)) || a.now.excludes(file)
}

// excludes reports whether the settings of its module exclude a file.
func (res *Result) excludes(file string) bool {
	module := ModuleRoot(filepath.Dir(file))
	return slices.ContainsFunc(res.covered, func(c coverage) bool {
		return c.Roots[module] && c.settings.Excludes(file, module)
	})
}

// whyNotCompared returns the reason for which a break in a changed file could go unnoticed, or "".
func (a accountant) whyNotCompared(file string) string {
	switch {
	case slices.Contains(a.base.sharedUntracked, file):
		return "git does not track it; include it with git add -N"
	case slices.Contains(a.base.Sparse, file):
		return "the sparse checkout lacks it"
	case a.isExcluded(file):
		return "the change also adds it to paths.exclude"
	case a.cfg.lacksCgoFor(file):
		return "it needs cgo, which CGO_ENABLED=0 turns off"
	case a.timedOut:
		return "the time ran out"
	}
	for _, p := range a.addedProblems {
		if p.mayAffect(a.cfg, file) {
			return "the module could not be analyzed in full"
		}
	}
	if problems := a.baseProblemsOf(a.cfg, file); len(problems) > 0 {
		return "the base could not be analyzed in full: " + problems[0].describe(a.cfg)
	}
	if !relpath.IsGoFile(file) {
		return a.whySQLNotCompared(file)
	}
	if a.base.isFromDeletedModule(file) {
		return "it belonged to a module that the change deletes or merges into another"
	}
	state := a.now.facts.Files[file]
	if !exists(file) {
		state = a.base.facts.Files[file]
	}
	module := textfile.ModuleRoot(filepath.Dir(file))
	for _, p := range a.now.Problems {
		if p.File == file || state == notLoaded && p.File == filepath.Join(module, "go.mod") {
			return "neither revision compiles: " + p.describe(a.cfg)
		}
	}
	needed := slices.IndexFunc(a.now.unloaded, func(u unloaded) bool { return u.concerns(file) })
	switch {
	case state == fullyRead && a.base.hasUnread(a.base.Lines.Origin(file)):
		return "the build of the base left it out, so it was checked as new code"
	case state == partlyRead:
		return "it has functions that use C, or code that does not compile"
	case needed >= 0:
		return "it needs code that does not load: " + a.now.unloaded[needed].Problems[0].describe(a.cfg)
	case slices.Contains(a.now.facts.UnreadLocal, file):
		return "it replaces a library, whose functions are not read"
	case len(a.unreadSQL()) > 0 && a.mayDropKey(file):
		return a.whyKeysUnknown()
	case state == fullyRead && slices.ContainsFunc(a.jobs, func(j job) bool { return j.reportsOn(file) }):
		return ""
	case module == "":
		return "it is in no Go module"
	case state == notLoaded && a.cfg.repository().IsIgnored(nil, file):
		return "the change also adds it to the ignore directives of go.mod"
	case state == notLoaded && a.isInPatterns(file):
		return "the go command leaves it out of the build; set -tags, or add it to paths.exclude"
	}
	return "the package patterns do not include it"
}

// isInPatterns reports whether the run covers the directory of file.
func (a accountant) isInPatterns(file string) bool {
	dir := filepath.Dir(file)
	return insideAny(a.cfg.trees(), dir) ||
		slices.ContainsFunc(a.now.Analyzed, func(s Source) bool { return s.Dir == dir })
}

func (a accountant) whySQLNotCompared(file string) string {
	isHidden := func(name string) bool { return strings.HasPrefix(name, ".") }
	module := textfile.ModuleRoot(filepath.Dir(file))
	switch {
	case slices.ContainsFunc(a.cfg.dirsOf(file), isHidden):
		return "hidden directories are not searched for migrations"
	case slices.Contains(a.unreadSQL(), file):
		return "it could not be read"
	case len(a.unreadSQL()) > 0 && a.mayChangeSchema(file):
		return a.whyKeysUnknown()
	case len(a.ignored) > 0:
		return "git ignores Go code that may be generated from it"
	case a.isPartial(module):
		return "the package patterns leave out code that may use it"
	}
	data, _ := textfile.Read(file, 32*textfile.MiB) // the change may have deleted it
	old, now := bytes.ToLower(a.base.Files[a.base.Lines.Origin(file)]), bytes.ToLower(data)
	for _, key := range a.now.facts.DisputedKeys {
		if !slices.Contains(a.base.facts.DisputedKeys, key) && bytes.Contains(now, []byte(key)) {
			return "the key " + key + " is dropped, but still counts because a separate SQL script defines it"
		}
	}
	for _, name := range a.base.facts.Routines {
		if is := routineText(now, name); is != "" && is != routineText(old, name) {
			return "it changes the stored routine " + name + ", which is not searched for removed protections"
		}
	}
	for _, user := range a.goFiles {
		isUnread := a.now.facts.Files[user] != fullyRead && a.isInPatterns(user) && a.whySkipped(user) == ""
		if isUnread && mayUseSQL(user, file, slices.Concat(old, now)) {
			return a.cfg.show(user) + " may use it, but is outside the build or does not compile"
		}
	}
	return ""
}

func (a accountant) unreadSQL() []string {
	return slices.Concat(a.now.facts.UnreadSQL, a.base.facts.UnreadSQL)
}

func (a accountant) whyKeysUnknown() string {
	return a.cfg.show(a.unreadSQL()[0]) + " could not be read, so the loss of a unique key may be missed"
}

// mayChangeSchema reports whether a SQL file may have DDL in either revision.
func (a accountant) mayChangeSchema(file string) bool {
	mayHaveDDL := func(data []byte) bool {
		text, err := textfile.Decode(data)
		return err != nil || sqltext.MayHaveDDL(sqltext.WithoutRows(text))
	}
	now, _ := textfile.Read(file, 32*textfile.MiB) // the change may have deleted it
	return mayHaveDDL(now) || mayHaveDDL(a.base.Files[a.base.Lines.Origin(file)])
}

// mayDropKey reports whether a Go file has come to declare fewer keys in its DDL, or to drop more.
func (a accountant) mayDropKey(file string) bool {
	balance := func(text []byte) int {
		return len(compare.DeclaresKey.FindAll(text, -1)) - len(compare.DropsKey.FindAll(text, -1))
	}
	now, _ := textfile.Read(file, 16*textfile.MiB) // the change may have deleted it
	return balance(now) < balance(a.base.Files[a.base.Lines.Origin(file)])
}

// mayUseSQL reports whether a Go file names a SQL file, or writes a table that its lower-case text mentions.
func mayUseSQL(goFile, sqlFile string, text []byte) bool {
	src, _ := textfile.Read(goFile, 16*textfile.MiB) // the change may have deleted it
	isMentioned := func(table string) bool { return bytes.Contains(text, []byte(table)) }
	return bytes.Contains(src, []byte(filepath.Base(sqlFile))) ||
		slices.ContainsFunc(sqltext.WrittenTables(string(src)), isMentioned)
}

// routineText returns the parts of a lower-case script from each header of a routine to the next definition.
func routineText(script []byte, name string) (text string) {
	header := regexp.MustCompile(`\b(function|procedure)\s+\S*\b` + regexp.QuoteMeta(name) + `\b`)
	for _, at := range header.FindAllIndex(script, -1) {
		definition, _, _ := bytes.Cut(script[at[0]:], []byte("\ncreate "))
		text += string(bytes.TrimSpace(definition))
	}
	return text
}

// isPartial reports whether the run leaves out a part of the module or, for "", of the repository.
func (a accountant) isPartial(module string) bool {
	modules := []string{module}
	if module == "" {
		modules = a.cfg.repository().All()
	}
	return slices.ContainsFunc(modules, func(module string) bool {
		return !insideAny(a.cfg.trees(), module) && !a.isExcluded(filepath.Join(module, "go.mod"))
	})
}

// mayAffect reports whether p may be in a module that is analyzed together with file.
func (p Problem) mayAffect(cfg Config, file string) bool {
	if p.File == "" || !relpath.IsGoFile(file) {
		return true
	}
	a, b := ModuleRoot(filepath.Dir(p.File)), ModuleRoot(filepath.Dir(file))
	return a == b || slices.Contains(cfg.repository().Inputs(a), b) || slices.Contains(cfg.repository().Inputs(b), a)
}

func (p Problem) describe(cfg Config) string {
	if p.File == "" {
		return p.Message
	}
	return cfg.show(p.File) + ": " + p.Message
}

// ignoredCode names the ignored files with effects, if the change may have regenerated them.
// Both revisions were analyzed with their present contents.
func (a accountant) ignoredCode() (list []Omission) {
	const reason = "git ignores it, so its old contents are unknown; commit generated code to have it compared"
	for _, file := range a.ignored {
		mayGenerate := func(changed string) bool {
			if relpath.IsGoFile(changed) { // a schema in Go, such as ent's, lies beside or below the output
				return relpath.Within(filepath.Dir(file), changed)
			}
			return filepath.Ext(changed) != ".md"
		}
		if a.whySkipped(file) == "" && slices.ContainsFunc(slices.Collect(maps.Keys(a.base.Files)), mayGenerate) {
			list = append(list, Omission{File: file, Reason: reason})
		}
	}
	return list
}

// deletedModules names the modules that only the base has. The go command cannot run in them.
func (a accountant) deletedModules() (list []Omission) {
	for file, old := range a.base.Files {
		if filepath.Base(file) == "go.mod" && old != nil && !exists(file) && a.whySkipped(file) == "" {
			list = append(list, Omission{File: file, Reason: "the change deletes this module"})
		}
	}
	return list
}

// disabledRules names the settings files in which the change turns off a rule or category.
// A change that edits no code hides nothing by that.
func (a accountant) disabledRules() (list []Omission) {
	if !slices.ContainsFunc(a.changedFiles(), func(file string) bool { return isSource(file) && a.whySkipped(file) == "" }) {
		return nil
	}
	for _, was := range a.base.covered {
		for _, is := range a.now.covered {
			if names := is.settings.TurnedOffSince(was.settings); len(names) > 0 && is.sharesModule(was) {
				reason := "the change turns off " + strings.Join(names, ", ") + ", so the changed code was not checked for that"
				list = append(list, Omission{File: cmp.Or(is.SettingsFile, was.SettingsFile), Reason: reason})
			}
		}
	}
	return list
}

// disabledPaths names the changed files for which the change also turns off a rule or category.
func (a accountant) disabledPaths() (list []Omission) {
	files := a.changedFiles()
	for _, was := range a.base.covered {
		for _, is := range a.now.covered {
			if !is.sharesModule(was) {
				continue
			}
			for _, file := range files {
				if names := is.settings.DisabledSince(was.settings, file); len(names) > 0 && isSource(file) && a.whySkipped(file) == "" {
					list = append(list, Omission{File: file, Reason: "the change also adds it to paths.disable for " + strings.Join(names, ", ")})
				}
			}
		}
	}
	return list
}

// generatedBugs names the new unsafe sites in generated files, where no finding is reported.
func (a accountant) generatedBugs(pairs match.Pairing) (list []Omission) {
	for was, is := range pairs.All {
		isAdded := is.Verdict == verdict.Unsafe && (was == nil || was.Verdict != verdict.Unsafe)
		if isAdded && is.Suppressed && slices.Contains(a.now.facts.Generated, is.Site.Filename) {
			reason := "a new " + is.Rule + "/" + is.Category + " is not reported, because the file is generated"
			list = append(list, Omission{is.Site.Filename, is.Site.Line, reason})
		}
	}
	return list
}

// cutSites names the findings that the base may have had too, beyond a limit of its analysis.
func (a accountant) cutSites(change *compare.Comparison) (list []Omission) {
	for i, f := range a.now.Findings {
		if change.MayPredate(i) {
			reason := "the analysis of the base stopped at a limit here, so its " + f.Name() + " may not be new"
			list = append(list, Omission{f.Pos.Filename, f.Pos.Line, reason})
		}
	}
	return list
}

// linkedCode names the changed submodules and symbolic links that lead to Go or SQL files.
func (a accountant) linkedCode() (list []Omission) {
	const reason = "the old contents of a submodule or symbolic link are not read"
	for _, link := range a.base.Links {
		if a.holdsSource(link) {
			list = append(list, Omission{File: link, Reason: reason})
		}
	}
	return list
}

// holdsSource reports whether a file that may be linted is at or below path.
func (a accountant) holdsSource(path string) bool {
	entries, err := os.ReadDir(path)
	if err != nil {
		return isSource(path) && a.whySkipped(path) == ""
	}
	return slices.ContainsFunc(entries, func(e os.DirEntry) bool {
		return e.Name() != ".git" && e.Type()&os.ModeSymlink == 0 && a.holdsSource(filepath.Join(path, e.Name()))
	})
}

// lostHandlers names the handlers that still run and do their work, but are no longer recognized.
func (a accountant) lostHandlers() (list []Omission) {
	// A function that has passed its work to a new handler is not lost.
	handled := map[verdict.Operation]bool{}
	for name, is := range a.now.facts.Functions {
		if is.IsHandler && !a.base.facts.Functions[name].IsHandler {
			for _, work := range a.now.inventory[name] {
				handled[work] = true
			}
		}
	}
	for name, was := range a.base.facts.Functions {
		is := a.now.facts.Functions[name]
		if !was.IsHandler || is.IsHandled || !is.IsLive || a.isExcluded(is.Pos.Filename) {
			continue
		}
		isUnchecked := func(work verdict.Operation) bool {
			return !handled[work] && slices.Contains(a.now.inventory[name], work)
		}
		if slices.ContainsFunc(a.base.inventory[name], isUnchecked) {
			reason := is.Name + " is no longer recognized as a handler; if it is one, add //deliverylint:handler"
			list = append(list, Omission{is.Pos.Filename, is.Pos.Line, reason})
		}
	}
	return list
}

// unreadWrites names the writes that the change has hidden, each at the innermost function that remains.
func (a accountant) unreadWrites() (list []Omission) {
	for _, l := range a.losses {
		if !l.IsUnread {
			continue
		}
		for _, c := range slices.Backward(l.Former) {
			if f, ok := a.now.facts.Functions[match.Function(c.Package, c.Function)]; ok && !a.isExcluded(f.Pos.Filename) {
				reason := fmt.Sprintf("%s in %s is gone, or can no longer be read", l.Subject, f.Name)
				list = append(list, Omission{f.Pos.Filename, f.Pos.Line, reason})
				break
			}
		}
	}
	return list
}

// abandonedCode names the changed functions and sites at which the analysis stopped at a limit.
func (a accountant) abandonedCode() (list []Omission) {
	for _, flow := range a.now.facts.Flows {
		file, lines := flow.Abandoned.File, changes.Place{From: flow.Abandoned.Line, To: flow.Abandoned.EndLine}
		if a.base.Lines.Removed(file, lines) && !a.isExcluded(file) {
			list = append(list, Omission{file, lines.From, verdict.LimitReached.Description()})
		}
	}
	for _, s := range a.now.Sites {
		isAbandoned := s.Verdict == verdict.Unknown && s.Reasons[0].Code == verdict.LimitReached
		if isAbandoned && !s.Suppressed && compare.Touches(a.base.Lines, compare.AsFinding(&s)) {
			list = append(list, Omission{s.Site.Filename, s.Site.Line, verdict.LimitReached.Description()})
		}
	}
	return list
}
