package idle

import (
	"cmp"
	"fmt"
	"go/constant"
	"go/token"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/producer"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// An Entry is an entry of the settings that has no effect in one module.
type Entry struct {
	catalog.Named
	Why string
	// IsAbsent reports whether the module does not have its subject at all.
	IsAbsent bool
}

// An entryChecker compares entries with one module. Each method returns "" if the entry has an effect.
type entryChecker struct {
	Module
	sites []verdict.Result
	// topics and used are computed on first use; see tracedTopics and usedFunctions.
	topics func() []topicUse
	used   func() map[catalog.Symbol]bool
}

// Entries returns the entries of the settings that have no effect in a module.
func Entries(m Module, sites []verdict.Result) (idle []Entry) {
	unknownTables := m.Program.Store.UnknownTables()
	for _, table := range unknownTables {
		idle = append(idle, Entry{table, fmt.Sprintf("no query, entity or migration has the table %q", table.Name), true})
	}
	if !m.IsFullyRead {
		return idle
	}
	c := &entryChecker{Module: m, sites: sites}
	c.topics = sync.OnceValue(func() []topicUse { return tracedTopics(m.Program) })
	c.used = sync.OnceValue(func() map[catalog.Symbol]bool { return usedFunctions(m.Program) })
	for _, fact := range m.Settings.Catalog.Facts() {
		e := Entry{Named: fact.Named}
		switch {
		case fact.Topic != nil:
			e.Why, e.IsAbsent = c.topic(fact)
		case fact.Key == "guesses":
			e.Why, e.IsAbsent = c.guess(fact.Function), true
		case fact.Function.Name != "":
			e.Why, e.IsAbsent = c.function(fact)
		case fact.Key == "tables" && !slices.Contains(unknownTables, fact.Named):
			e.Why = c.table(m.Settings.Catalog.Table(fact.Table))
		case fact.Key == "messages":
			e.Why, e.IsAbsent = c.message(fact.Name), true
		}
		if e.Why != "" {
			idle = append(idle, e)
		}
	}
	slices.SortStableFunc(idle, func(a, b Entry) int { return settings.CompareSources(a.Source, b.Source) })
	return idle
}

func (c *entryChecker) place(pos token.Position) string {
	return fmt.Sprintf("%s:%d", c.Show(pos.Filename), pos.Line)
}

// topic checks an entry under topics.
func (c *entryChecker) topic(entry catalog.Fact) (why string, isAbsent bool) {
	uses := slices.DeleteFunc(slices.Clone(c.topics()), func(u topicUse) bool { return !u.matches(entry) })
	switch intent := entry.Intent; {
	case len(uses) == 0 && c.hasKeyedTopic(entry):
		return "", false
	case len(uses) == 0 && c.notificationOf(entry) != nil:
		why = "the call at " + c.place(c.notificationOf(entry).Pos.Start()) + " is declared as a notification already"
	case len(uses) == 0:
		return fmt.Sprintf("no publish or handler has the topic %q", entry.Name) + c.unresolvedHint(entry), true
	case intent.Delivery == "" && !intent.Ordered && !intent.Unordered:
		why = "it sets neither delivery nor ordered"
	case intent.ToleratesLoss():
		why = c.uncovered(uses, catalog.Intent.ToleratesLoss)
	case intent.Ordered && intent.Delivery == "":
		// Order concerns the consumers. A publish is only checked against it.
		uses = slices.DeleteFunc(uses, func(u topicUse) bool { return u.handler == nil })
		why = cmp.Or(c.uncovered(uses, func(i catalog.Intent) bool { return i.Ordered }), c.unusedOrder(uses))
	}
	if why == "" {
		return "", false
	}
	return fmt.Sprintf("the setting for the topic %q has no effect: %s", entry.Name, why), false
}

// notificationOf returns a call that passes the topic of entry to a function declared as notify, or nil.
// The analysis does not follow such a call to its publish.
func (c *entryChecker) notificationOf(entry catalog.Fact) *ir.Node {
	tracer := valueflow.NewTracer(c.Program.Values)
	for f, n := range c.Program.IR.Calls() {
		passesTopic := func(arg *ir.Lineage) bool {
			return slices.ContainsFunc(tracer.ConstsAt([]ir.Call{{Func: f, Node: n}}, arg), entry.Topic.MatchString)
		}
		if n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Notify }) && slices.ContainsFunc(n.ArgLineage, passesTopic) {
			return n
		}
	}
	return nil
}

// hasKeyedTopic reports whether a message is built with the topic of entry, apart from its publish.
func (c *entryChecker) hasKeyedTopic(entry catalog.Fact) bool {
	tracer := valueflow.NewTracer(c.Program.Values)
	for _, p := range producer.Find(c.Program.Program).Publishes {
		for _, key := range p.Keys() {
			if slices.ContainsFunc(tracer.TextsAt(key.Path, key.Topics), func(t ir.Text) bool { return entry.Topic.MatchString(t.String()) }) {
				return true
			}
		}
	}
	return false
}

