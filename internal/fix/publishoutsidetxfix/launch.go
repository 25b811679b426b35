package publishoutsidetxfix

import (
	"errors"
	"fmt"
	"go/ast"
	"go/types"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

// This file writes the statements that start and stop a relay.

// startAt starts the relay at a meeting. It also stops it, so that a command sends what it has stored.
func (rt *route) startAt(change *edit.Change, m meeting) error {
	e, args := change.In(m.File), m.pool
	if m.global != nil {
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
		args += ", " + e.Qualified(rt.VarOf(rt.publisher))
	case edit.Plain(m.publisher):
		args += ", " + m.Source(m.publisher)
	default: // the relay and the service share one value
		name := m.FreeName(m.NameFor("publisher", fmt.Sprint(m.publisher.Pos())))
		lines, args = append(lines, name+" := "+m.Source(m.publisher)), args+", "+name
		e.Replace(m.publisher, name)
	}
	start := strings.TrimPrefix(e.Import(rt.Types.Path())+".", ".") + rt.funcName("Start") + "(" + args + ")"
	ends, err := m.earlyEnds()
	if len(ends) == 0 {
		lines = append(lines, "defer "+start+"()")
	} else {
		stop := m.FreeName(m.NameFor("stopOutbox", fmt.Sprint(rt.prefix, m.stmt.Pos())))
		lines = append(lines, stop+" := "+start, "defer "+stop+"()")
		for _, end := range ends {
			if list, i := m.Enclosing(end).Block(); !edit.Is[*ast.DeferStmt](end) {
				e.InsertAbove(end, stop+"()")
			} else if i+1 < len(list) {
				e.InsertAbove(list[i+1], "defer "+stop+"() // before the call above")
			}
		}
	}
	e.InsertAbove(m.stmt, strings.Join(lines, "\n"))
	rt.addStart(change)
	return err
}

// earlyEnds returns the statements below m that end the process, the pool or the publisher before a
// call that is deferred at m would run.
func (m meeting) earlyEnds() (ends []ast.Stmt, err error) {
	// The relay needs the pool, what m's statement uses or builds, and what those are made from.
	pool, _, _ := strings.Cut(m.pool, ".")
	needed := map[types.Object]bool{m.Object(pool, m.stmt.Pos()): true}
	var need func(ast.Node)
	need = func(root ast.Node) {
		for _, v := range m.VarsIn(root) {
			if v.Kind() == types.LocalVar && !needed[v] && !edit.IsError(v.Type()) {
				needed[v] = true
				for _, value := range facts.Assignments(m.Module, v) {
					if value.Expr != nil {
						need(value.Expr)
					}
				}
			}
		}
	}
	need(m.stmt)
	closes := func(call *ast.CallExpr) bool {
		fn, sel := m.Method(call)
		return fn != nil && (fn.Name() == "Close" || fn.Name() == "Drain") && m.UsesVar(sel.X, func(v *types.Var) bool {
			return needed[v] || v.Kind() == types.PackageVar || edit.Is[*ast.AssignStmt](m.stmt) && edit.Declares(m.stmt, v)
		})
	}
	for call := range edit.Own[*ast.CallExpr](m.Body()) {
		if call.Pos() < m.stmt.Pos() {
			continue
		}
		exits := m.CalleeName(call) == "os.Exit"
		if exits && edit.Contains(call.Args[0], func(*ast.CallExpr) bool { return true }) {
			return nil, errors.New("the program works within the argument of os.Exit, so a relay could not send its last messages")
		}
		at := m.Enclosing(call)
		closesLater := edit.Is[*ast.DeferStmt](at.Around[1]) && edit.Contains(call, closes)
		list, i := at.Block()
		if list == nil {
			continue
		}
		// A connection that only the setup used is closed before the work, which needs the relay.
		after := edit.Span{From: call.End(), To: m.Body().End()}
		isLast := !edit.Contains(m.Body(), func(next *ast.CallExpr) bool {
			return edit.Encloses(after, next) && !closes(next) && !m.Tells(&ast.ExprStmt{X: next}) && m.CalleeName(next) != "os.Exit"
		})
		if exits || closesLater || closes(call) && isLast {
			if !edit.Encloses(edit.SpanOf(m.rest()), call) {
				return nil, errors.New("a relay would start in a branch, and could not be stopped before " + m.CalleeName(call))
			}
			ends = append(ends, list[i])
		}
	}
	return ends, nil
}

// addStart adds the function that runs the relay in the background.
func (rt *route) addStart(change *edit.Change) {
	e := change.In(rt.file)
	params := strings.TrimSuffix("db "+e.Type(rt.outbox.poolType())+", "+rt.param(func(p *types.Package) string { return e.Import(p.Path()) }), ", ")
	args := strings.TrimSuffix("db, "+rt.paramName(), ", ")
	e.Insert(rt.file.Syntax.FileEnd, 1, fmt.Sprintf(startSource, rt.funcName("Start"), rt.funcName("Run"), params, args, e.Import("log")))
}

const startSource = `
// %[1]s calls %[2]s in the background. stop sends what is waiting, and ends it.
func %[1]s(%[3]s) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		if err := %[2]s(ctx, %[4]s); err != nil {
			%[5]s.Print("outbox relay: ", err)
		}
	}()
	return func() { cancel(); <-done }
}
`
