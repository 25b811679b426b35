package protection

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// A Guard is a test in Go of a stored state, version or record.
type Guard struct {
	// Column is normalized. It is empty for a test of whether the row exists.
	Table, Column string
	// Requires is the relation to Literal, or to a variable, under which the step runs. It is 0 if
	// unknown. For the answer of a call, Literal is the callee, and equal stands for true.
	Requires direction
	Literal  string
	At       Call
}

// subject returns the tested data as a noun phrase.
func (g Guard) subject() string {
	if g.Column == "" {
		return "the row in " + g.Table
	}
	return "the stored " + g.Column
}

// A guardSet holds the tests that decide whether one call runs.
type guardSet struct {
	guards   []Guard
	branches int
	seen     map[*ir.Func]bool
}

// setGuards sets the guards of each write. Neighboring steps share those of their common callers.
func (b *builder) setGuards() {
	var previous []ir.Call
	var levels []*guardSet
	for _, o := range b.steps {
		if o.Role != change && o.Role != work {
			continue
		}
		shared, _ := fork(previous, o.path)
		previous, levels = o.path, levels[:shared]
		for i := shared; i < len(o.path); i++ {
			levels = append(levels, b.guardsAt(o.path[:i+1:i+1]))
		}
		for _, set := range levels {
			o.Branches += set.branches
			for _, g := range set.guards {
				if b.protects(g, o) && !slices.Contains(o.Guards, g) {
					o.Guards = append(o.Guards, g)
				}
			}
		}
	}
}

// protects reports whether g may keep a duplicate or late message from o.
func (b *builder) protects(g Guard, o *occurrence) bool {
	switch {
	case g.Column == "" && b.isInbox(g.Table):
		return true
	case g.Column == "": // a lookup before an insert
		return o.Handled && o.Verb == verbInsert && g.Table != "" && sameTable(g.Table, o.Target)
	}
	return sameTable(g.Table, o.Target) || o.sets(g.Column) && (g.Table == "" || o.Table == "")
}

// guardsAt returns the tests by which the last function of path decides to make its call.
func (x *extractor) guardsAt(path []ir.Call) *guardSet {
	set := &guardSet{seen: map[*ir.Func]bool{}}
	f := last(path).Func
	for _, d := range x.decisionsOf(last(path)) {
		if d.If == nil {
			continue
		}
		x.addTest(set, path, d.If, x.required(path, d))
		tested := cfg.Sources(f, d.If.Key)
		for _, t := range d.If.Calls {
			tested = append(tested, f.Node(t.Node))
		}
		for _, n := range tested {
			x.addHelper(set, path[:len(path)-1], ir.Call{Func: f, Node: n}, 0)
		}
	}
	return set
}

// addHelper adds the tests below the call c, whose result decides.
func (x *extractor) addHelper(set *guardSet, callers []ir.Call, c ir.Call, depth int) {
	if c.Node == nil || c.Node.Kind != ir.NodeCall || depth == limit.GuardHelpers.Max() {
		return
	}
	path := append(slices.Clip(callers), c)
	for _, symbol := range x.calleesAt(path) {
		f := x.IR.Funcs[symbol]
		if set.seen[f] || !x.IR.Own[f.Package] {
			continue
		}
		set.seen[f] = true
		inside := append(slices.Clip(path), ir.Call{Func: f})
		for i := range f.Blocks {
			if p := f.Blocks[i].If; p != nil && mayRefuse(f, i) {
				x.addTest(set, inside, p, 0)
			}
		}
		for n := range f.Calls() {
			if n.BoolResult || n.ErrResult && !n.ErrIgnored {
				x.addHelper(set, path, ir.Call{Func: f, Node: n}, depth+1)
			}
		}
	}
}

// mayRefuse reports whether the branch of a block may decide what the helper f answers.
func mayRefuse(f *ir.Func, block int) bool {
	return f.ErrResult < 0 || f.BoolResult >= 0 || slices.ContainsFunc(f.Blocks[block].Succs, func(to int) bool {
		return cfg.HasNode(f, to, func(n *ir.Node) bool { return n.Kind == ir.NodeReturn })
	})
}

// addTest adds the test p, which is in the last function of path.
func (x *extractor) addTest(set *guardSet, path []ir.Call, p *ir.Predicate, requires direction) {
	set.branches++
	if p.From == nil || p.Kind == ir.TestsSuccess && requires == 0 {
		return
	}
	reads := x.tests.ReadsAt(path, p.From)
	for _, r := range reads {
		g := Guard{Table: cmp.Or(r.Table, r.Entity), At: x.place(last(path).Func, p.Pos), Requires: requires, Literal: strings.Join(p.Consts, ",")}
		if testsAnswer(p) {
			for _, t := range p.Calls {
				g.Literal += last(path).Func.Node(t.Node).Text
			}
		}
		switch column := normalize(r.Field); {
		case r.Statement != nil && r.Statement.Writes: // the outcome of a write is among its sequels
			continue
		case p.TestsError(), p.Kind == ir.TestsPresence && hasSeveralFields(reads): // the whole row
		case isStateOrVersion(column):
			g.Column = column
		case column != "" && !x.isInbox(g.Table):
			continue
		}
		set.guards = append(set.guards, g)
	}
}

// testsAnswer reports whether p tests the bool or count that a call returns.
func testsAnswer(p *ir.Predicate) bool {
	return p.Order == nil && p.Op == "" && len(p.Calls) > 0 && p.Is(ir.TestsBool, ir.TestsPresence)
}

func hasSeveralFields(reads []valueflow.Read) bool {
	return slices.ContainsFunc(reads, func(r valueflow.Read) bool { return r.Field != reads[0].Field })
}

// required returns what the decision d requires of the stored value that it tests, or 0.
func (x *extractor) required(path []ir.Call, d cfg.Decision) direction {
	if d.RequiresError() { // the lookup must have failed
		return -equal
	}
	requires := directionOf(d.If.Op)
	if order := d.If.Order; order != nil {
		isStored := func(o *ir.Lineage) bool { return len(x.tests.ReadsAt(path, o)) > 0 }
		requires = greater * direction(ir.Btoi(isStored(order.Greater))-ir.Btoi(isStored(order.Less)))
	} else if testsAnswer(d.If) {
		if requires = equal; !d.If.Calls[0].OnTrue {
			requires = -equal
		}
	} else if requires.orders() && len(d.If.Consts) == 0 { // either operand may be the stored one
		return 0
	}
	if d.Side == 1 {
		return -requires
	}
	return requires
}
