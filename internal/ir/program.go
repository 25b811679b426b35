package ir

import (
	"cmp"
	"go/token"
	"iter"
	"maps"
	"slices"
	"sort"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A Program is the set of functions lowered in one run, which excludes tests. Lowering
// and linking build it; it is read-only once function summaries have been computed.
type Program struct {
	// Funcs maps each symbol to its function.
	Funcs map[string]*Func
	// Order lists the keys of Funcs by package and position, without those of Crashed. See [Program.Sort].
	Order []string
	// Catalog holds the library models and settings used for lowering.
	Catalog *catalog.Catalog
	// Whole reports whether every package of the module was read. It is false
	// under drivers such as nogo, which analyze one package at a time.
	Whole bool
	// Targets is the set of packages for which findings are reported.
	Targets map[string]bool
	// Own is the set of packages in the module under analysis.
	Own map[string]bool
	// Shared holds those of Own that are in a shared module of its repository. Other services
	// use them too, so only what this one can run concerns it.
	Shared map[string]bool
	// Scope says which files of the repository are those of the module.
	Scope repo.Scope
	// ImportsPostgres and ImportsOtherSQL report for which servers those packages import a driver.
	ImportsPostgres, ImportsOtherSQL bool
	// FoundRows is the set of packages with a string that turns on [catalog.FoundRowsOption].
	FoundRows map[string]bool
	// Broken is the set of functions whose bodies were left out because of type errors.
	Broken map[string]bool
	// Generated is the set of generated files.
	Generated map[string]bool
	// Feeders maps a user-defined type that wraps a delivery to the functions
	// that put deliveries into it.
	Feeders map[string][]string
	// Kept maps a field or variable to the library values stored in it.
	Kept map[string][]StoredRef
	// Clients lists the producers that the lowered functions create.
	Clients []*Client
	// DDL holds the string literals that create or alter tables.
	DDL []string
	// UnsetIDs lists the message IDs that no producer sets. It is empty unless Whole is set.
	UnsetIDs []UnsetID
	// OutboxFuncs holds the functions that the settings declare as outbox writers.
	OutboxFuncs map[catalog.Symbol]*catalog.Entry
	// Outboxes holds the packages that the scaffold command or a fix has generated as an outbox.
	// It is empty unless Whole is set.
	Outboxes map[string]OutboxKind
	// Failures lists the packages and functions that could not be analyzed.
	Failures []Failure
	// Crashed holds the functions among them, which have empty bodies. It maps each to the functions
	// and interface methods that its source mentions.
	Crashed map[string][]string
	// Limits records the analysis limits reached by any stage. Unlike the other
	// fields, it grows while rules run.
	Limits *limit.Log
	// Files reads migrations and other files that are not Go packages. A cached
	// result would not notice a change to a file that was read in any other way.
	Files *textfile.Reader
}

// An UnsetID is the ID field of a message type that the module produces, but never with an ID.
type UnsetID struct {
	// Package and Type name the type that consumers receive.
	Package, Type, Field string
	// Producer is the first place that builds such a message.
	Producer Position
	// Calls holds the calls that have the field as an argument.
	Calls []Position
}

// NewProgram returns an empty program.
func NewProgram() *Program {
	return &Program{
		Funcs:     map[string]*Func{},
		Targets:   map[string]bool{},
		Own:       map[string]bool{},
		Shared:    map[string]bool{},
		FoundRows: map[string]bool{},
		Broken:    map[string]bool{},
		Crashed:   map[string][]string{},
		Generated: map[string]bool{},
		Feeders:   map[string][]string{},
		Kept:      map[string][]StoredRef{},
		Limits:    new(limit.Log),
		Files:     new(textfile.Reader),
	}
}

// Add adds f to p, unless p has a function of the same symbol with at least as
// many blocks.
func (p *Program) Add(f *Func) {
	if old := p.Funcs[f.Symbol]; old != nil && len(old.Blocks) >= len(f.Blocks) {
		return
	}
	p.Funcs[f.Symbol] = f
}

// Sort computes p.Order. Later stages iterate in this order, so their results
// do not depend on the order in which functions were lowered.
func (p *Program) Sort() {
	p.Order = slices.SortedFunc(maps.Keys(p.Funcs), func(x, y string) int {
		a, b := p.Funcs[x], p.Funcs[y]
		return cmp.Or(
			strings.Compare(a.Package, b.Package),
			relpath.Compare(a.Pos.File, b.Pos.File),
			cmp.Compare(a.Pos.Line, b.Pos.Line),
			strings.Compare(a.Symbol, b.Symbol),
		)
	})
	p.Order = slices.DeleteFunc(p.Order, p.HasCrashed)
}

// HasCrashed reports whether a function is left out because its analysis has panicked.
func (p *Program) HasCrashed(symbol string) bool {
	_, ok := p.Crashed[symbol]
	return ok
}

// All yields the functions in the order of p.Order. A panic in the loop is blamed on the current one.
func (p *Program) All() iter.Seq[*Func] {
	return func(yield func(*Func) bool) {
		var symbol string
		defer crash.Blame(&symbol)
		for _, symbol = range p.Order {
			if !yield(p.Funcs[symbol]) {
				return
			}
		}
	}
}

// Nodes yields each node of [Program.All] with its function.
func (p *Program) Nodes() iter.Seq2[*Func, *Node] {
	return func(yield func(*Func, *Node) bool) {
		for f := range p.All() {
			for _, n := range f.Nodes {
				if n != nil && !yield(f, n) {
					return
				}
			}
		}
	}
}

// Calls yields the calls among [Program.Nodes], including go and defer statements.
func (p *Program) Calls() iter.Seq2[*Func, *Node] {
	return func(yield func(*Func, *Node) bool) {
		for f, n := range p.Nodes() {
			if n.IsCall() && !yield(f, n) {
				return
			}
		}
	}
}

// Select returns the nodes that satisfy match, in the order of [Program.Nodes].
func (p *Program) Select(match func(*Node) bool) (found []Call) {
	for f, n := range p.Nodes() {
		if match(n) {
			found = append(found, Call{f, n})
		}
	}
	return found
}

// Lookup returns those of the named functions that p has.
func (p *Program) Lookup(symbols ...string) (funcs []*Func) {
	for _, symbol := range symbols {
		if f := p.Funcs[symbol]; f != nil {
			funcs = append(funcs, f)
		}
	}
	return funcs
}

// InPackage returns the part of p.Order that belongs to a package.
func (p *Program) InPackage(path string) []string {
	start := sort.Search(len(p.Order), func(i int) bool { return p.Funcs[p.Order[i]].Package >= path })
	end := sort.Search(len(p.Order), func(i int) bool { return p.Funcs[p.Order[i]].Package > path })
	return p.Order[start:end]
}

// A Failure records why a package or one of its functions could not be analyzed.
type Failure struct {
	Package, Message string
	// Pos is that of the function or package clause, if it is known.
	Pos token.Position
}

// Outermost returns the declared function that encloses f, or f itself.
func (p *Program) Outermost(f *Func) *Func {
	for up := p.Funcs[f.Parent]; up != nil; up = p.Funcs[f.Parent] {
		f = up
	}
	return f
}
