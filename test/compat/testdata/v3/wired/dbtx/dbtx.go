// Package dbtx runs the statements of several functions in one transaction, a unit,
// which a context carries. A function takes part by wrapping its pool with SQL.
// The first such statement begins the transaction; other pools do not take part.
//
// A failed statement fails the whole unit. So does the rollback of a transaction begun on
// a wrapped pool, whose commit takes effect with the unit's. Close rows before the next
// statement, and do not share a unit between goroutines.
//
// Generated for -db postgres -driver sql. deliverylint -fix adds the functions that its edits use.
package dbtx

import (
	"context"
	"errors"
	"sync/atomic"
)

// A Unit is a group of statements that commit together. A nil Unit does nothing.
type Unit struct {
	s             *session
	nested, ended bool
	hooked        bool  // this unit has set onBegin
	start         int64 // the value of s.statements when a nested unit began
}

// A session is the transaction that a unit shares with the units nested in it.
type session struct {
	pool, proxy pool
	tx          transaction
	onBegin     func(context.Context) error
	refusal     error // the error of onBegin
	onCommit    []func(pool)
	// Drivers roll back from another goroutine when a context is canceled.
	statements atomic.Int64
	failure    atomic.Pointer[error]
	ended      atomic.Bool
}

type sessionKey struct{}

// TxKey is the context key of a transaction that is not a unit.
type TxKey struct{}

// Begin starts a unit. If ctx already carries one, the new unit becomes durable with it.
func Begin(ctx context.Context) (context.Context, *Unit) {
	if s := sessionOf(ctx); s != nil {
		return ctx, s.nest()
	}
	s := &session{}
	return context.WithValue(ctx, sessionKey{}, s), &Unit{s: s}
}

// Commit makes the unit's statements durable, or returns the error that failed the unit.
func (u *Unit) Commit() error { return u.end(true) }

// Rollback undoes the unit's statements. It does nothing after Commit.
func (u *Unit) Rollback() { _ = u.end(false) }

func (u *Unit) end(commit bool) error {
	if u == nil {
		return nil
	} else if u.ended {
		return errTxDone
	}
	s := u.s
	if u.ended = true; u.nested {
		if !commit && s.statements.Load() > u.start {
			s.fail(errors.New("dbtx: a part of the unit was rolled back"))
		}
		if u.hooked {
			s.onBegin, s.refusal = nil, nil
		}
		return s.err()
	}
	s.ended.Store(true)
	if s.tx != nil {
		s.fail(s.finish(commit && s.err() == nil))
	}
	for i := 0; commit && s.err() == nil && i < len(s.onCommit); i++ {
		s.onCommit[i](s.pool)
	}
	return s.err()
}

// Active reports whether ctx carries a unit that has begun its transaction or failed.
func Active(ctx context.Context) bool {
	s := sessionOf(ctx)
	return s != nil && (s.tx != nil || s.err() != nil)
}

// Fail makes the remaining statements and the commit of the unit in ctx return err.
func Fail(ctx context.Context, err error) {
	if s := sessionOf(ctx); s != nil {
		s.fail(err)
	}
}

// Exec runs a statement in an active unit and returns the number of affected rows.
func Exec(ctx context.Context, query string, args ...any) (int64, error) {
	s := sessionOf(ctx)
	if !Active(ctx) {
		return 0, errTxDone
	} else if err := s.err(); err != nil {
		return 0, err
	}
	n, err := s.exec(ctx, query, args)
	s.statements.Add(n)
	return n, s.fail(err)
}

// sessionOf returns the session in ctx, or nil if there is none or it has ended.
func sessionOf(ctx context.Context) *session {
	if ctx != nil {
		if s, ok := ctx.Value(sessionKey{}).(*session); ok && !s.ended.Load() {
			return s
		}
	}
	return nil
}

func (s *session) nest() *Unit { return &Unit{s: s, nested: true, start: s.statements.Load()} }

// fail keeps the first error that is not nil, and returns err.
func (s *session) fail(err error) error {
	if err != nil {
		s.failure.CompareAndSwap(nil, &err)
	}
	return err
}

func (s *session) err() error {
	if err := s.failure.Load(); err != nil {
		return *err
	}
	return s.refusal
}

// sessionFor is like sessionOf, but also returns nil if the session uses another pool.
func sessionFor(ctx context.Context, db pool) *session {
	s := sessionOf(ctx)
	if s == nil || db == nil || s.pool != nil && s.pool != db {
		return nil
	}
	s.pool = db
	return s
}

// open begins the transaction if necessary, and calls onBegin.
func (s *session) open(ctx context.Context, opts txOptions) error {
	switch {
	case s.err() != nil:
	case s.tx == nil:
		s.fail(s.begin(ctx, opts))
	case opts != txOptions{}:
		s.fail(errors.New("dbtx: cannot set options on a transaction that has begun"))
	}
	if f := s.onBegin; f != nil && s.err() == nil {
		s.onBegin, s.refusal = nil, f(context.WithValue(ctx, sessionKey{}, s))
	}
	return s.err()
}

// enter prepares for a statement or a nested transaction.
func (s *session) enter(ctx context.Context, opts txOptions) error {
	err := s.open(ctx, opts)
	if err == nil {
		s.statements.Add(1)
	}
	return err
}
