package outcome

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/code"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file models the objects in which libraries report the outcome of the subject:
//
//	res.RowsAffected()    row.Scan(&id)    cmd.Err()    tx.Error
//
// There are too many to describe one by one. So any result of the subject that is not a plain value is a
// reply, a value that stands for an [Outcome]. The fields and methods of a reply answer
// by their type: for NoRow, an integer is 0 and a bool is false.
//
// A destination is an argument through which a call stores what it has read, such as &id above.

// replyOf returns a reply that reports the outcome o.
func replyOf(o Outcome) *value { return newValue(value{kind: reply, tags: told, outcome: o}) }

// readReply returns the results of c if it is a library call that examines a reply, and otherwise nil.
func (c *call) readReply() *value {
	i := slices.IndexFunc(c.args, func(v *value) bool { return v.kind == reply })
	if i < 0 {
		return nil
	}
	outcome := c.args[i].outcome
	isNoRead := func(e *ir.Effect) bool { return e.Kind != catalog.Read }
	switch {
	case i > 0 && !catalog.SingleRowReaders.Has(c.in.Name): // the reply is only passed along, as to a logger
		return nil
	case outcome == Succeeds && c.node.HasEffect(isNoRead): // the reply serves as the handle of a new operation
		return nil
	}
	c.run.heard = c.run.heard || outcome == Rejected
	return c.resultsOfReply(c.args[i])
}

// resultsOfReply returns the results of c, which makes or examines the reply r, and fills its destinations.
func (c *call) resultsOfReply(r *value) *value {
	s, outcome := c.state, r.outcome
	var data tags
	if outcome == Succeeds || outcome == OneRow {
		// A success carries data, which the outcome does not decide. So the reply loses the tag told,
		// and gets a root that tells its data from that of other calls.
		data = s.tagsOfAnswer(s.summarize(0, c.args...).tags)
		r = newValue(value{kind: reply, root: c.fresh(), tags: data, outcome: r.outcome})
	}
	hasRow := c.run.row != nil && outcome == OneRow && len(c.args) > 0
	if hasRow {
		c.fillRow()
	} else {
		c.forgetDestinations(outcome, data)
		hasRow = c.scanOnlyColumn(outcome)
		c.scanInsertFlag(outcome)
	}
	result := c.results(func(_ int, class code.Class) *value { return r.answer(c.method(), class) })
	switch {
	case outcome == NoRow && !hasRow && catalog.SingleRowReaders.Has(c.in.Name): // row.Scan returns sql.ErrNoRows
		return c.withError(result, faultOf(missingRow))
	case outcome == Rejected && slices.Contains(c.in.Results, code.Bool): // acked, err := confirmation.WaitContext(ctx)
		return c.withError(result, zero)
	case outcome == OneRow && c.method() == "Next":
		// rows.Next() is true only the first time.
		advanced := c.receiver().id.named("next")
		if s.fact(advanced) != nil {
			return zero
		}
		s.learn(advanced, one)
	}
	return result
}

// answer returns the field or result of the reply r that has the given name and class.
func (r *value) answer(name string, class code.Class) *value {
	outcome := r.outcome
	unknown := derive(hash(class).named(name), r)
	switch class {
	case code.Error:
		return replyError(outcome)
	case code.Bool, code.Int:
		return cmp.Or(replyNumber(outcome, name, class), unknown)
	case code.String:
		if outcome == Succeeds || outcome == OneRow || outcome == NotInserted {
			unknown.nonzero = outcome == OneRow
			return unknown
		}
		return zero
	}
	return r // a nested object reports the same outcome
}

// replyError returns the error of a reply with the given outcome, or zero if it has none.
func replyError(outcome Outcome) *value {
	switch outcome {
	case Fails, Rejected, Declined:
		return faultOf(outage)
	case failsWithAnyError:
		return faultOf(anyCause)
	case failsWithRefusal:
		return faultOf(refusal)
	case failsInServer:
		return faultOf(serverOutage)
	case failsPlainly:
		return faultOf(plainOutage)
	case failsUnnamed:
		return faultOf(unnamed)
	case failsUnnamedInServer:
		return faultOf(unnamedInServer)
	case failsAtTimeout:
		return faultOf(timedOut)
	case failsAtShutdown:
		return faultOf(shutDown)
	case Conflicts:
		return faultOf(conflict)
	case NotFound:
		return faultOf(missingRow)
	}
	return zero
}

// replyNumber returns the named integer or bool of a reply, or nil if the outcome does not determine it.
// By default an integer is taken to count rows, and a bool to say whether there is a row.
func replyNumber(outcome Outcome, name string, class code.Class) *value {
	const serviceUnavailable = 503
	switch {
	case outcome == Fails && name == "StatusCode":
		return numberOf(serviceUnavailable)
	case outcome == Succeeds, outcome == NotInserted: // these assume no count
		return nil
	case outcome != Rejected && catalog.UnrelatedAnswers.Has(name): // it is no count
		return nil
	case outcome == Rejected && class == code.Int: // a broker reports a rejection by a bool or an error
		return nil
	case outcome == TwoRows && class == code.Int:
		return numberOf(2)
	}
	return boolOf(outcome == OneRow)
}

