package plan

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file puts operations, places and values into words.

// maxListed bounds the lines of a list in a step.
const maxListed = 10

func listing(lines []string) string {
	if lines = distinct(lines); len(lines) > maxListed+1 {
		lines = append(lines[:maxListed], fmt.Sprintf("and %d more", len(lines)-maxListed))
	}
	return strings.Join(lines, "\n")
}

// distinct returns list without repetitions and empty strings.
func distinct(list []string) (out []string) {
	for _, s := range list {
		if s != "" && !slices.Contains(out, s) {
			out = append(out, s)
		}
	}
	return out
}

// place returns a position with its folder, since layers often have files of one name.
func (p *planner) place(pos token.Position) string {
	dir, name := filepath.Split(pos.Filename)
	if filepath.Dir(pos.Filename) != filepath.Dir(p.f.Pos.Filename) {
		name = filepath.Base(dir) + "/" + name
	}
	return fmt.Sprintf("%s:%d", name, pos.Line)
}

// cite names a call and its place.
func (p *planner) cite(f facts.Frame) string { return f.Callee + " (" + p.place(f.Pos) + ")" }

// listCalls lists the calls that stand for ops, without saying what they do.
func (p *planner) listCalls(ops facts.Operations) string {
	return listing(slicex.Map(ops, func(op *facts.Operation) string { return p.cite(p.shownCall(op)) }))
}

func sentence(clause string) string {
	first := min(1, len(clause))
	return strings.ToUpper(clause[:first]) + clause[first:] + when(clause != "", ".")
}

// when returns text if a condition holds, and otherwise "".
func when(holds bool, text string) string {
	if holds {
		return text
	}
	return ""
}

// literals spells constants as in SQL.
func literals(values []string) string {
	return strings.Join(slicex.Map(distinct(values), func(v string) string {
		if _, err := strconv.Atoi(v); err == nil || v == "true" || v == "false" {
			return v
		}
		return "'" + strings.ReplaceAll(v, "'", "''") + "'"
	}), ", ")
}

// quote returns the source of a call, or else its name.
func quote(f facts.Frame) string {
	if s := f.Site(); s != nil && !edit.Contains(s.Call, func(*ast.FuncLit) bool { return true }) {
		return rewritten(s, func(*edit.Edits) {})
	}
	if strings.Contains(f.Callee, " ") { // a description, such as "a closure"
		return "<the call of " + f.Callee + ">"
	}
	return f.Callee + "(...)"
}

// rewritten returns the call of s with edits, as if its first line were not indented.
func rewritten(s *edit.Site, edits func(*edit.Edits)) string {
	return strings.ReplaceAll(s.Rewritten(s.Call, edits), "\n"+s.Indentation(s.Call.Pos()), "\n")
}

// unindent removes the indentation that the lines after the first share.
func unindent(text string) string {
	lines, shared := strings.Split(strings.TrimSpace(text), "\n"), len(text)
	for _, line := range lines[1:] {
		if rest := strings.TrimLeft(line, " \t"); rest != "" {
			shared = min(shared, len(line)-len(rest))
		}
	}
	for i, line := range lines[1:] {
		lines[i+1] = line[min(shared, len(line)):]
	}
	return strings.Join(lines, "\n")
}

// signature returns the name and the parameters of a function of the module.
func signature(fn *types.Func) string {
	return finding.ShortSymbol(fn.FullName()) + strings.TrimPrefix(types.TypeString(fn.Signature(),
		(*types.Package).Name), "func")
}

func statesNote(states []string) string {
	return when(len(states) > 0, "States seen in the code or the schema include "+literals(states)+".")
}

// either returns text if a condition holds, and otherwise the alternative.
func either(holds bool, text, alternative string) string {
	if holds {
		return text
	}
	return alternative
}
