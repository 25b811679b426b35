package publishoutsidetxfix

import (
	"errors"
	"fmt"
	"go/ast"
	"go/types"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
)

// This file writes the statements that start and stop a relay.

// startAt starts the relay at a meeting. It also stops it, so that a command sends what it has stored.
func (rt *route) startAt(change *edit.Change, m meeting) error {
	e, args := change.In(m.File), m.pool
	if m.global != nil {
		if err := m.checkNames(m.global, origin.Origin{}, m.global.Name()); err != nil {
			return err
		}
		args = e.Qualified(m.global)
	}
	var lines []string
	switch {
	case rt.paramName() == "":
	case rt.client == amqpChannel:
		dial, err := rt.dialer(e, m)
		if err != nil {
			return err
		}
		args += ", " + dial
	case rt.isGlobal:
		v := rt.VarOf(rt.publisher)
		if err := m.checkNames(v, origin.OriginOf(rt.Module, rt.Package, rt.publisher), rt.Source(rt.publisher)); err != nil {
			return err
		}
		args += ", " + e.Qualified(v)
	case edit.Plain(m.publisher):
		args += ", " + m.Source(m.publisher)
	default: // the relay and the service share one value
		name := m.FreeName(m.NameFor("publisher", fmt.Sprint(m.publisher.Pos())))
		lines, args = append(lines, name+" := "+m.Source(m.publisher)), args+", "+name
		e.Replace(m.publisher, name)
	}
	start := strings.TrimPrefix(e.Import(rt.Types.Path())+".", ".") + rt.startFunc() + "(" + args + ")"
	ends, err := m.earlyEnds(rt.needs(m))
	if len(ends) == 0 {
		lines = append(lines, "defer "+start+"()")
	} else {
		stop := m.FreeName(m.NameFor("stopOutbox", fmt.Sprint(rt.prefix, m.stmt.Pos())))
		lines = append(lines, stop+" := "+start, "defer "+stop+"()")
		for _, end := range ends {
			if edit.Is[*ast.DeferStmt](end) {
				e.InsertBelow(end, "defer "+stop+"() // before the call above")
			} else {
				e.InsertAbove(end, stop+"()")
			}
		}
	}
	e.InsertAbove(m.stmt, strings.Join(lines, "\n"))
	return err
}

// checkNames fails unless the qualified name of v, a global or a field of one, denotes its value at m.
// from is the origin of that value, and text its expression in the function that publishes.
func (m meeting) checkNames(v *types.Var, from origin.Origin, text string) error {
	named := m.Object(v.Name(), m.stmt.Pos())
	if v.Pkg() != m.Types {
		named = v.Pkg().Scope().Lookup(v.Name())
	}
	var why string
	switch {
	case v.Pkg() != m.Types && !v.Exported():
		why = "package " + v.Pkg().Name() + " does not export it"
	case named == v, origin.OriginOfVar(m.Module, named).Same(from):
		return nil
	case v.IsField():
		why = "the fix passes only a variable, not a field"
	default:
		why = "another declaration hides it there"
	}
	return errors.New("main must pass " + text + " to the relay, but " + why)
}

// earlyEnds returns the statements below m that end the process, the pool or the publisher before a
// call that is deferred at m would run. It fails unless the relay can be stopped before each.
func (m meeting) earlyEnds(needed []types.Type) (ends []ast.Stmt, err error) {
	for call := range edit.Own[*ast.CallExpr](m.Body()) {
		at := m.Enclosing(call)
		list, i := at.Block()
		canStop := edit.Encloses(edit.SpanOf(m.rest()), call)
		switch {
		case call.Pos() < m.stmt.Pos(), list == nil, edit.Is[*ast.GoStmt](at.Around[1]):
			continue
		case m.CalleeName(call) == "os.Exit": // its argument may do the work
			canStop = canStop && !edit.Contains(call.Args[0], func(*ast.CallExpr) bool { return true })
		case m.isFatal(call):
			if !canStop || !m.followsPublish(at) {
				continue
			}
		case facts.MayExitNormally(m.File, call):
			canStop = false
		case edit.Is[*ast.DeferStmt](at.Around[1]):
			isCleanup := m.Var(call.Fun) != nil && edit.TypeName(m.Info.TypeOf(call.Fun)) != "context.CancelFunc"
			if !isCleanup && !facts.MayClose(m.File, call, needed) {
				continue
			}
			canStop = canStop && !facts.EffectsOf(m.Package, call).Any(facts.Publishes)
		case facts.MayClose(m.File, call, needed): // a helper, or the code below, may still need the relay
			canStop = canStop && facts.Closes(m.File, call) && m.onlyShutsDown(list, i)
		default:
			continue
		}
		if !canStop {
			return nil, errors.New("a relay could not send its last messages before " + m.CalleeName(call) + " ends the program or a connection")
		}
		ends = append(ends, list[i])
	}
	return ends, nil
}

// isFatal reports whether call ends the process without deferred calls, and does no work in its arguments:
//
//	log.Fatal(err)
func (m meeting) isFatal(call *ast.CallExpr) bool {
	return facts.NeverReturns(m.Package, call) && !m.Info.Types[call.Fun].IsBuiltin() && facts.IsQuiet(m.File, call, call)
}

// followsPublish reports whether the code from m on may have published by the time that it gets to s.
func (m meeting) followsPublish(s *edit.Site) bool {
	before := edit.Span{From: m.stmt.Pos(), To: s.Call.Pos()}
	for _, n := range s.Around {
		if edit.LoopBody(n) != nil {
			before.To = n.End()
		}
	}
	return facts.EffectsOf(m.Package, before).Any(facts.Publishes)
}

// onlyShutsDown reports whether the function of m only closes and logs after list[i].
func (m meeting) onlyShutsDown(list []ast.Stmt, i int) bool {
	for _, stmt := range list[i+1:] {
		call := edit.CallOf(stmt)
		switch {
		case edit.Is[*ast.ReturnStmt](stmt), facts.NeverReturns(m.Package, call):
			return facts.IsQuiet(m.File, stmt, call)
		case call == nil, !facts.Closes(m.File, call) && !m.Tells(stmt):
			return false
		}
	}
	return edit.Final(list) == edit.Final(m.Body().List)
}

// needs returns the types of the pool, of the publisher, and of what that is made from.
func (rt *route) needs(m meeting) []types.Type {
	var parts []*types.Var
	if rt.client != amqpChannel { // which has its own connection
		parts = facts.Ingredients(m.Package, m.publisher, facts.GlobalsOf(rt.File, rt.Call)...)
	}
	return append(slicex.Map(parts, (*types.Var).Type), rt.outbox.poolType())
}
