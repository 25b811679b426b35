package plan

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/token"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file shows the user's own statement with a clause added, in its dialect and library.

// A library says how to spell the parts of a repair. The zero value stands for one that is not listed.
type library struct {
	// driver is the value for scaffold's -driver flag.
	driver string
	// noRow tests that a write has matched nothing.
	noRow string
	// recipe is set for a store without SQL, and names its outbox among the recipes.
	recipe string
	// transaction is set for a store without SQL, and says how it makes several writes atomic.
	transaction string
	// confirm is set for a broker, and names what it takes to wait for it.
	confirm string
}

// The names in the catalog of the libraries whose calls a plan rewrites.
const (
	gorm  = "gorm"
	bun   = "bun"
	mongo = "mongo-driver"
)

var dynamo = library{
	noRow:       "the error is a ConditionalCheckFailedException",
	recipe:      "DynamoDB",
	transaction: "In DynamoDB, a transaction is one call of TransactWriteItems, with at most 100 items.",
}

var libraries = map[string]library{
	"database/sql": {driver: "sql", noRow: "RowsAffected() is 0"},
	"sqlx":         {driver: "sqlx", noRow: "RowsAffected() is 0"},
	"pgx":          {driver: "pgx", noRow: "RowsAffected() is 0"},
	gorm:           {driver: "gorm", noRow: "RowsAffected is 0"},
	"gorm-gen":     {driver: "gorm", noRow: "RowsAffected is 0"},
	bun:            {driver: "bun", noRow: "RowsAffected() is 0"},
	mongo:          {noRow: "MatchedCount is 0", recipe: "MongoDB", transaction: "Use WithTransaction, which needs a replica set."},
	"dynamodb":     dynamo, "guregu-dynamo": dynamo, "ddb": dynamo,
	"go-redis": {transaction: "In Redis, use one script. It has no rollback, so make all tests before the first write."},
	"amqp091":  {confirm: "a channel of its own, in confirm mode"},
	"kafka-go": {confirm: "a Writer with RequiredAcks: kafka.RequireAll, and without Async"},
	"sarama":   {confirm: "a SyncProducer with WaitForAll"},
	"nats.go":  {confirm: "JetStream, and a stream that holds the subject"},
}

// usesSQL reports whether op runs an SQL statement.
func usesSQL(op *facts.Operation) bool {
	return op.Kind != facts.KeyWrite && !op.IsIndex() && (libraries[op.Library].driver != "" || op.SQL() != "")
}

// isRelational reports whether the store of op appears to have transactions and unique indexes.
// SQL alone does not show that: ClickHouse and Cassandra have neither.
func (p *planner) isRelational(op *facts.Operation) bool {
	return libraries[op.Library].driver != "" && len(facts.Databases(p.pkg.Module)) > 0
}

func (p *planner) isMySQL(op *facts.Operation) bool {
	if sign, _ := sqltext.Placeholders(op.SQL()); sign == "$" || op.Library == "pgx" || !usesSQL(op) {
		return false
	}
	return slices.Contains(facts.Databases(p.pkg.Module), "mysql")
}

// tableName returns the table of op for a statement. An ORM's operation may only know the type of its rows.
func tableName(op *facts.Operation) string {
	if op.Table == "" || token.IsExported(op.Table) {
		return cmp.Or(op.EntityTable(), "<table of "+cmp.Or(op.Table, op.At.Callee)+">")
	}
	return op.Table
}

// columnName returns the column for a name that may be that of a field, by the convention of ORMs.
func columnName(name string) string {
	if token.IsExported(name) {
		return strings.Join(heuristic.Words(name), "_")
	}
	return name
}

const keyBlank = "<key>"

var (
	conflictTarget = regexp.MustCompile(`(?i)ON CONFLICT\s*\([^()]*\)`)
	returning      = regexp.MustCompile(`(?is)\s+RETURNING\s.*`)
	sqlcHeader     = regexp.MustCompile(`^\s*-- name: (\w+) (:\w+)\n`)
)

// splitSQL returns the statement of op without its RETURNING clause, and that clause.
func splitSQL(op *facts.Operation) (body, tail string) {
	text := strings.TrimSuffix(unindent(sqlcHeader.ReplaceAllString(op.SQL(), "")), ";")
	tail = returning.FindString(text)
	return strings.TrimSuffix(text, tail), tail
}

// statement returns the SQL text of op, or else its call.
func statement(op *facts.Operation) string {
	body, tail := splitSQL(op)
	return cmp.Or(body+tail, quote(op.Statement))
}

func upTo(frames []facts.Frame, last facts.Frame) []facts.Frame {
	return frames[:slices.Index(frames, last)+1]
}