// unresolvedHint says where the topic of entry may have been lost, if the code has its name.
func (c *entryChecker) unresolvedHint(entry catalog.Fact) string {
	var places, names []string
	for _, u := range c.topics() {
		switch _, isConst := u.Name().Const(); {
		case isConst:
		case u.Name().Pattern() == "":
			places = append(places, c.place(u.pos()))
		default:
			names = append(names, strconv.Quote(u.Name().Pattern()))
		}
	}
	if len(places)+len(names) == 0 || !hasConstant(c.Loaded, entry.Topic.MatchString) {
		return ""
	}
	distinct := func(list []string) string {
		return phrase.Abbreviate(slices.Compact(slices.Sorted(slices.Values(list))))
	}
	hint := ""
	if len(names) > 0 {
		hint += "; topics that are set at run time are written " + distinct(names)
	}
	if len(places) > 0 {
		hint += "; the topic could not be traced at " + distinct(places)
	}
	return hint
}

// hasConstant reports whether a string constant of the main modules satisfies match.
func hasConstant(res *load.Result, match func(string) bool) bool {
	for _, p := range res.Packages {
		if !p.Main || p.Info == nil {
			continue
		}
		for _, t := range p.Info.Types {
			if t.Value != nil && t.Value.Kind() == constant.String && match(constant.StringVal(t.Value)) {
				return true
			}
		}
	}
	return false
}

// uncovered applies if each of the uses shares its code with messages for which holds is false.
func (c *entryChecker) uncovered(uses []topicUse, holds func(catalog.Intent) bool) (why string) {
	tracer := valueflow.NewTracer(c.Program.Values)
	for _, u := range uses {
		var intent catalog.Intent
		var verb string
		var sources []handlers.Source
		if u.handler != nil {
			intent, verb, sources = c.Program.HandlerIntent(u.handler.Symbol), "the handler at %s also gets %s", c.Program.Handlers.Sources(u.handler.Symbol)
		} else {
			intent, verb, sources = c.Program.PublishIntent(tracer, u.path), "the call at %s may also send %s", model.PublishSources(tracer, u.path)
		}
		if holds(intent) {
			return ""
		}
		var others []string
		for _, s := range sources {
			name := "a topic that could not be traced"
			if pattern := s.Name().Pattern(); pattern != "" {
				name = fmt.Sprintf("%q", pattern)
			}
			if !holds(c.Program.IR.Catalog.Topic(model.Names(s)...)) && !slices.Contains(others, name) {
				others = append(others, name)
			}
		}
		why = cmp.Or(why, fmt.Sprintf(verb, c.place(u.pos()), phrase.Abbreviate(others))+", for which the settings do not say the same")
	}
	return why
}

// unusedOrder applies if a handler of the uses has a finding about late messages, and their order settles none of its sites.
func (c *entryChecker) unusedOrder(uses []topicUse) (why string) {
	for _, site := range c.sites {
		if !slices.ContainsFunc(uses, func(u topicUse) bool { return slices.Contains(site.Handlers, u.handler.Symbol) }) {
			continue
		}
		if slices.ContainsFunc(site.Reasons, func(r verdict.Reason) bool { return r.Code == verdict.DeclaredOrder }) {
			return ""
		}
		if site.Category == category.Unguarded && !site.Suppressed {
			why = cmp.Or(why, fmt.Sprintf("the write at %s runs concurrently, or other code writes its column too", c.place(site.Site)))
		}
	}
	return why
}

// function checks an entry that names a function.
func (c *entryChecker) function(entry catalog.Fact) (why string, isAbsent bool) {
	switch symbol := entry.Function; {
	case c.Loaded.Types[symbol.Package] == nil && lackingModule(c.Loaded, c.Program.IR.Files, symbol.Package) != "":
		return "", false // see Unresolved
	case c.Loaded.Types[symbol.Package] == nil:
		return fmt.Sprintf("the setting for %s has no effect: no code here has or imports that name", strings.TrimPrefix(symbol.String(), catalog.Unqualified+".")), true
	case entry.Key == "assume": // it is about the function's own code, whoever calls that
		return "", false
	case entry.Key == "publishers" && slices.ContainsFunc(c.topics(), func(u topicUse) bool { return c.passesThrough(u.path, symbol) }):
		return "", false // it covers that publish, even if only another module calls the function
	case !c.used()[symbol]:
		return fmt.Sprintf("the setting for %s has no effect: nothing calls it", symbol), false
	case entry.Key == "publishers":
		return fmt.Sprintf("the setting for %s has no effect: it leads to no publish", symbol), false
	}
	return "", false
}

