package facts

import (
	"errors"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file finds the errors that a fix must not retry.
//
// An outage is a failure of a server, which a retry may cure. An expected error occurs although all servers
// work, as for a missing row, and would occur again. A fix can exempt it only if it matches a sentinel:
//
//	if err := apply(m); err != nil && !errors.Is(err, sql.ErrNoRows) {
//		return err
//	}
//
// For each step inside the call, and each cause for which that step may fail, the evaluator tells which
// errors the call then returns. Each expected error must match a sentinel that no outage matches.

// A Sentinel is an error variable, by its qualified name.
type Sentinel string

// Split returns the import path and the name of the variable.
func (v Sentinel) Split() (path, name string) {
	i := strings.LastIndexByte(string(v), '.')
	return string(v[:i]), string(v[i+1:])
}

// ExpectedErrors returns the errors that the call at s may return although its servers work, as for
// a missing row, a duplicate key or invalid input. No retry would help with those. It fails unless
// errors.Is tells each of them from every outage.
func ExpectedErrors(s *edit.Site) ([]Sentinel, error) {
	p := Of(s.Package)
	attempts, err := p.attemptsAt(s)
	if err != nil {
		return nil, err
	}
	ec := errorCollector{Program: p, name: s.CalleeName(s.Call), operands: callsOfNode(s, s.Call)}
	for _, a := range attempts {
		if err := ec.addAttempt(a); err != nil {
			return nil, err
		}
	}
	for _, v := range ec.expected {
		if _, name := v.Split(); slices.Contains(ec.outages, string(v)) {
			return nil, errors.New(ec.name + " returns " + name + " both for an outage and for a message that no " +
				"retry would help")
		}
	}
	slices.Sort(ec.expected)
	return slices.Compact(ec.expected), nil
}

// An errorCollector collects the errors of one call.
type errorCollector struct {
	*Program
	// name is the name of the callee, for messages.
	name string
	// operands holds the calls within the call expression, such as the QueryRow before a Scan.
	operands []ir.Call
	// expected holds the sentinels of the expected errors.
	expected []Sentinel
	// outages holds the sentinels that the error of an outage may match.
	outages []string
}

// An errorCause is a reason for an expected error.
type errorCause struct {
	outcome outcome.Outcome // of the step that fails
	text    string          // describes the cause to the user
	// sentinel is the error with which the step's library reports the cause, or "".
	sentinel Sentinel
}

// addAttempt adds the errors that the call may return in the attempt a.
func (ec *errorCollector) addAttempt(a attempt) error {
	var missingRow Sentinel // of the latest statement's library, since a later step may scan its row
	for _, st := range a.steps {
		library, effects := ec.libraryOf(st.Node), ec.ownEffects(st.Call)
		if library != nil {
			missingRow = Sentinel(library.Error)
		} else if effects.Any(ReadsStore | WritesStore) {
			missingRow = ""
		}
		if st.phase == inCall {
			if err := ec.addStep(a, st, missingRow); err != nil {
				return err
			}
		} else if slices.Contains(ec.operands, st.Call) { // db.QueryRow(insert).Scan(&id)
			if causes := ec.violationsAt(a, st); len(causes) > 0 {
				return ec.indistinct(causes[0])
			}
		}
	}
	// The callee may also make errors of its own, as when it validates the message.
	errs, known := ec.prog.Outcomes.OwnErrorsOf(a.Path[len(a.Path)-1])
	if !known {
		return ec.incomplete()
	}
	return ec.expect(errs, errorCause{text: "a message that it rejects"})
}

// addStep adds the errors that the call returns if st, which is a step inside it, fails.
func (ec *errorCollector) addStep(a attempt, st step, missingRow Sentinel) error {
	path := st.path[len(a.Path)-1:] // from the call down to st
	for _, cause := range ec.causesAt(a, st, missingRow) {
		errs, known := ec.prog.Outcomes.ErrorsOf(path, cause.outcome)
		if !known {
			return ec.incomplete()
		}
		if err := ec.expect(errs, cause); err != nil {
			return err
		}
	}
	if ec.ownEffects(st.Call).Any(Durable | ReadsStore) {
		// The list may be incomplete. At worst an outage is then exempted, and is dropped as before the fix.
		errs, _ := ec.prog.Outcomes.ErrorsOf(path, outcome.Fails)
		for _, e := range errs {
			ec.outages = append(ec.outages, e.Sentinels...)
		}
	}
	return nil
}

// causesAt returns the causes for which st may fail although its server works.
func (ec *errorCollector) causesAt(a attempt, st step, missingRow Sentinel) []errorCause {
	library, causes := ec.libraryOf(st.Node), ec.violationsAt(a, st)
	if mayFindNoRow(st.Node, library) {
		causes = append(causes, errorCause{outcome: outcome.NotFound, text: "a missing row", sentinel: missingRow})
	}
	if !a.mayRetryInvalid() && library == nil && ec.examinesMessage(st) {
		causes = append(causes, errorCause{outcome: outcome.Fails, text: "a message that " + st.Node.Text + " rejects"})
	}
	return causes
}

// mayRetryInvalid reports whether it is harmless to retry an invalid message. A queue sets it aside after
// some retries, whereas the sender of a webhook may turn off an endpoint that keeps failing.
func (a attempt) mayRetryInvalid() bool { return a.Handler.Ack != ir.AckResponse }

// violationsAt returns those causes of st that are constraints of the database.
func (ec *errorCollector) violationsAt(a attempt, st step) (causes []errorCause) {
	if ec.mayConflict(a, st) {
		causes = append(causes, errorCause{outcome: outcome.Conflicts, text: "a duplicate key"})
	}
	if a.mayRetryInvalid() {
		return causes
	}
	addFailure := func(text string) { causes = append(causes, errorCause{outcome: outcome.Fails, text: text}) }
	if ec.mayLackParent(a, st) {
		addFailure("a foreign key that finds no row")
	}
	for _, table := range ec.possibleTables(st.table()) {
		if table.Checked && ec.ownEffects(st.Call).Any(WritesStore) {
			addFailure("a row that a CHECK of " + table.Name + " refuses")
		}
	}
	return causes
}

// expect records a sentinel for each of the errors that cause leads to. It fails if one matches none.
func (ec *errorCollector) expect(errs []outcome.Error, cause errorCause) error {
	for _, e := range errs {
		switch {
		case e.WrapsSubject && cause.sentinel != "": // return fmt.Errorf("load: %w", err)
			ec.expected = append(ec.expected, cause.sentinel)
		case len(e.Sentinels) > 0: // return ErrNotFound
			ec.expected = append(ec.expected, Sentinel(e.Sentinels[0]))
		default:
			return ec.indistinct(cause)
		}
	}
	return nil
}

// incomplete declines the fix because the evaluator could not list all errors.
func (ec *errorCollector) incomplete() error {
	return errors.New("not all errors of " + ec.name + " are known, so some may not be worth a retry")
}

// indistinct declines the fix because the error for cause matches no sentinel.
func (ec *errorCollector) indistinct(cause errorCause) error {
	return errors.New("the error of " + ec.name + " for " + cause.text + " cannot be told from an outage, " +
		"and no retry would help")
}

// mayConflict reports whether st is an insert that a duplicate of the message makes fail.
func (ec *errorCollector) mayConflict(a attempt, st step) bool {
	chain := a.chainOf(st)
	conflicts := func(e ir.Effect) bool {
		if e.Op != catalog.Insert || e.Data.OnConflict || classify.IgnoresDuplicates(&e) {
			return false
		}
		secondRow, _ := ec.prog.Store.RepeatOf(&e, chain)
		return secondRow == nil // unless it is shown to add a second row, it may violate a key
	}
	return st.Node.HasEffect(func(e *ir.Effect) bool {
		resolved, _ := chain.Effects(e)
		return slices.ContainsFunc(resolved, conflicts)
	})
}

// mayLackParent reports whether st inserts a row whose foreign key may find no parent row.
// The parent is assumed to exist if an earlier step has read or written its table.
func (ec *errorCollector) mayLackParent(a attempt, st step) bool {
	if !st.Node.HasEffect(addsRow) {
		return false
	}
	hasUsed := func(name string) bool {
		return slices.ContainsFunc(a.steps, func(y step) bool { return y.table().MustBe(ir.TableNamed(name)) && y.precedes(st) })
	}
	return slices.ContainsFunc(ec.foreignKeys(st.table()), func(key sqltext.ForeignKey) bool {
		return !hasUsed(key.Table) && !writesBack(a, st, key.Columns)
	})
}

// writesBack reports whether st sets each of the columns to a value that was read from the same column,
// as when a row is loaded and saved again. A foreign key has accepted such a value before.
func writesBack(a attempt, st step, columns []string) bool {
	chain := a.chainOf(st)
	return len(columns) > 0 && st.Node.HasEffect(func(e *ir.Effect) bool {
		if e.Statement == nil {
			return false
		}
		isReadBack := func(set sqltext.Column) bool {
			value := e.LineageOf(set)
			if !slices.Contains(columns, set.Name) || chain.Sources(value)&^ir.FromConst != ir.FromStored {
				return false
			}
			isOther := func(r valueflow.Read) bool {
				return !r.TableID().MustBe(e.TableID()) || !store.SameColumn(r.Field, set.Name)
			}
			reads := chain.Reads(value)
			return len(reads) > 0 && !slices.ContainsFunc(reads, isOther)
		}
		return slicex.Count(e.Statement.Set, isReadBack) == len(columns)
	})
}

// examinesMessage reports whether st passes the message to a library that may refuse it, such as a parser.
func (ec *errorCollector) examinesMessage(st step) bool {
	switch n := st.Node; {
	case !n.ErrResult, n.CreatesError(): // the call cannot fail
		return false
	case ec.ownEffects(st.Call) != 0: // its failure counts as an outage
		return false
	case len(ec.calleesAndCallbacks(st.path)) > 0: // the steps of the callee are examined instead
		return false
	case n.Static == "encoding/json.Marshal", n.Static == "encoding/json/v2.Marshal": // it validates no input
		return false
	case catalog.ErrorFuncs.Has(n.Static), n.Static == "fmt.Errorf": // it wraps another error
		return false
	}
	return ec.from.OfArgs(st.Func, st.Node).Has(ir.FromMessage)
}