// A condition is a test of a stored column.
type condition struct {
	column string
	// sql has %[1]s for the column, and document is the operand of the column in a MongoDB filter.
	sql, document string
	// value is what the write must also store in the column, or "".
	value string
}

// withCondition returns the update op with a condition added.
func (p *planner) withCondition(op *facts.Operation, c condition) string {
	test := func(table string) string { return fmt.Sprintf(c.sql, strings.TrimPrefix(table+"."+c.column, ".")) }
	body, tail := splitSQL(op)
	alsoSet := when(c.value != "", "\n// and also set "+c.column+" to "+c.value)
	if p.hasAlternative(op) {
		return "// In each statement that may make this write, require that " + test("") + alsoSet
	}
	const marker = "new_value_" // a blank is no SQL, so it is filled in last
	if assigned, _, ok := sqltext.Assign(body, c.column, marker); ok && c.value != "" {
		body, alsoSet = assigned, ""
	}
	if in, ok := sqltext.AndWhere(body, test); ok {
		return strings.ReplaceAll(in.Apply(body), marker, c.value) + tail + alsoSet
	}

	const needsKey = "\n// First make sure that the row's key is not empty: with this Where, gorm would update all rows."
	where := "Where(" + strconv.Quote(test("")) + ")."
	switch s, method := methodCall(op); {
	case body != "", method == nil:
	case op.Library == gorm && method.Sel.Name == "Save" && len(s.Call.Args) == 1:
		row := s.Source(s.Call.Args[0])
		return fmt.Sprintf("// Save would overwrite the row even if the condition fails.\n%s.Model(%s).%sSelect(\"*\").Updates(%[2]s)", s.Source(method.X), row, where) +
			alsoSet + needsKey + "\n// Unlike Save, this inserts no row, so use Create for a new one."
	case op.Library == gorm && strings.HasPrefix(method.Sel.Name, "Update"):
		hasWhere := edit.Contains(method.X, func(x *ast.SelectorExpr) bool { return x.Sel.Name == "Where" })
		return rewritten(s, func(e *edit.Edits) { e.Before(method.Sel, where) }) + alsoSet + when(!hasWhere, needsKey)
	case op.Library == bun:
		return rewritten(s, func(e *edit.Edits) { e.Before(method.Sel, where) }) + alsoSet
	case op.Library == mongo && len(s.Call.Args) > 2:
		filter := s.Source(s.Call.Args[1])
		return rewritten(s, func(e *edit.Edits) {
			if method.Sel.Name == "UpdateByID" {
				e.Replace(method.Sel, "UpdateOne")
				filter = `bson.M{"_id": ` + filter + "}"
			}
			e.Replace(s.Call.Args[1], fmt.Sprintf(`bson.M{"$and": bson.A{%s, bson.M{%q: %s}}}`, filter, c.column, c.document))
		}) + alsoSet + when(len(s.Call.Args) > 3, "\n// If this is an upsert, first give its key a unique index, or it adds a second document. A duplicate key error then means that nothing matched.")
	}
	return statement(op) + "\n// on condition that, in the stored row, " + test("") + alsoSet
}

// withConflictClause returns the insert op such that it adds no row if one with the key exists.
func (p *planner) withConflictClause(op *facts.Operation, key string) string {
	body, tail := splitSQL(op)
	switch s, method := methodCall(op); {
	case op.Upserts(): // a second clause would be invalid, or take the place of its update
		return annotate(statement(op), "Keep what it does on a conflict, and let it name this key.")
	case op.Claims() && key == keyBlank: // today's clause may name another key
		return conflictTarget.ReplaceAllString(statement(op), "ON CONFLICT")
	case !p.ignoresConflict(op), op.Claims():
	case body != "":
		return annotate(body+"\nON CONFLICT ("+key+") DO NOTHING"+tail, "The unique index must exist first. Repeat any expression or WHERE of it in this clause.")
	default:
		return rewritten(s, func(e *edit.Edits) { e.Before(method.Sel, "Clauses(clause.OnConflict{DoNothing: true}).") }) +
			"\n// If the row has associations, Omit them here, and create them only for a new row, in the same transaction."
	}
	return statement(op)
}

// ignoresConflict reports whether the result of withConflictClause succeeds for a duplicate. In MySQL
// it fails, since IGNORE would hide other errors too.
func (p *planner) ignoresConflict(op *facts.Operation) bool {
	_, method := methodCall(op)
	switch {
	case op.Claims(): // it does so already
		return true
	case op.SQL() != "": // MySQL has no ON CONFLICT
		return !p.isMySQL(op)
	}
	return op.Library == gorm && method != nil && strings.HasPrefix(method.Sel.Name, "Create")
}

