package plan

import (
	"cmp"
	"go/token"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file shows the user's own statement with a clause added, in its dialect and library.

// tableName returns the table of op for a statement. An ORM's operation may only know the type of its rows.
func tableName(op *facts.Operation) string {
	if isGuessed(op) {
		return "<table>"
	}
	if op.Table == "" || token.IsExported(op.Table) {
		return cmp.Or(op.EntityTable(), "<table of "+cmp.Or(op.Table, op.At.Callee)+">")
	}
	return op.Table
}

// tablePhrase is like tableName for a sentence, which has no blanks to fill in.
func tablePhrase(op *facts.Operation) string {
	name := tableName(op)
	if strings.HasPrefix(name, "<") {
		return "the " + strings.Trim(name, "<>")
	}
	return name
}

// These match around the start of a word within the name of a field.
var (
	afterWord    = regexp.MustCompile(`([\p{Ll}\d])(\p{Lu})`)      // S3Key
	afterAcronym = regexp.MustCompile(`(\p{Lu})(\p{Lu}\p{Ll}{2})`) // APIKey, but not IDs
)

// columnName returns the column for a name that may be that of a field, by the convention of ORMs.
func columnName(name string) string {
	if token.IsExported(name) {
		name = afterAcronym.ReplaceAllString(name, "${1}_$2")
		return strings.ToLower(afterWord.ReplaceAllString(name, "${1}_$2"))
	}
	return name
}

// keyBlank stands for the columns of a key that the user must choose.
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

// withConflictClause returns the insert op such that it adds no row if one with the key exists.
// key is "" if that is the table's only key, or the one that the statement names.
func (p *planner) withConflictClause(op *facts.Operation, key string) string {
	body, tail := splitSQL(op)
	switch s, method := methodCall(op); {
	case p.hasAlternative(op):
		return when(p.ignoresConflict(op), "// Let each insert do nothing on a conflict, unless it handles one today.")
	case op.Claims() && key == keyBlank: // today's clause may name another key
		return conflictTarget.ReplaceAllString(statement(op), "ON CONFLICT")
	case op.Upserts(), op.Claims(), !p.ignoresConflict(op): // it has a clause, or none can be added
		return statement(op)
	case body != "":
		// Without a target, the clause also fits an index with a condition or an expression.
		hasPlainKey := key != "" && key != keyBlank
		return body + "\nON CONFLICT" + when(hasPlainKey, " ("+key+")") + " DO NOTHING" + tail
	default: // ignoresConflict has found a Create of gorm
		return rewritten(s, func(e *edit.Edits) { e.Before(method.Sel, "Clauses(clause.OnConflict{DoNothing: true}).") })
	}
}

// ignoresConflict reports whether the result of withConflictClause succeeds for a duplicate. In MySQL
// it fails, since IGNORE would hide other errors too.
func (p *planner) ignoresConflict(op *facts.Operation) bool {
	_, method := methodCall(op)
	switch {
	case op.Claims(): // it does so already
		return true
	case op.SQL() != "":
		return p.hasOnConflict(op)
	}
	return callsGormV2(op) && strings.HasPrefix(method.Sel.Name, "Create")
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
	return cmp.Or(catalog.TraitsOf(op.Library).NoRow, "it changes no row")
}

// changeStatement adds the step that replaces the statement of op by code. If other code runs that
// statement too, the step asks for a copy of its method: a condition that is right for this
// message would break the other callers, and in a generic repository every other table.
func (p *planner) changeStatement(op *facts.Operation, text, code string) {
	if header := sqlcHeader.FindStringSubmatch(op.SQL()); header != nil {
		p.caution("This is sqlc's query " + header[1] + ": edit its .sql file" +
			when(header[2] == ":exec", ", make it :execrows") + ", and run sqlc generate.")
	} else if op.Statement.IsGenerated() {
		p.caution("The file of this statement is generated, so edit its source.")
	}
	p.caution(when(isGuessed(op), "If "+op.At.Callee+" does not reach a database, accept the finding instead."))
	pos := op.Statement.Pos
	if p.hasAlternative(op) {
		pos = p.f.Pos
	}
	var makeCopy string
	switch caller, isShared := p.sharedBy(op); {
	case isShared && op.Statement == p.call() && op.SQL() != "":
		// The trace of a finding at its statement shows any one caller, whose arguments may select another branch.
		makeCopy = "Other code calls " + op.Statement.Func + " too, so change a copy that only this handler calls."
	case isShared:
		pos, makeCopy = caller.Pos, "Other code may use "+caller.Callee+", so change a copy of it, and call that here."
	}
	const maxWords = 40 // of one step
	if both := strings.TrimSpace(makeCopy + " " + text); makeCopy == "" || len(strings.Fields(both)) <= maxWords {
		p.stepAt(pos, both, code)
		return
	}
	p.stepAt(pos, makeCopy, "")
	p.step(text, code)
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

// uniqueIndex returns the definition of an index for the table of insert, or "" for an unknown store.
// where is the clause of a partial SQL index, or "".
func uniqueIndex(insert *facts.Operation, key, where string) string {
	if insert.Library == mongo {
		return "mongo.IndexModel{Keys: bson.D{<" + strings.Trim(key, "<>") + ">}, Options: " +
			"options.Index().SetUnique(true).SetPartialFilterExpression(<the documents that have the whole key>)}"
	}
	return when(usesSQL(insert), "CREATE UNIQUE INDEX <name> ON "+tableName(insert)+" ("+key+")"+where+";")
}

// withLock returns the query of lookup such that it locks its rows, or unchanged if its library is not known.
func withLock(lookup *facts.Operation) string {
	if body, _ := splitSQL(lookup); body != "" {
		return body + "\nFOR UPDATE"
	}
	if s, method := methodCall(lookup); callsGormV2(lookup) {
		return rewritten(s, func(e *edit.Edits) { e.Before(method.Sel, `Clauses(clause.Locking{Strength: "UPDATE"}).`) })
	}
	return quote(lookup.Statement)
}
