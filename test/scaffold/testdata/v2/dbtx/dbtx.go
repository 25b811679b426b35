// Package dbtx runs the database calls of several functions in one transaction,
// which a context carries:
//
//	txCtx, unit := dbtx.Begin(ctx)
//	defer unit.Rollback()
//	if err := orders.Insert(txCtx, order); err != nil {
//		return err
//	}
//	...
//	return unit.Commit()
//
// A repository takes part by wrapping its pool, which has no effect outside a unit:
//
//	dbtx.SQL(ctx, r.db).ExecContext(ctx, ...)
//
// The first such statement begins the transaction on its pool. Other pools do not
// take part. A wrapped pool behaves like the pool itself: a failed statement does not
// affect the others, and a transaction begun on it can roll back alone. Both use
// savepoints. Query results are read into memory, so that the connection stays free.
//
// A statement that bypasses the unit does not see its writes and may wait forever for
// its locks. A unit must not be shared between goroutines.
package dbtx

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
)

var (
	errInactive = errors.New("dbtx: no transaction is open")
	errOptions  = errors.New("dbtx: cannot set options on a transaction that has already begun")
)

// A Unit is a group of statements that commit together. The methods of a nil Unit
// do nothing.
type Unit struct {
	session *session
	// nested is set if the unit is part of another.
	nested *savepoint
}

type sessionKey struct{}

// Begin starts a unit and returns the context that carries it. If ctx already carries
// one, the new unit is part of it and becomes durable with it.
func Begin(ctx context.Context) (context.Context, *Unit) {
	if s := sessionOf(ctx); s != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		return ctx, &Unit{session: s, nested: s.save()}
	}
	s := &session{}
	return context.WithValue(ctx, sessionKey{}, s), &Unit{session: s}
}

// TxKey is the context key under which the outbox keeps a transaction that is not a unit.
type TxKey struct{}

// Carry returns ctx with the unit or transaction of from, if there is one.
func Carry(from, ctx context.Context) context.Context {
	if from == nil {
		return ctx
	}
	for _, key := range []any{sessionKey{}, TxKey{}} {
		if v := from.Value(key); v != nil {
			ctx = context.WithValue(ctx, key, v)
		}
	}
	return ctx
}

// Carries reports whether ctx carries a transaction, or a unit that has not ended.
func Carries(ctx context.Context) bool {
	return sessionOf(ctx) != nil || ctx != nil && ctx.Value(TxKey{}) != nil
}

// OnCommit arranges for f to run once the unit in ctx is durable, and reports whether there
// is a unit. f receives the unit's pool, which is nil if it ran no statement.
func OnCommit(ctx context.Context, f func(db pool)) bool {
	s := sessionOf(ctx)
	if s == nil {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.onCommit = append(s.onCommit, f)
	return true
}

// Commit makes the unit's statements durable. After Fail it rolls back instead, and
// returns the cause.
func (u *Unit) Commit() error { return u.end(true) }

// CommitOrLog is Commit for code that is already returning another error.
func (u *Unit) CommitOrLog() {
	if err := u.Commit(); err != nil {
		slog.Error("dbtx: commit failed", "error", err)
	}
}

// Rollback undoes the unit's statements. It does nothing after Commit.
func (u *Unit) Rollback() { _ = u.end(false) }

func (u *Unit) end(commit bool) error {
	switch {
	case u == nil:
		return nil
	case u.nested != nil:
		return u.nested.end(commit)
	}
	err := u.session.end(commit)
	if commit && err == nil {
		for _, f := range u.session.onCommit {
			f(u.session.pool)
		}
	}
	return err
}

// OnBegin arranges for f to run in the transaction before the unit's next statement.
// An error from f fails the unit, but not a unit that it is part of.
func (u *Unit) OnBegin(f func(ctx context.Context) error) {
	if u == nil {
		return
	}
	u.session.mu.Lock()
	defer u.session.mu.Unlock()
	u.session.hooks = append(u.session.hooks, f)
}

// Active reports whether ctx carries a unit that has begun its transaction or failed.
func Active(ctx context.Context) bool {
	tx, err := sessionOf(ctx).current()
	return tx != nil || !errors.Is(err, errInactive)
}

// Exec runs a statement in the active transaction and returns the number of affected
// rows. An error fails the unit, even if the caller ignores it.
func Exec(ctx context.Context, query string, args ...any) (int64, error) {
	tx, err := sessionOf(ctx).current()
	if err != nil {
		return 0, err
	}
	n, err := tx.exec(ctx, query, args...)
	Fail(ctx, err)
	return n, err
}

// Fail makes the remaining statements and the commit of the unit in ctx return err.
// It does nothing if err is nil.
func Fail(ctx context.Context, err error) {
	if s := sessionOf(ctx); s != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.fail(err)
	}
}

