// Package sqltext describes SQL statements: the table that each writes, the
// columns that it sets and compares, its conflict handling and its locks. The text
// may have gaps, which stand for parts that are not constant.
//
// The reader is tolerant and accepts all common dialects. It checks no grammar, and
// omits what it does not understand.
//
// A query builder's fragments are read as what they complete: a condition as
// Parse(Text("SELECT FROM t WHERE "), condition), assignments after "UPDATE t
// SET ", a suffix after "INSERT INTO t (a) VALUES (?) ".
package sqltext

// Part is one piece of a statement's text. The text of a piece that is not
// constant is not known.
type Part struct {
	Text  string
	Known bool
}

// Text is a piece whose text is known.
func Text(s string) Part { return Part{Text: s, Known: true} }

// Hole is a piece whose text is not known.
func Hole() Part { return Part{} }

// Verb is what a statement does.
type Verb string

// The verbs. A statement whose verb stands in a hole, and a text that is no
// SQL, is VerbUnknown; SQL without relevant effects is VerbOther.
const (
	VerbSelect    Verb = "select"
	VerbInsert    Verb = "insert" // also REPLACE, UPSERT and COPY ... FROM
	VerbUpdate    Verb = "update"
	VerbDelete    Verb = "delete"
	VerbMerge     Verb = "merge"
	VerbTruncate  Verb = "truncate"
	VerbBegin     Verb = "begin"
	VerbCommit    Verb = "commit"
	VerbRollback  Verb = "rollback"
	VerbSavepoint Verb = "savepoint" // also RELEASE and ROLLBACK TO
	VerbNotify    Verb = "notify"
	VerbListen    Verb = "listen"
	VerbCall      Verb = "call" // also EXEC and DO: code that isn't seen here
	VerbDDL       Verb = "ddl"
	VerbSet       Verb = "set"
	VerbOther     Verb = "other"
	VerbUnknown   Verb = "unknown"
)

// Source is where a column's new or compared value comes from.
type Source string

// The sources of a value.
const (
	FromParam     Source = "param"    // a placeholder, also converted or cast
	FromLiteral   Source = "literal"  // a constant
	FromNow       Source = "now"      // the database's clock, also with an interval added
	FromDelta     Source = "delta"    // the column's own old value with something added
	FromExcluded  Source = "excluded" // the row that an upsert proposed
	FromColumnRef Source = "column"   // another column, or the same one
	FromExpr      Source = "expr"     // anything else, a subquery too
	FromNull      Source = "null"
	FromUnknown   Source = "unknown" // a hole
)

// Column is a column that is set or compared.
type Column struct {
	// Name is lower-case, unquoted and without its qualifier; "" in an INSERT
	// that lists no columns. A path into a document follows its column:
	// data->>'version' is "data.version".
	Name string
	// Op is "" for assignments, else one of = <> < <= > >= in is like, or
	// "not in", "is not", "not like". An IN list has one Column a value.
	Op string
	// From tells where the value comes from.
	From Source
	// Param is the 1-based ordinal of the placeholder in the text, also of the
	// one placeholder inside a delta or an expression. 0 with FromParam means
	// that it has a name, or that a hole before it hides how many there are.
	Param int
	// ParamName is the name of a named placeholder.
	ParamName string
	// Literal is the constant, unquoted; for a delta, what is added.
	Literal string
	// Ref is the column a FromColumnRef or FromExcluded names, lower-case, and
	// what a FromExpr is made by: a function's name, "case" or "select".
	Ref string
	// Successor reports whether a delta adds exactly 1.
	Successor bool
	// Subtracts reports whether a delta has a minus sign and no plus.
	Subtracts bool
	// Scales reports whether it is a product or quotient.
	Scales bool
	// Settles reports whether an expression builds on no earlier assignment of itself: it reads
	// no column, or merges keys into a JSON object.
	Settles bool
	// AddsParams reports whether the value is a sum or difference of placeholders and constants.
	AddsParams bool
	// Shifted reports whether a comparison adds to or subtracts from a side, as in version < $2 + 10.
	// The test for the predecessor, version = $2 - 1, does not count.
	Shifted bool
	// Offset is -1 for that test, and 1 for the assignment version = $2 + 1. For other sums it is 0.
	Offset int
	// InCall reports whether a comparison applies a function to the column, as in COALESCE(run_at, now()).
	InCall bool
	// Bypass says whether an OR makes the comparison optional.
	Bypass Bypass
	// OrNull reports whether a test for null is within an OR, as in v < $1 OR v IS NULL.
	OrNull bool
	// OrUnset reports whether an alternative admits a missing value, as in v <= $1 OR $1 <= 0.
	OrUnset bool
}

// Conflict is what an insert does when the row is already there.
type Conflict string

// The ways to meet a conflict.
const (
	ConflictNone    Conflict = ""        // the statement fails
	ConflictNothing Conflict = "nothing" // ON CONFLICT DO NOTHING, INSERT IGNORE, INSERT OR IGNORE
	ConflictReplace Conflict = "replace" // REPLACE, INSERT OR REPLACE, a MERGE that deletes the row
	ConflictUpdate  Conflict = "update"  // ON CONFLICT DO UPDATE, ON DUPLICATE KEY UPDATE, UPSERT
)

// Lock is the strongest lock that a statement asks for.
type Lock string

// The locks.
const (
	LockNone        Lock = ""
	LockUpdate      Lock = "update"
	LockNoKeyUpdate Lock = "no key update"
	LockShare       Lock = "share"
	LockKeyShare    Lock = "key share"
	LockAdvisory    Lock = "advisory" // pg_advisory_xact_lock, GET_LOCK, sp_getapplock
)