// forgetDestinations accounts for what c stores through its arguments. A call that fails or finds
// no row stores nothing. data holds the tags of what a success has read.
func (c *call) forgetDestinations(outcome Outcome, data tags) {
	s := c.state
	for i, arg := range c.args {
		switch {
		case arg.kind == symbol: // it is unknown already
		case c.class(i) == code.Context: // a context is no destination
		case outcome == Declined: // the call has done nothing
		case arg.kind == closure, c.class(i) == code.Chan: // a callback or channel may receive the outcome
			s.forget(arg, newSymbol(c.fresh().at(int(outcome)), told))
		case outcome == NotInserted: // any column may show that the row is old
			s.forget(arg, newSymbol(c.fresh().at(int(outcome)), told))
		case outcome == Succeeds, outcome == OneRow:
			s.forgetKeepingItems(arg, newSymbol(c.fresh(), data))
		}
	}
}

// scanOnlyColumn stores what the outcome implies for the column, if c reads just one, and reports whether it did.
// A count and EXISTS yield a row even if nothing matches.
func (c *call) scanOnlyColumn(outcome Outcome) bool {
	if outcome != OneRow && outcome != NoRow {
		return false
	}
	to := c.onlyDestination()
	if to == nil {
		return false
	}
	switch query := c.run.subjectStatement(); {
	case query.Scalar == sqltext.ScalarNotExists:
		c.state.store(to, boolOf(outcome == NoRow))
	case query.Scalar == sqltext.ScalarStored && !selectsKey(query): // it may be false or zero
		return false
	case outcome == OneRow: // any other column is taken for a key, a constant, a count or EXISTS
		positive := newSymbol(c.fresh(), 0)
		positive.lo = 1
		c.state.store(to, positive)
	case query.Counts, query.Scalar == sqltext.ScalarExists:
		c.state.store(to, zero)
	default:
		return false
	}
	return true
}

// selectsKey reports whether the only column of query is an ID, or one by which it looks the row up.
func selectsKey(query *sqltext.Statement) bool {
	name := query.Origins[0]
	isLookedUp := func(c sqltext.Column) bool { return c.Name == name && c.Op == "=" && c.From == sqltext.FromParam }
	return heuristic.PrimaryKeyColumn.Matches(name) || strings.HasSuffix(name, "_id") || slices.ContainsFunc(query.Compared, isLookedUp)
}

// scanInsertFlag stores the column by which an upsert tells a new row from an old one, if c reads it:
//
//	db.QueryRow("INSERT ... RETURNING id, xmax = 0").Scan(&id, &inserted)
func (c *call) scanInsertFlag(outcome Outcome) {
	returnsRow := outcome == OneRow || outcome == NotInserted
	if !returnsRow || !catalog.SingleRowReaders.Has(c.in.Name) {
		return
	}
	effects := c.run.Path[len(c.run.Path)-1].Node.Effects
	if len(effects) != 1 {
		return
	}
	upsert := effects[0].Statement
	if upsert == nil || upsert.InsertFlag == nil {
		return
	}
	if to := c.columnDestination(upsert.InsertFlag.Index, len(upsert.Origins)); to != nil {
		isInserted := outcome == OneRow
		c.state.store(to, boolOf(upsert.InsertFlag.IfInserted == isInserted))
	}
}

// columnDestination returns the destination of column i of a row of width columns, or nil if it is not known.
func (c *call) columnDestination(i, width int) *value {
	if width <= 1 {
		return c.onlyDestination()
	}
	if c.method() != "Scan" {
		return nil
	}
	return c.variadicDestination(i, width)
}

// onlyDestination returns the pointer into which c reads a single row, or nil if it has none or several.
func (c *call) onlyDestination() *value {
	query := c.run.subjectStatement()
	// The Scan of gorm fills a variable, a struct or a slice, so only the query shows that it reads one value.
	scansNumber := strings.HasSuffix(c.in.Name, "gorm.DB).Scan") && (query.Counts || query.Scalar == sqltext.ScalarExists)
	if catalog.RowCounters.Has(c.in.Name) || scansNumber { // Count(&n), whose parameter may be an interface
		to := c.args[len(c.args)-1]
		if to.kind == boxed {
			return to.unboxed()
		}
		return to
	}
	if !catalog.SingleRowReaders.Has(c.in.Name) {
		return nil
	}
	if strings.HasPrefix(c.method(), "Get") { // Get(&n, query, args...)
		for i, arg := range slices.Backward(c.args) {
			if arg.kind == boxed && c.class(i) != code.Context {
				return arg.unboxed()
			}
		}
		return nil
	}
	return c.variadicDestination(0, 1) // Scan(&n)
}

// variadicDestination returns destination i of a call such as Scan(&a, &b), or nil unless there are count of them.
func (c *call) variadicDestination(i, count int) *value {
	s, list := c.state, c.args[len(c.args)-1]
	if n := s.length(list, code.Ref); !n.isInteger() || int(n.integer()) != count {
		return nil
	}
	if to := s.load(s.element(list, numberOf(i))); to.kind == boxed {
		return to.unboxed()
	}
	return nil
}

// subjectStatement returns the first SQL statement of the subject, or an empty one.
func (r *run) subjectStatement() *sqltext.Statement {
	for _, e := range r.Path[len(r.Path)-1].Node.Effects {
		if e.Statement != nil {
			return e.Statement
		}
	}
	return new(sqltext.Statement)
}