// A transaction is a transaction of the driver.
type transaction interface {
	exec(ctx context.Context, query string, args ...any) (int64, error)
	end(commit bool) error
}

// A session is the state that a unit shares with the units nested in it.
type session struct {
	// mu is needed because drivers roll back from another goroutine on cancellation.
	mu   sync.Mutex
	pool pool
	// proxy stands in for pool.
	proxy pool
	tx    transaction
	open  []*savepoint
	ended bool
	// onCommit holds the arguments of OnCommit.
	onCommit []func(pool)
	// The first ran of the hooks have started.
	hooks []func(context.Context) error
	ran   int
	// err prevents the commit. hookFailed is set if it came from the last hook to start.
	err        error
	hookFailed bool
}

// sessionOf returns the session in ctx, or nil if there is none or it has ended.
func sessionOf(ctx context.Context) *session {
	if ctx == nil {
		return nil
	}
	s, ok := ctx.Value(sessionKey{}).(*session)
	if !ok {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended {
		return nil
	}
	return s
}

// sessionFor is like sessionOf, but also returns nil if the session uses another pool.
func sessionFor(ctx context.Context, p pool) *session {
	s := sessionOf(ctx)
	if s == nil || p == nil {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.pool == nil {
		s.bind(p)
	}
	if s.pool != p {
		return nil
	}
	return s
}

func (s *session) current() (transaction, error) {
	if s == nil {
		return nil, errInactive
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.tx == nil && s.err == nil {
		return nil, errInactive
	}
	return s.tx, s.err
}

func (s *session) fail(err error) {
	if s.err == nil {
		s.err = err
	}
}

// enter prepares for a statement or a nested transaction. The caller must end the
// returned savepoint.
func (s *session) enter(ctx context.Context, opts txOptions) (transaction, *savepoint, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	first := s.tx == nil
	switch {
	case s.err != nil:
		return nil, nil, s.err
	case s.ended:
		return nil, nil, errInactive
	case first:
		tx, err := begin(ctx, s.pool, opts)
		if err != nil {
			return nil, nil, err
		}
		s.tx = tx
	case opts != txOptions{}:
		return nil, nil, errOptions
	}
	if first && len(s.hooks) == 0 {
		return s.tx, s.push(""), nil
	}
	for s.ran < len(s.hooks) {
		if s.fail(s.runHook(ctx)); s.err != nil {
			s.hookFailed = true
			return nil, nil, s.err
		}
	}
	sp := s.save()
	return s.tx, sp, s.err
}

// runHook runs the next hook with s unlocked.
func (s *session) runHook(ctx context.Context) error {
	hook := s.hooks[s.ran]
	s.ran++
	s.mu.Unlock()
	defer s.mu.Lock()
	return hook(context.WithValue(ctx, sessionKey{}, s))
}

// run runs one statement, and undoes only that statement if it fails.
func (s *session) run(ctx context.Context, statement func(transaction) error) error {
	tx, sp, err := s.enter(ctx, txOptions{})
	if err != nil {
		return err
	}
	return sp.endWith(statement(tx))
}

func (s *session) end(commit bool) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended {
		return errInactive
	}
	if commit && len(s.open) > 0 { // a nested transaction was abandoned
		s.undo(s.open[0])
	}
	if s.tx != nil {
		s.fail(s.tx.end(commit && s.err == nil))
	}
	s.tx, s.open, s.ended = nil, nil, true
	if s.proxy != nil {
		_ = s.proxy.Close() // it owns no connections
	}
	return s.err
}

// A savepoint is a state to which the transaction can return. One without a name is
// the state before the transaction began, which costs no round trip.
type savepoint struct {
	session *session
	name    string
	// hooks and ran count the hooks that were registered and started by then.
	hooks, ran int
	// onCommit counts the calls of OnCommit by then.
	onCommit int
}

func (s *session) save() *savepoint {
	if s.tx == nil {
		return s.push("")
	}
	sp := s.push(fmt.Sprint("dbtx_", len(s.open)))
	s.fail(s.command("SAVEPOINT " + sp.name))
	return sp
}

func (s *session) push(name string) *savepoint {
	sp := &savepoint{session: s, name: name, hooks: len(s.hooks), ran: s.ran, onCommit: len(s.onCommit)}
	s.open = append(s.open, sp)
	return sp
}

func (s *session) command(text string) error {
	_, err := s.tx.exec(context.Background(), text)
	return err
}

func (s *session) undo(sp *savepoint) {
	if s.hookFailed && s.ran > sp.hooks { // only the nested unit has failed
		s.err, s.hookFailed = nil, false
	}
	s.ran, s.onCommit = sp.ran, s.onCommit[:sp.onCommit]
	switch {
	case s.tx == nil:
	case sp.name == "":
		_ = s.tx.end(false) // a failed rollback discards the connection
		s.tx = nil
	default:
		s.fail(s.command("ROLLBACK TO SAVEPOINT " + sp.name))
		s.fail(s.command("RELEASE SAVEPOINT " + sp.name))
	}
}

// end keeps or undoes the statements since sp.
func (sp *savepoint) end(keep bool) error {
	s := sp.session
	s.mu.Lock()
	defer s.mu.Unlock()
	i := slices.Index(s.open, sp)
	if i < 0 {
		return errTxDone
	}
	if keep && i+1 < len(s.open) { // a nested transaction was abandoned
		s.undo(s.open[i+1])
	}
	var err error
	if keep {
		if err = s.err; err == nil && sp.name != "" {
			err = s.command("RELEASE SAVEPOINT " + sp.name)
		}
	}
	if !keep || err != nil {
		s.undo(sp)
	}
	s.open, s.hooks, s.ran = s.open[:i], s.hooks[:sp.hooks], min(s.ran, sp.hooks)
	return err
}

// endWith ends sp according to the outcome of a statement.
func (sp *savepoint) endWith(err error) error {
	if err != nil {
		_ = sp.end(false)
		return err
	}
	return sp.end(true)
}

// Open begins the transaction of the unit in ctx now. The pool has a type that Join
// accepts.
func Open(ctx context.Context, db any) error {
	s := sessionFor(ctx, poolOf(db))
	if s == nil {
		return fmt.Errorf("dbtx: the context carries no unit that can use this %T", db)
	}
	return s.run(ctx, func(transaction) error { return nil })
}

// Join wraps a pool that is held in an interface. It returns other values, such as
// transactions and mocks, unchanged.
func Join[T any](ctx context.Context, db T) T {
	if sessionOf(ctx) == nil {
		return db
	}
	if joined, ok := join(ctx, db).(T); ok {
		return joined
	}
	return db
}

// Route is like Join, but each statement finds the unit in its own context. Use it for
// generated code that keeps the pool, such as that of sqlc.
func Route[T any](db T) T {
	if p := poolOf(db); p != nil {
		if routed, ok := any(router{p}).(T); ok {
			return routed
		}
	}
	return db
}
