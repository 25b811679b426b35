package gaps

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file guesses the settings of a function from its name and arguments.

const (
	guessAdvice  = "check the guess: use `kind: notify` for a message that may be lost, and `kind: ignore` if nothing changes outside the process"
	writeAdvice  = "uncomment the line that applies, and give a write the SQL that it amounts to: `$0` is its first argument, and `$1.ID` a field of the second"
	chooseAdvice = "uncomment the line that applies"
	ignored      = "{kind: ignore}"
	reads        = "{kind: read}"
)

var reviewCommand = &hint.Command{Sub: hint.Review}

// modes are the ways in which a client may deliver, from the most harmless. The code of an
// unknown client shows none of them, and a wrong one causes false findings or hides true ones.
var modes = []Choice{
	{"ack: auto, on-error: drop", "no message comes twice, as with MQTT at QoS 0"},
	{"ack: return, on-error: skip", "only a crash repeats a message"},
	{"ack: return, on-error: redeliver", "an error repeats it too"},
}

// annotateAdvice says how to declare the functions as handlers.
func annotateAdvice(functions string) string {
	var list []string
	for _, m := range modes {
		list = append(list, "`"+strings.NewReplacer(": ", "=", ",", "").Replace(m.Entry)+"` if "+m.Condition)
	}
	return "put `//deliverylint:handler` above " + functions + ", and end it with " + strings.Join(list, "; ")
}

// readAdvice says how to close a gap whose sites, which belong to the rules, have no question.
func readAdvice(rules []string) string {
	return "read the places, which `-unknown` lists, and put `//deliverylint:ignore " + strings.Join(rules, ",") + " REASON` above each that is fine"
}

// symbolOf parses the symbol of a function. The result is zero for a closure.
func symbolOf(symbol string) catalog.Symbol {
	parsed, _ := catalog.ParseSymbol(ir.WithoutTypeArgs(symbol))
	return parsed
}

// calleeOf returns the function or interface method that n calls. It is zero for a function value.
func calleeOf(n *ir.Node) catalog.Symbol {
	if n.Iface != "" {
		return symbolOf("(" + n.Iface + ")." + n.Method)
	}
	return symbolOf(n.Static)
}

func shortName(s catalog.Symbol) string {
	return cmp.Or(s.Type, catalog.Stem(s.Package)) + "." + s.Name
}

// arguments returns those of n, which may be nil, without the receiver.
func arguments(n *ir.Node) []*ir.Value {
	if n == nil || len(n.Args) == 0 {
		return nil
	}
	return n.Args[ir.Btoi(n.Recv):]
}

// recordArgument returns the index among [arguments] of the only row or document, or -1.
func recordArgument(n *ir.Node) int {
	return onlyIndex(arguments(n), func(v *ir.Value) bool { return v != nil && v.Kind == ir.ValueStruct })
}

// recordParameter is like recordArgument for the parameters of f.
func recordParameter(f *ir.Func) int {
	return onlyIndex(f.Params[min(ir.Btoi(f.Method), len(f.Params)):], func(p ir.Param) bool { return p.Record })
}

func onlyIndex[E any](list []E, match func(E) bool) int {
	i := slices.IndexFunc(list, match)
	if slices.ContainsFunc(list[i+1:], match) {
		return -1
	}
	return i
}

func writeSetting(s catalog.Symbol, record int) Setting {
	op := classify.OpByName(s.Name)
	choices := []Choice{{statementFor(op), "it stores data"}}
	switch {
	case op == "" && heuristic.ReadVerb.Matches(s.Name):
		return Setting{Symbol: s.Qualified(), Likely: reads, Harmless: reads, Advice: "check the guess: `kind: read` says that it changes nothing"}
	case op == "":
		op = catalog.Save
	case op == catalog.Increment: // not a value of the settings
		op = catalog.Update
	}
	keys := []string{"kind: write", fmt.Sprint("op: ", op)}
	if record >= 0 {
		keys = append(keys, fmt.Sprint("entity: ", record))
	}
	return Setting{Symbol: s.Qualified(), Likely: "{" + strings.Join(keys, ", ") + "}", Harmless: ignored, Choices: choices, Advice: writeAdvice}
}

// statementFor returns an entry for a write, with blanks for what only its code shows.
func statementFor(op catalog.Op) string {
	text := "UPDATE <table> SET <column> = $1 WHERE <key> = $0"
	switch op {
	case catalog.Insert:
		text = "INSERT INTO <table> (<key>, <column>) VALUES ($0, $1)"
	case catalog.Upsert:
		text = "INSERT INTO <table> (<key>, <column>) VALUES ($0, $1) ON CONFLICT (<key>) DO UPDATE SET <column> = $1"
	case catalog.Increment:
		text = "UPDATE <table> SET <column> = <column> + $1 WHERE <key> = $0"
	case catalog.Delete:
		text = "DELETE FROM <table> WHERE <key> = $0"
	}
	return fmt.Sprintf("{sql: %q}", text)
}

func publishSetting(s catalog.Symbol) Setting {
	return Setting{Symbol: s.Qualified(), Likely: "{kind: publish}", Harmless: ignored, Advice: guessAdvice}
}

// namesAccess reports whether the name of s says that it reads, or how it writes.
func namesAccess(s catalog.Symbol) bool {
	return classify.OpByName(s.Name) != "" || heuristic.ReadVerb.Matches(s.Name)
}

// changeSetting describes a function that may change something outside the process.
func changeSetting(s catalog.Symbol, record int) Setting {
	setting := writeSetting(s, record)
	switch {
	case namesAccess(s):
		return setting
	case heuristic.LibraryPublish.Matches(s.Qualified()):
		return publishSetting(s)
	}
	setting.Choices = []Choice{
		{ignored, "it changes nothing outside the process"},
		setting.Choices[0],
		{"{kind: side-effect, action: create}", "it makes another service act"},
	}
	return setting
}

// receiveSetting describes a function that subscribes or receives. Its call n may be nil.
func receiveSetting(s catalog.Symbol, n *ir.Node) Setting {
	operands := arguments(n)
	i := slices.IndexFunc(operands, (*ir.Value).IsFunc)
	switch {
	case n == nil:
	case n.Entry != nil && n.Entry.Kind == catalog.Handler:
		i = n.Entry.Func
	case i < 0 && n.Subscription() != nil:
		i = len(operands) - 1 // the handler is in a variable or an interface
	}
	var list []Choice
	for _, m := range modes {
		entry := fmt.Sprintf("{kind: handler, func: %d, %s}", i, m.Entry)
		if i < 0 { // there is no handler that could return
			entry = "{kind: receive, " + strings.Replace(m.Entry, ir.AckReturn, ir.AckExplicit, 1) + "}"
		}
		list = append(list, Choice{entry, m.Condition})
	}
	return Setting{Symbol: s.Qualified(), Likely: list[len(list)-1].Entry, Harmless: list[0].Entry, Choices: list, Advice: chooseAdvice}
}
