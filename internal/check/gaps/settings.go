package gaps

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file guesses the settings of a function from its name and arguments.

const (
	handlerComment = "//deliverylint:handler ack=return on-error=redeliver"
	modeAdvice     = "check the mode against the client's documentation; it is `ack: auto, on-error: drop` if nothing is redelivered"
	guessAdvice    = "these are guesses; use `kind: ignore` if nothing changes"
	writeAdvice    = "these are guesses: `op` is insert, upsert, update, save or delete, `entity` is the argument with the row, and `kind: read` changes nothing"
	reviewAdvice   = "decide these sites with `deliverylint review`"
	ignored        = "{kind: ignore}"
)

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

// spell returns s as the settings name it, or "" if s is zero.
func spell(s catalog.Symbol) string {
	switch {
	case s.Name == "":
		return ""
	case s.Type == "":
		return s.Package + "." + s.Name
	}
	return "(" + s.Package + "." + s.Type + ")." + s.Name
}

func shortName(s catalog.Symbol) string {
	return cmp.Or(s.Type, catalog.Stem(s.Package)) + "." + s.Name
}

// An operand says what an argument or parameter may be to a function.
type operand byte

const (
	other    operand = iota
	record           // a row or document
	callback         // a handler
)

// arguments describes the arguments of n, which may be nil, without the receiver.
func arguments(n *ir.Node) []operand {
	if n == nil {
		return nil
	}
	var list []operand
	for i, v := range n.Args {
		switch {
		case i == 0 && n.Recv:
		case v != nil && v.IsFunc():
			list = append(list, callback)
		case v != nil && v.Kind == ir.ValueStruct:
			list = append(list, record)
		default:
			list = append(list, other)
		}
	}
	return list
}

// parameters describes the parameters of f, without the receiver.
func parameters(f *ir.Func) []operand {
	var list []operand
	for i, p := range f.Params {
		switch {
		case i == 0 && f.Method:
		case p.Record:
			list = append(list, record)
		default:
			list = append(list, other)
		}
	}
	return list
}

func readSetting(s catalog.Symbol) Setting {
	return Setting{Symbol: spell(s), Likely: "{kind: read}", Harmless: "{kind: read}"}
}

func writeSetting(s catalog.Symbol, operands []operand) Setting {
	op := classify.OpByName(s.Name)
	switch {
	case op == "" && heuristic.ReadVerb.Matches(s.Name):
		return readSetting(s)
	case op == "":
		op = catalog.Save
	case op == catalog.Increment: // not a value of the settings
		op = catalog.Update
	}
	keys := []string{"kind: write", fmt.Sprint("op: ", op)}
	if i := slices.Index(operands, record); i >= 0 {
		keys = append(keys, fmt.Sprint("entity: ", i))
	}
	return Setting{Symbol: spell(s), Likely: "{" + strings.Join(keys, ", ") + "}", Harmless: ignored}
}

// changeSetting describes a function that may change something outside the process.
func changeSetting(s catalog.Symbol, operands []operand) Setting {
	switch {
	case classify.OpByName(s.Name) != "":
		return writeSetting(s, operands)
	case heuristic.LibraryPublish.Matches(spell(s)):
		return Setting{Symbol: spell(s), Likely: "{kind: publish}", Harmless: ignored}
	}
	return Setting{Symbol: spell(s), Likely: "{kind: side-effect, action: create}", Harmless: ignored}
}

// receiveSetting describes a function that subscribes or receives. Its call n may be nil.
func receiveSetting(s catalog.Symbol, n *ir.Node) Setting {
	entry, ack := "{kind: receive, ", "ack: explicit"
	operands := arguments(n)
	i := slices.Index(operands, callback)
	if i < 0 && n != nil && n.Subscription() != nil {
		i = len(operands) - 1 // the handler is in a variable or an interface
	}
	if i >= 0 {
		entry, ack = fmt.Sprintf("{kind: handler, func: %d, ", i), "ack: return"
	}
	return Setting{Symbol: spell(s), Likely: entry + ack + ", on-error: redeliver}", Harmless: entry + "ack: auto, on-error: drop}"}
}
