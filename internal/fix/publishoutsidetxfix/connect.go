package publishoutsidetxfix

import (
	"errors"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

// This file delays the start of a relay until its publisher and its pool are connected. Rows may be waiting
// when the program starts, and the relay would send them through a connection that is still nil.

// afterConnect returns m, or a later meeting in its block if a statement there connects the publisher or the pool.
// It fails if they may be connected at a time that the fix cannot see.
func (rt *route) afterConnect(m meeting) (meeting, error) {
	rest, ready := m.rest(), 0
	for _, conn := range facts.ConnectionsOf(rt.Site, rt.holders(m)) {
		n, ok := rt.stmtsToConnect(m, conn)
		if !ok {
			return m, errors.New("a relay must start after " + conn.Name() + " is set, and the fix found no statement after which that is certain")
		}
		ready = max(ready, n)
	}
	if ready == 0 {
		return m, nil
	}
	for ready < len(rest) && rt.followsSetup(m.File, rest[ready]) {
		ready++
	}
	if ready == len(rest) || !m.canMoveTo(rest[ready]) {
		return m, errors.New("a relay must start after the publisher is connected, where the fix cannot give it the pool and the publisher")
	}
	m.Site, m.stmt = m.Enclosing(rest[ready]), rest[ready]
	return m, nil
}

// holders returns the variables and fields by which a relay that starts at m names its publisher and its pool.
func (rt *route) holders(m meeting) (vars []*types.Var) {
	p, publisher := m.Package, m.publisher
	if rt.isGlobal {
		p, publisher = rt.Package, rt.publisher
	}
	if publisher != nil && !m.buildsPublisher() {
		for _, v := range p.VarsIn(publisher) {
			vars = append(vars, v)
		}
	}
	if m.poolVar != nil && (m.poolVar.IsField() || m.poolVar.Kind() == types.PackageVar) { // a callee may open it
		vars = append(vars, m.poolVar)
	}
	return vars
}

// stmtsToConnect returns how many statements from m on must run before conn is open.
// It reports false if that is not evident.
func (rt *route) stmtsToConnect(m meeting, conn *facts.Connection) (n int, ok bool) {
	if m.buildsPublisher() && conn.IsOpenedBy(m.File, m.publisher) { // the relay starts once that is built
		return 0, true
	}
	before, after := m.surroundings()
	if conn.IsOpenBeforeMain() || slices.ContainsFunc(before, func(stmt ast.Stmt) bool { return conn.IsOpenedBy(m.File, stmt) }) {
		return 0, true // what follows can only connect again
	}
	mayOpen := func(stmt ast.Stmt) bool { return conn.MayBeOpenedBy(m.File, stmt) }
	rest := m.rest()
	first := slices.IndexFunc(rest, mayOpen)
	switch {
	case first < 0 && rt.isGlobal: // main must open it, and does so by code that is not followed, such as the RunE of a command
		return 0, false
	case first < 0: // a goroutine that was started earlier may still be connecting, and the relay cannot leave its block
		return 0, !slices.ContainsFunc(slices.Concat(before, after), mayOpen)
	case !conn.IsOpenedBy(m.File, rest[first]): // go bus.Connect()
		return 0, false
	}
	// The relay must not wait for a statement that may serve, or it would start only at the shutdown.
	mayServe := func(stmt ast.Stmt) bool { return !facts.IsOnlySetup(m.File, stmt, conn.Type(), rt.outbox.poolType()) }
	return first + 1, !slices.ContainsFunc(rest[:first+1], mayServe)
}

// surroundings returns the statements of m's function that precede m, and those that follow its block.
func (m meeting) surroundings() (before, after []ast.Stmt) {
	rest := edit.SpanOf(m.rest())
	for _, outer := range m.Enclosing(m.stmt).Around[1:] {
		for _, stmt := range edit.Statements(outer) {
			if stmt.End() <= rest.Pos() {
				before = append(before, stmt)
			} else if stmt.Pos() >= rest.End() {
				after = append(after, stmt)
			}
		}
	}
	return before, after
}

// canMoveTo reports whether the pool and the publisher of m have the same names at a later statement.
func (m meeting) canMoveTo(stmt ast.Stmt) bool {
	pool, _, _ := strings.Cut(m.pool, ".")
	return m.Object(pool, stmt.Pos()) == m.Object(pool, m.stmt.Pos()) && (m.publisher == nil || m.Sees(m.publisher, stmt.Pos()))
}
