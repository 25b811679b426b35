package checkthenactfix

import (
	"errors"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file reads the statements with which a handler checks and records a message in its own table.

// A record is the insert that marks a message as handled.
type record struct {
	*edit.Site
	use   *facts.Handling
	table string
	// insert is its statement and literal holds the text. Both are nil if gorm builds it.
	insert  *sqltext.Statement
	literal *ast.BasicLit
	// values holds the source of what it stores, by normalized column name.
	values map[string]string
}

// A check is the query that looks for the record.
type check struct {
	*edit.Site
	// key lists the columns that it compares.
	key []string
	// stmts run the query, and end with duplicate, which skips a message that has a record.
	stmts     []ast.Stmt
	duplicate *ast.IfStmt
}

// findRecord returns the record of a finding and the query for it, if the handler runs both
// itself. The query is nil if there is none.
func findRecord(p *edit.Package, f *finding.Finding) (r *record, query *edit.Site) {
	first := p.CallAt(f.Flow[0].Pos)
	if first == nil || first.Call == nil || first.Body() == nil || tableOf(first) == "" {
		return nil, nil
	}
	table := tableOf(first)
	var writes, reads []*edit.Site
	for _, s := range facts.OuterCalls(first.File, first.Body(), facts.ReadsStore|facts.WritesStore) {
		switch {
		case tableOf(s) != table:
		case facts.EffectsOf(s.Package, s.Call).Any(facts.WritesStore):
			writes = append(writes, s)
		default:
			reads = append(reads, s)
		}
	}
	if len(writes) != 1 || len(reads) > 1 || facts.HandlingOf(writes[0]) == nil {
		return nil, nil
	}
	r = &record{Site: writes[0], use: facts.HandlingOf(writes[0]), table: table, values: map[string]string{}}
	if !r.readSQL() && !r.readGorm() {
		return nil, nil
	}
	if len(reads) == 0 {
		return r, nil
	}
	return r, reads[0]
}

// tableOf returns the table of the only statement that a chain of calls runs itself, or "".
func tableOf(s *edit.Site) string {
	var statements []facts.Statement
	for call := range edit.All[*ast.CallExpr](s.Call) {
		statements = append(statements, facts.Describe(s.Package, call).Statements...)
	}
	if len(statements) != 1 {
		return ""
	}
	return statements[0].Table
}

// statementOf returns the statement in a literal that a chain of calls runs, and its arguments.
func statementOf(s *edit.Site) (*ast.BasicLit, *sqltext.Statement, []ast.Expr) {
	for call := range edit.All[*ast.CallExpr](s.Call) {
		i := slices.IndexFunc(call.Args, edit.IsStringLiteral)
		if i < 0 || call.Ellipsis.IsValid() {
			continue
		}
		if all := sqltext.ParseText(constant.StringVal(s.Info.Types[call.Args[i]].Value)); len(all) == 1 && all[0].Table != "" {
			return call.Args[i].(*ast.BasicLit), &all[0], call.Args[i+1:]
		}
	}
	return nil, nil, nil
}

// valueOf returns the source of the value that a statement gives a column or compares it with, or "".
func valueOf(s *edit.Site, c sqltext.Column, args []ast.Expr) string {
	if c.From == sqltext.FromParam && 0 < c.Param && c.Param <= len(args) {
		return s.Source(args[c.Param-1])
	}
	if c.Literal != "" {
		return strconv.Quote(c.Literal)
	}
	return ""
}

func (r *record) readSQL() bool {
	literal, insert, args := statementOf(r.Site)
	if insert == nil || insert.Verb != sqltext.VerbInsert || insert.Returning || len(insert.ConflictSet)+len(insert.Compared)+len(insert.OtherRows) > 0 {
		return false
	}
	r.literal, r.insert = literal, insert
	for _, c := range insert.Set {
		r.values[heuristic.Normalize(c.Name)] = valueOf(r.Site, c, args)
	}
	return !facts.IsGormResult(r.Site)
}

// readGorm reads a call such as db.Create(&Processed{ID: id}).
func (r *record) readGorm() bool {
	if !r.Is(r.Call, "gorm.io/gorm", "DB", "Create") {
		return false
	}
	address, _ := r.Call.Args[0].(*ast.UnaryExpr)
	if address == nil || !edit.Is[*ast.CompositeLit](address.X) {
		return false
	}
	for _, element := range address.X.(*ast.CompositeLit).Elts {
		if pair, ok := element.(*ast.KeyValueExpr); ok {
			r.values[heuristic.Normalize(r.Source(pair.Key))] = r.Source(pair.Value)
		}
	}
	return true
}

// ignoresDuplicates reports whether the record has a conflict clause already.
func (r *record) ignoresDuplicates() bool {
	return facts.EffectsOf(r.Package, r.Call).Any(facts.Claims)
}

// testsExistence matches a query whose result says only whether there is a row.
var testsExistence = regexp.MustCompile(`(?i)^.\s*select\s+(exists|count|1\b)`)

// readCheck returns the check that a query makes, or nil unless it skips exactly the messages for
// which r has stored a row.
func (r *record) readCheck(query *edit.Site, f *finding.Finding) *check {
	literal, statement, args := statementOf(query)
	isExistence := f.Check != nil && f.Check.Table != "" || edit.Mentions(query.Call, "Count")
	if statement != nil {
		isExistence = isExistence || testsExistence.MatchString(literal.Value)
	} else {
		statement, args = gormCondition(query)
	}
	if statement == nil || !isExistence || len(statement.Compared) == 0 || len(statement.Alternatives) > 0 {
		return nil
	}
	c := &check{Site: query}
	for _, column := range statement.Compared {
		value := valueOf(query, column, args)
		if column.Op != "=" || value == "" || r.values[heuristic.Normalize(column.Name)] != value {
			return nil
		}
		c.key = append(c.key, column.Name)
	}
	if !c.findBranch() {
		return nil
	}
	return c
}

// gormCondition returns the only Where of a gorm query as a statement, and its arguments.
func gormCondition(s *edit.Site) (statement *sqltext.Statement, args []ast.Expr) {
	for call := range edit.All[*ast.CallExpr](s.Call) {
		switch {
		case s.Is(call, "gorm.io/gorm", "DB", "Where") && statement == nil && edit.IsStringLiteral(call.Args[0]):
			statement, args = &sqltext.ParseText("SELECT 1 FROM t WHERE " + constant.StringVal(s.Info.Types[call.Args[0]].Value))[0], call.Args[1:]
		case s.Is(call, "gorm.io/gorm", "DB", "Where", "Or", "Not", "Joins", "Scopes"):
			return nil, nil
		}
	}
	return statement, args
}

// findBranch finds the statements of the check: the declaration of its result, the query, the test
// of its error and the branch for a duplicate. It reports whether they follow each other.
func (c *check) findBranch() bool {
	list, i := c.Block()
	if list == nil {
		return false
	}
	first := i
	if i > 0 && edit.Is[*ast.DeclStmt](list[i-1]) && c.UsesVar(c.Call, func(v *types.Var) bool { return edit.Declares(list[i-1], v) }) {
		first--
	}
	for last := i; last < min(i+3, len(list)); last++ {
		test, ok := list[last].(*ast.IfStmt)
		switch {
		case !ok && last == i:
		case !ok, test.Else != nil, edit.FinalReturn(test.Body.List) == nil:
			return false
		case c.meansFound(test.Cond):
			c.stmts, c.duplicate = list[first:last+1], test
			return !facts.EffectsOf(c.Package, test.Body).Any(facts.ReadsStore | facts.WritesStore | facts.Publishes | facts.CallsOut)
		}
	}
	return false
}

// meansFound reports whether cond is true if the query has found a row.
func (c *check) meansFound(cond ast.Expr) bool {
	isResult := func(x ast.Expr) bool {
		v := c.Var(x)
		return v != nil && edit.Contains(c.Call, func(address *ast.UnaryExpr) bool { return address.Op == token.AND && c.Var(address.X) == v })
	}
	x, ok := cond.(*ast.BinaryExpr)
	switch {
	case !ok:
		return isResult(cond)
	case x.Op == token.LOR: // err != nil || seen
		return c.MentionsError(x.X) && c.meansFound(x.Y)
	case x.Op == token.GTR, x.Op == token.NEQ:
		return isResult(x.X) && c.Source(x.Y) == "0"
	}
	// A query for the row itself fails if there is none.
	isCount := edit.Mentions(c.Call, "Count") || edit.Contains(c.Call, func(lit *ast.BasicLit) bool { return countsRows.MatchString(lit.Value) })
	return x.Op == token.EQL && edit.IsError(c.Info.TypeOf(x.X)) && c.Info.Types[x.Y].IsNil() && !isCount
}

var countsRows = regexp.MustCompile(`(?i)select\s+(exists|count)`)

// uniqueKey returns the key that the record's table lacks, or nil if it has one on the columns. It
// fails if adding the key could change what other code does.
func (r *record) uniqueKey(columns []string) (*finding.NewKey, error) {
	sorted := slices.Sorted(slices.Values(columns))
	isKey := func(key []string) bool { return slices.Equal(slices.Sorted(slices.Values(key)), sorted) }
	table := facts.Of(r.Package).Table(r.table)
	switch {
	case r.insert == nil && r.hasTaggedKey(columns):
		return nil, nil
	case r.insert == nil:
		return nil, errors.New("the model of " + r.table + " has no unique key on " + strings.Join(columns, ", "))
	case len(r.insert.ConflictColumns) > 0 && !isKey(r.insert.ConflictColumns):
		return nil, errors.New("the record conflicts on other columns than the check compares")
	case len(r.insert.ConflictColumns) > 0: // the statement fails without that key
		return nil, nil
	case table != nil && (table.Partitioned || len(table.Predicates) > 0):
		return nil, errors.New(r.table + " is partitioned or has a partial index")
	case table != nil && slices.ContainsFunc(table.Keys, isKey):
		return nil, nil
	}
	for _, w := range facts.Of(r.Package).Writes(r.table) {
		other := r.Anywhere(w.Pos)
		switch {
		case w.Verb != sqltext.VerbInsert, other != nil && other.Call != nil && edit.Encloses(r.Call, other.Call):
		case isKey(w.ConflictColumns): // that statement fails without the key
			return nil, nil
		case w.Conflict == sqltext.ConflictNothing && len(w.ConflictColumns) == 0:
		case other != nil && other.Call != nil && expectsFailure(other):
		default:
			return nil, errors.New("other statements insert into " + r.table + ", and a new unique key could make them fail")
		}
	}
	return &finding.NewKey{Table: strings.TrimPrefix(r.insert.Schema+"."+r.table, "."), Columns: columns, MySQL: r.isMySQL()}, nil
}

// hasTaggedKey reports whether gorm's model makes a single column unique.
func (r *record) hasTaggedKey(columns []string) bool {
	model := ssax.StructOf(r.Info.TypeOf(r.Call.Args[0]))
	var keys []string
	for i := range model.NumFields() {
		tag := strings.ToLower(reflect.StructTag(model.Tag(i)).Get("gorm"))
		if strings.Contains(tag, "primary") || strings.Contains(tag, "unique") {
			keys = append(keys, heuristic.Normalize(model.Field(i).Name()))
		}
	}
	// A generated ID is a key too, but never conflicts.
	keys = slices.DeleteFunc(keys, func(key string) bool { return r.values[key] == "" })
	if len(keys) == 0 && r.values["id"] != "" {
		keys = []string{"id"}
	}
	return slices.Equal(slices.Sorted(slices.Values(keys)), slices.Sorted(slices.Values(slicex.Map(columns, heuristic.Normalize))))
}

func (r *record) isMySQL() bool {
	return !strings.Contains(r.literal.Value, "$1") && r.Module.Imports("github.com/go-sql-driver/mysql")
}

// claim returns the call that makes the record in tx, and inserts no row for a duplicate.
func (r *record) claim(e *edit.Edits, tx string, key []string) (string, error) {
	literal, err := "", error(nil)
	if r.literal != nil {
		literal, err = r.ignoringLiteral(key)
	}
	text := r.Rewritten(r.Call, func(in *edit.Edits) {
		in.Replace(rewrite.PoolOf(r.Call), tx)
		if r.literal != nil {
			in.Replace(r.literal, literal)
		} else if !r.ignoresDuplicates() {
			in.Before(r.Call.Fun.(*ast.SelectorExpr).Sel, "Clauses("+e.Import("gorm.io/gorm/clause")+".OnConflict{DoNothing: true}).")
		}
	})
	return text, err
}

var (
	insertVerb      = regexp.MustCompile(`(?i)\binsert\s+into\b`)
	conflictKeyword = regexp.MustCompile(`(?i)\bon\s+conflict\s+do\b`)
)

// ignoringLiteral returns the record's SQL with a conflict clause for the key. The clause names the
// key, so that the statement fails rather than admits duplicates if the key is missing.
func (r *record) ignoringLiteral(key []string) (string, error) {
	text, target := r.literal.Value, "ON CONFLICT ("+strings.Join(key, ", ")+") DO"
	end := len(strings.TrimRight(text[:len(text)-1], " \t\r\n;"))
	switch {
	case r.ignoresDuplicates():
		return conflictKeyword.ReplaceAllLiteralString(text, target), nil
	case text[end-1] != ')' || strings.Contains(text[1:end], `"`) || strings.Contains(text, "--"):
		return "", errors.New("the record is not a plain INSERT that a conflict clause can be added to")
	case r.isMySQL():
		return insertVerb.ReplaceAllLiteralString(text, "INSERT IGNORE INTO"), nil
	case !strings.Contains(text, "$1") && !r.Module.Imports("modernc.org/sqlite") && !r.Module.Imports("github.com/mattn/go-sqlite3"):
		return "", errors.New("the database is not known, so neither is its conflict clause")
	}
	return text[:end] + " " + target + " NOTHING" + text[end:], nil
}

// expectsFailure reports whether the error branch of an insert looks for a unique violation.
func expectsFailure(insert *edit.Site) bool {
	h := facts.HandlingOf(insert)
	return h != nil && h.OnError != nil && uniqueViolation.MatchString(insert.Source(h.OnError))
}

var uniqueViolation = regexp.MustCompile(`(?i)duplicate|unique|23505|1062`)