// guess checks an entry under guesses. A rule may guess the role of any function of the module.
func (c *entryChecker) guess(function catalog.Symbol) (why string) {
	choice, isFlag := c.Settings.Doubtful()
	switch flaw := c.Settings.FlawOf(function); {
	case flaw != "":
		return "the setting under guesses has no effect: " + flaw
	case isFlag, c.Program.Withholding() != finding.NotWithheld: // a run without the flag may need it
	case choice == catalog.DoubtfulShown:
		return fmt.Sprintf("the setting for %s has no effect: the settings show all low-confidence findings", function)
	default:
		return fmt.Sprintf("the setting for %s has no effect: the module is small, so guesses need no confirmation", function)
	}
	for f := range c.Program.IR.All() {
		isGuessed := func(n *ir.Node) bool {
			return n.HasEffect((*ir.Effect).IsGuess) && ir.Call{Func: f, Node: n}.CalleeSymbol() == function
		}
		if f.Any(isGuessed) || strings.Contains(f.Symbol, function.Name) && f.DeclaredSymbol() == function {
			return ""
		}
	}
	return fmt.Sprintf("the setting for %s has no effect: nothing is guessed about that name", function)
}

// passesThrough reports whether a function is on the path to a publish.
func (c *entryChecker) passesThrough(path []ir.Call, function catalog.Symbol) bool {
	return slices.ContainsFunc(path, func(at ir.Call) bool {
		return slices.Contains(c.Program.PublisherNames(at), function)
	})
}

// usedFunctions returns the functions, methods and fields that the program calls or uses as a
// value, and those that are declared to be run from outside.
func usedFunctions(prog *engine.Result) map[catalog.Symbol]bool {
	names, used := map[string]bool{}, map[catalog.Symbol]bool{}
	for f := range prog.IR.All() {
		names[f.Symbol] = names[f.Symbol] || len(f.Annotations) > 0 || prog.IsEntry(f) || f.Method && !prog.Handlers.IsDeadCode(f)
		for n := range f.Calls() {
			for _, name := range calleeNames(prog, f, n) {
				names[name] = true
			}
			for _, arg := range n.Args {
				if arg.IsFunc() {
					names[arg.Name] = true
				}
			}
			if n.Entry != nil {
				used[n.Entry.Symbol] = true
			}
			if n.Recv && len(n.Args) > 0 { // a declaration on a field of interface type
				names[ir.WithoutTypeArgs(n.Args[0].FieldKey())] = true
			}
		}
	}
	for name, isUsed := range names {
		if isUsed {
			used[ir.SettingsSymbol(name)] = true
		}
	}
	return used
}

// table checks an entry under tables whose table exists.
func (c *entryChecker) table(entry catalog.Table) string {
	if entry.Name == catalog.AnyTable {
		return ""
	}
	isTable := func(name string) bool { return c.Program.IR.Catalog.SameTable(name, entry.Name) }
	mentions := func(v *ir.Value) bool { // a statement that is passed to a helper
		return v != nil && v.Kind == ir.ValueSQL && strings.Contains(strings.ToLower(strings.ReplaceAll(v.Name, "_", "")), catalog.BareName(entry.Name))
	}
	var isUsed bool
	var columns []string
	for _, n := range c.Program.IR.Calls() {
		isUsed = isUsed || slices.ContainsFunc(n.Args, mentions)
		for _, e := range classify.PossibleEffects(n) {
			if slices.ContainsFunc(e.TableNames(), isTable) {
				set, _ := e.Columns()
				isUsed, columns = true, append(columns, set...)
			}
		}
	}
	schema := c.Program.Store.Schema().Table(entry.Name)
	switch {
	case schema == nil: // an entity type, which is used
		return ""
	case !isUsed:
		return fmt.Sprintf("the setting for the table %q has no effect: no query that was read uses it", entry.Name)
	case !schema.Created || schema.Open: // it may have more columns
		return ""
	}
	for _, column := range entry.Columns {
		if !slices.ContainsFunc(slices.Concat(schema.Columns, columns), func(name string) bool { return catalog.SameName(name, column.Name) }) {
			return fmt.Sprintf("the setting for the column %q has no effect: no query or migration gives it to the table %q", column.Name, entry.Name)
		}
	}
	return ""
}

// message checks an entry under messages, which has the qualified name of a type.
func (c *entryChecker) message(qualified string) string {
	name := qualified[strings.LastIndexByte(qualified, '.')+1:]
	hasType := func(v *ir.Value) bool {
		return v.Contains(func(part *ir.Value) bool { return part.Type == name || ir.WithoutTypeArgs(part.Owner) == qualified })
	}
	for f := range c.Program.IR.All() {
		if !c.Program.Handlers.Reaches(f.Symbol) {
			continue
		}
		isParam := slices.ContainsFunc(f.Params, func(p ir.Param) bool { return p.Type == name })
		isPart := strings.HasSuffix(f.JobKind, "."+name)
		if isParam || isPart || f.PayloadNamed(name) != nil || f.Any(func(n *ir.Node) bool { return slices.ContainsFunc(n.Args, hasType) }) {
			return ""
		}
	}
	return fmt.Sprintf("the setting for %s has no effect: no handler uses that type", qualified)
}
