// Package gaps says what the analysis could not read, once for each cause.
//
// Most gaps collect the unknown sites that have one cause, such as a library or a function
// that assembles SQL. Code without a handler has no sites, so the others are found in the program.
// A gap has the settings that would close it: a guess where a name suggests one, and otherwise
// the alternatives for the user to choose from. They never influence a verdict.
package gaps

import (
	"cmp"
	"fmt"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// A Kind is the general cause of a gap. Its value is stable across releases.
type Kind string

// The kinds, in the order in which gaps are listed.
const (
	NoHandlers   Kind = "no-handlers"   // no handler with a write was found
	DeadHandlers Kind = "dead-handlers" // handlers were skipped because no program runs them
	Memory       Kind = "memory"        // handlers keep their state in memory, in a form that no rule checks
	NoPublishes  Kind = "no-publishes"  // a producer is created, but no publish was found
	Client       Kind = "client"        // messages are received, but their handler was not found
	AckMode      Kind = "ack-mode"      // it is not known whether a handler's messages are redelivered
	Library      Kind = "library"       // calls of a library were not understood
	Callee       Kind = "callee"        // an interface or function value has no known implementation
	Guess        Kind = "guess"         // findings are withheld because only its name suggests what a function does
	Statement    Kind = "statement"     // the statement of a call could not be determined
	Schema       Kind = "schema"        // the unique keys of tables are not known
	Value        Kind = "value"         // keys or values could not be traced to the message
	Limit        Kind = "limit"         // the analysis stopped at a limit
)

var order = []Kind{NoHandlers, DeadHandlers, Memory, NoPublishes, Client, AckMode, Library, Callee, Guess, Statement, Schema, Value, Limit}

// A Gap is one cause of missing verdicts.
type Gap struct {
	Kind Kind
	// Subject is the package, function or broker at fault, or "" for the whole module.
	Subject string
	// Message says what was not read, and Advice how to close the gap.
	Message, Advice string
	// Command is the review that Advice refers to, or nil.
	Command *hint.Command
	// Major reports whether the gap hides a whole publisher, handler or store.
	Major bool
	// Pos is the first place that was not read.
	Pos token.Position
	// Sites holds the positions of the unknown sites, without duplicates.
	Sites []token.Position
	// Rules names the rules that the sites belong to.
	Rules []string
	// Settings are sorted by the number of calls that they describe.
	Settings []Setting
}

// A Setting is a suggested entry of the functions section.
type Setting struct {
	Symbol string
	// Pos is a call or the declaration of the function.
	Pos token.Position
	// Likely is the entry that holds if the function can lose or repeat something, and Harmless
	// the one that holds otherwise.
	Likely, Harmless string
	// Choices are the alternatives, if nothing in the code suggests Likely or it is incomplete.
	Choices []Choice
	// Advice says how to check or choose the entry.
	Advice string
}

// A Choice is an entry, and the condition under which it is right.
type Choice struct{ Entry, Condition string }

// YAML returns the settings of g as a settings file, or "" if there are none. Choices are
// commented out, so that the file assumes nothing about them.
func (g *Gap) YAML() string {
	switch {
	case g.Kind == Guess:
		return fmt.Sprintf("guesses:\n  %q: confirmed\n", g.Subject)
	case len(g.Settings) == 0:
		return ""
	}
	text := "functions:\n"
	for _, s := range g.Settings {
		if len(s.Choices) == 0 {
			text += fmt.Sprintf("  %q: %s\n", s.Symbol, s.Likely)
		}
		for _, c := range s.Choices {
			text += fmt.Sprintf("  # %q: %s # if %s\n", s.Symbol, c.Entry, c.Condition)
		}
	}
	return text
}

const (
	// ReviewMark tells the questions whose answers close a gap from the others.
	ReviewMark = "lets more code be checked"
	// maxReviewFiles bounds the arguments of a command that is still easy to read.
	maxReviewFiles = 8
)

// NarrowReview limits the review that g advises, if any, to the files of its sites. The function
// show returns the printed name of a file.
func (g *Gap) NarrowReview(show func(file string) string) {
	var files []string
	for _, pos := range g.Sites {
		files = append(files, show(pos.Filename))
	}
	if files = slices.Compact(slices.Sorted(slices.Values(files))); g.Command == nil || len(files) > maxReviewFiles {
		return
	}
	g.Command = new(g.Command.On(files...))
}

// Find returns the gaps of a program in which the rules have found the given sites. The gaps
// that have no site are looked for only if whole is set, which says that every rule has
// reported on the whole module.
func Find(p *engine.Result, sites []verdict.Result, whole bool) []Gap {
	f := newFinder(p.Program, sites)
	f.relays = p.Recovery.OutboxRelays
	for i := range sites {
		if s := &sites[i]; s.Triage != verdict.Assumed && !s.Suppressed {
			for _, why := range s.Reasons {
				f.addSite(s, why)
			}
		}
	}
	if whole {
		f.addWrappedClients()
		f.addUnlistedSubscriptions()
		f.addUnlistedClients()
		f.addMissingHandlers()
		f.addDeadHandlers()
		f.addMemoryHandlers()
		f.addIdleProducers()
	}
	var list []Gap
	for _, c := range f.causes {
		c.Major = f.isMajor(c)
		list = append(list, c.gap())
	}
	Sort(list) // no two have the same kind and subject
	return list
}

// Sort puts gaps in the order of their kinds, and the largest of a kind first.
func Sort(list []Gap) {
	slices.SortStableFunc(list, func(a, b Gap) int {
		return cmp.Or(slices.Index(order, a.Kind)-slices.Index(order, b.Kind), len(b.Sites)-len(a.Sites), cmp.Compare(a.Subject, b.Subject))
	})
}

// A message words a gap from the names that it cites and from a phrase such as "2 places".
type message func(names, sites string) string

// A cause is a gap whose sites are being collected. The advice of its settings replaces its own.
type cause struct {
	Gap
	message message
	// isAsked reports whether review has a question about one of the sites.
	isAsked bool
	// isGuess reports whether only its name suggests that a call receives messages.
	isGuess bool
	// hidesPublish reports whether one of the sites may be a publish that no rule has examined.
	hidesPublish bool
	// names are the functions or tables that the message cites.
	names   []string
	uses    map[string]int // by name and by symbol
	hasSite map[token.Position]bool
}

// cite counts one more use of a name.
func (c *cause) cite(name string) {
	if name != "" && !slices.Contains(c.names, name) {
		c.names = append(c.names, name)
	}
	c.uses[name]++
}

// suggest adds s unless it has no symbol or the gap has it already.
func (c *cause) suggest(s Setting, pos token.Position) {
	s.Pos = pos
	if s.Symbol != "" && !slices.ContainsFunc(c.Settings, func(t Setting) bool { return t.Symbol == s.Symbol }) {
		c.Settings = append(c.Settings, s)
	}
	c.uses[s.Symbol]++
}

// gap completes the gap.
func (c *cause) gap() Gap {
	slices.SortStableFunc(c.Settings, func(a, b Setting) int { return c.uses[b.Symbol] - c.uses[a.Symbol] })
	slices.SortStableFunc(c.names, func(a, b string) int { return c.uses[b] - c.uses[a] })
	names := strings.Join(c.names, ", ")
	if len(c.names) > 3 {
		names = fmt.Sprintf("%s and %d more", strings.Join(c.names[:2], ", "), len(c.names)-2)
	}
	sites := fmt.Sprintf("%d places", len(c.Sites))
	if len(c.Sites) == 1 {
		sites = "1 place"
	}
	c.Message = c.message(names, sites)
	var advice []string
	for _, s := range c.Settings {
		advice = append(advice, s.Advice)
	}
	c.Advice = cmp.Or(strings.Join(slices.Compact(slices.Sorted(slices.Values(advice))), "; "), c.Advice)
	switch {
	case c.Command == nil:
	case c.isAsked:
		c.Advice += `; answer the questions with the label "` + ReviewMark + `"`
	default:
		c.Advice, c.Command = c.Advice+"; "+readAdvice(c.Rules), nil
	}
	return c.Gap
}

// isMajor computes Gap.Major.
func (f *finder) isMajor(c *cause) bool {
	switch c.Kind {
	case NoHandlers, DeadHandlers, NoPublishes:
		return true
	case Memory: // beside a database, it is likely to be a cache
		return !f.prog.IR.StoresData()
	case Client: // beside a known broker, another Subscribe is likely to be a stream or a bus in memory
		return !c.isGuess || !f.knowsBroker()
	case AckMode:
		return c.Command == nil // otherwise it is a question about single sites
	case Library:
		return !heuristic.ServiceClient.Matches(c.Subject) && (c.hidesPublish || heuristic.StoreLibrary.Matches(c.Subject) || f.hidesMostWrites(c))
	case Callee, Statement:
		return f.hidesMostWrites(c)
	}
	return false
}

// hidesMostWrites reports whether c has at least half of the writes that handlers make.
func (f *finder) hidesMostWrites(c *cause) bool {
	all, hidden := 0, 0
	for _, s := range f.sites {
		if s.Rule == rulename.MissingInbox {
			all, hidden = all+1, hidden+ir.Btoi(s.Verdict == verdict.Unknown && c.hasSite[s.Site])
		}
	}
	return hidden > 0 && 2*hidden >= all
}