// onDuplicate completes "If", for a duplicate in the result of withConflictClause.
func (p *planner) onDuplicate(op *facts.Operation) string {
	switch {
	case op.Library == mongo:
		return "mongo.IsDuplicateKeyError(err)"
	case p.ignoresConflict(op):
		return onNoRow(op)
	case p.isMySQL(op):
		return "it fails with MySQL's error 1062"
	}
	return "it fails on that key"
}

// onNoRow completes "If", for a write that has matched nothing.
func onNoRow(op *facts.Operation) string {
	if returning.MatchString(op.SQL()) && op.Library != gorm {
		return "it returns no row (ErrNoRows)"
	}
	if _, method := methodCall(op); method != nil && op.Library == mongo && strings.HasPrefix(method.Sel.Name, "FindOne") {
		return "it returns mongo.ErrNoDocuments"
	}
	return cmp.Or(libraries[op.Library].noRow, "it changes no row")
}

// methodCall returns the library call of op. Its selector is nil if it is not a method's.
func methodCall(op *facts.Operation) (s *edit.Site, method *ast.SelectorExpr) {
	if s = op.Statement.Site(); s != nil && !op.IsWrapped() {
		_, method = s.Method(s.Call)
	}
	return s, method
}

// changeStatement adds the step that replaces the statement of op by code. If other code runs that
// statement too, the step is at its caller, and adds a method: a condition that is right for this
// message would break the other callers, and in a generic repository every other table.
func (p *planner) changeStatement(op *facts.Operation, text, code string, notes ...string) {
	if header := sqlcHeader.FindStringSubmatch(op.SQL()); header != nil {
		notes = append(notes, "This is sqlc's query "+header[1]+": edit its .sql file"+when(header[2] == ":exec", ", make it :execrows")+", and run sqlc generate.")
	} else if op.Statement.IsGenerated() {
		notes = append(notes, "The file is generated, so edit its source.")
	}
	pos, where := op.Statement.Pos, "The statement is at "+p.place(op.Statement.Pos)+"."
	if p.hasAlternative(op) {
		pos, where = p.f.Pos, ""
		notes = append(notes, p.call().Callee+" has several statements for this table. Change those that this call can reach, and keep the columns of each.")
	}
	if caller, isShared := p.sharedBy(op); isShared {
		pos, text = caller.Pos, "Call a new method here, and leave "+caller.Callee+" unchanged. "+text
		notes = append(notes, "Start from a copy of the whole method, and of its helpers that you change.", where)
	} else if len(op.Frames()) > 1 {
		notes = append(notes, "If other code runs this statement too, change a copy of it.")
	}
	p.stepAt(pos, text, annotate(code, notes...))
}

// hasAlternative reports whether the call of the finding may run another statement in place of op.
// The trace then shows one of them, which need not be the one that the call's arguments select:
//
//	if plan == nil { db.Exec(setStatus, ...) } else { db.Exec(setStatusAndPlan, ...) }
func (p *planner) hasAlternative(op *facts.Operation) bool {
	replaces := func(other *facts.Operation) bool {
		isAlike := other.HasTableOf(op) && other.Inserts() == op.Inserts()
		excludes := !other.Precedes(op) && !op.Precedes(other)
		return isAlike && excludes && other.Statement.Pos != op.Statement.Pos
	}
	return p.isAtFinding(op) && slices.ContainsFunc(p.atFinding(), replaces)
}

// sharedBy reports whether other code may run the statement of op. It returns the last call on the way
// that only this flow makes.
func (p *planner) sharedBy(op *facts.Operation) (caller facts.Frame, isShared bool) {
	frames := upTo(op.Frames(), op.Statement)
	// The function of the statement counts even if the finding is in it.
	from := max(min(slices.Index(frames, op.At), len(frames)-2), 0)
	if i := slices.Index(frames, p.call()); i >= 0 {
		from = min(from, i)
	}
	for i := from; i+1 < len(frames); i++ {
		if frames[i+1].HasOtherCaller(frames[i]) || isGeneric(frames[i+1]) {
			return frames[i], true
		}
	}
	// Without a text of its own, a helper's statement may serve any table, as db.Save(entity) does.
	return op.At, op.Statement != op.At && op.SQL() == ""
}

// isGeneric reports whether the function of a call has type parameters. Each instance has callers of its own.
func isGeneric(f facts.Frame) bool {
	s := f.Site()
	return s != nil && s.Signature().TypeParams().Len()+s.Signature().RecvTypeParams().Len() > 0
}