// A Scalar says what the only column of a query holds.
type Scalar uint8

// The kinds of Scalar.
const (
	ScalarOther     Scalar = iota // anything else, such as a constant or a count, or several columns
	ScalarExists                  // SELECT EXISTS (...)
	ScalarNotExists               // SELECT NOT EXISTS (...)
	ScalarStored                  // SELECT done, SELECT status = 'done'
)

// Statement is what one statement does.
type Statement struct {
	Verb   Verb
	Table  string   // the target: lower-case, unquoted, without its schema; "" if unknown
	Schema string   // the target's schema, if it is named
	Tables []string // every table named, sorted, each once

	// Selected are the columns that a SELECT returns, by name; "" for one
	// without a name.
	Selected []string
	// Origins is like Selected, but names the stored column behind an alias, a cast or COALESCE.
	// It also describes a RETURNING clause.
	Origins []string
	// Star reports whether the text reads all the columns of a table, as SELECT * and RETURNING * do.
	Star bool
	// PicksFromGroups reports whether the text may select only one row of each group, as DISTINCT ON does.
	PicksFromGroups bool
	// Counts reports whether it returns nothing but a number of rows.
	Counts bool
	// Scalar describes its result if that is one column.
	Scalar Scalar
	// Sums reports whether one of them is computed with SUM.
	Sums bool
	// Numbers reports whether one is computed with MAX or COUNT, as the number of the next row is.
	Numbers bool
	// Operands are the words in the selected expressions, such as status in status = 'done'.
	Operands []string

	Set []Column // what INSERT and UPDATE store
	// Choices describes those of the assignments to an existing row that depend on a test of it.
	Choices []Choice
	// Branchings describes those that are a CASE or IF, whatever they test.
	Branchings []Branching
	// OtherRows is like Set for each row of VALUES after the first.
	OtherRows [][]Column
	// Compared is what WHERE compares, ConflictCompared included; of the queries
	// inside it, those that read the target too. An OR shows only in their Bypass.
	Compared []Column
	// Where is the condition that a row must meet to be read or changed. For an upsert, it is that of the update.
	Where Formula
	// Order is the order in which the statement takes its rows.
	Order []SortKey
	// Filtered reports whether there is a WHERE, even if none of its comparisons was understood.
	Filtered bool
	// Alternatives holds the comparisons of each operand if WHERE is a disjunction.
	Alternatives [][]Column
	// CaseGuards are conditions on the row that is updated. Compared lacks their arms.
	CaseGuards []CaseGuard
	// Consulted lists the other tables that subqueries in WHERE read.
	Consulted []string
	// OrdersBySubquery reports whether a condition has both such a subquery and an
	// ordering comparison: <, <=, > or >=.
	OrdersBySubquery bool

	Conflict         Conflict
	ConflictColumns  []string // the key, where it is named
	ConflictFiltered bool     // the key has a WHERE, as that of a partial index must
	ConflictSet      []Column // what the row that is already there becomes
	ConflictCompared []Column // when it does
	// OnDuplicateKey reports whether the clause is MySQL's, whose row count tells an update from an insert.
	OnDuplicateKey bool
	// InsertFlag is the returned column that does so in PostgreSQL, or nil.
	InsertFlag *InsertFlag
	// ReturnsOnlyKey reports whether all that an upsert returns is computed from its key and constants.
	ReturnsOnlyKey bool

	Lock       Lock
	SkipLocked bool
	// Unlocked lists the tables that a statement with a row lock may read without locking them.
	Unlocked []string
	// LockFunc is the function that takes an advisory lock, in upper case.
	LockFunc string

	Returning      bool // it returns rows
	LogicalMessage bool // it calls pg_logical_emit_message
	NotifyCall     bool // it calls pg_notify, or is NOTIFY
	Writes         bool // it changes rows, itself or in a CTE
	// Feeds reports whether the statement is a CTE whose rows another part of the text reads.
	Feeds bool
	// Gates reports whether, moreover, no other part changes a row unless this one returns a row.
	Gates bool
	// Limited reports whether an UPDATE or DELETE has a LIMIT, and Batched whether that is a constant above 1.
	Limited, Batched bool
	// Rereads reports whether the text of a write names its table again, as in a subquery.
	Rereads bool
	// Routine reports whether the statement only runs a stored procedure or a user-defined
	// function, whose effects are not visible.
	Routine     bool
	RoutineName string
	// Arguments are the values that the routine is given.
	Arguments []Column
	// Generates reports whether the text draws a UUID, a random number or a sequence value, or
	// selects the time.
	Generates bool
	// Stateful reports whether the text of the statement does more than read and write rows:
	// it calls set_config, or holds a statement such as SET, SAVEPOINT or TRUNCATE.
	Stateful bool
	// Partial reports whether a gap may hide a clause, so that its absence proves
	// nothing. A gap in place of a name, a number or a list element hides none.
	// It is also set if the statement makes assignments that the other fields cannot describe.
	Partial bool
}

// ParseText is like [Parse] for a text without gaps.
func ParseText(s string) []Statement { return Parse(Text(s)) }

// AccessesRows reports whether s reads or changes the rows of a table.
func (s *Statement) AccessesRows() bool {
	switch s.Verb {
	case VerbSelect, VerbInsert, VerbUpdate, VerbDelete, VerbMerge:
		return s.Table != ""
	}
	return false
}

// Updates returns the assignments that s makes to an existing row.
func (s *Statement) Updates() []Column {
	if s.Verb == VerbInsert {
		return s.ConflictSet
	}
	return s.Set
}
