package rewrite

import (
	"errors"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// An Update is a statement that can take a condition: an [SQL] or a [Gorm].
type Update interface {
	Stored(column string) facts.Operand
	RelativeColumn() string
	Assign(column, value string) error
	NewValue(column string) (string, error)
	AndWhere(column string, condition func(stored string) string) error
	Apply(*edit.Edits)
}

// Amend returns the update that the call at s runs.
func Amend(s *edit.Site) (Update, error) {
	if IsGormUpdate(s) {
		return AmendGorm(s)
	}
	return AmendSQL(s)
}

// An SQL is a statement in a string literal, with its arguments. Its methods collect changes, and
// [SQL.Apply] turns them into edits. After an error it must not be applied.
type SQL struct {
	// Literal holds the statement. It is in the file of the call, but may be outside the call.
	Literal *ast.BasicLit

	site *edit.Site
	text string
	// query is the argument for the statement. It is nil, and args is empty, unless one variadic
	// argument follows it for each placeholder.
	query ast.Expr
	args  []argument
}

// An argument is a value of a statement. Its expr is nil if a change adds it.
type argument struct {
	expr ast.Expr
	text string
}

var (
	errNoLiteral  = errors.New("the fix needs the SQL in a string literal that only this call uses")
	errNoArgument = errors.New("the call does not list one argument for each placeholder, so none can be added")
	errNoWhere    = errors.New("the fix can only add a condition to a plain UPDATE with a WHERE clause, or to an ON CONFLICT upsert")
)

// compoundTarget matches days[$2] = and (a, b) =, which may keep a part of what is stored.
var compoundTarget = regexp.MustCompile(`(?i)(\bSET|,)\s*([\w"]+\[[^=]*\]|\([\w\s,"]+\))\s*=`)

// AmendSQL returns the statement of the call at s, or of an earlier call in its chain, as in
// QueryRow(query).Scan(&id). It fails unless a change to the literal changes that statement alone.
func AmendSQL(s *edit.Site) (*SQL, error) {
	for call := s.Call; call != nil; call = receiverCall(call) {
		for i, arg := range call.Args {
			q := &SQL{site: s, Literal: literalOf(s, arg)}
			if q.Literal == nil {
				continue
			}
			q.text, _ = strconv.Unquote(q.Literal.Value)
			switch all := sqltext.ParseText(q.text); {
			case !all[0].Writes && !all[0].AccessesRows():
				continue
			case len(all) > 1:
				return nil, errors.New("the text holds several statements")
			case compoundTarget.MatchString(q.text):
				return nil, errors.New("the statement assigns to an element or to a list of columns")
			case all[0].Partial, sqltext.HasComputedAssignment(q.text):
				return nil, errors.New("a part of the statement is computed")
			}
			q.readArguments(call, i)
			return q, nil
		}
	}
	return nil, errNoLiteral
}

func receiverCall(call *ast.CallExpr) (inner *ast.CallExpr) {
	if method, ok := call.Fun.(*ast.SelectorExpr); ok {
		inner, _ = method.X.(*ast.CallExpr)
	}
	return inner
}

// literalOf returns the string literal that x stands for, if nothing else uses it, or nil.
func literalOf(s *edit.Site, x ast.Expr) *ast.BasicLit {
	switch x := ast.Unparen(x).(type) {
	case *ast.BasicLit:
		if x.Kind == token.STRING {
			return x
		}
	case *ast.CallExpr: // another function might append a clause
		fn, ok := typeutil.Callee(s.Info, x).(*types.Func)
		if ok && len(x.Args) > 0 && (fn.FullName() == "fmt.Sprintf" || fn.Name() == "Rebind") {
			return literalOf(s, x.Args[0])
		}
	case *ast.Ident:
		if obj := s.Info.Uses[x]; obj != nil && ssax.IsString(obj.Type()) && !obj.Exported() && origin.Uses(s.Module, obj) == 1 {
			return literalOf(s, initialValue(s, obj))
		}
	}
	return nil
}

// initialValue returns the expression that initializes obj in the file of s, or nil.
func initialValue(s *edit.Site, obj types.Object) ast.Expr {
	for spec := range edit.All[*ast.ValueSpec](s.Syntax) {
		i := slices.IndexFunc(spec.Names, func(id *ast.Ident) bool { return s.Info.Defs[id] == obj })
		if i >= 0 && len(spec.Values) == len(spec.Names) {
			return spec.Values[i]
		}
	}
	for assign := range edit.All[*ast.AssignStmt](s.Syntax) {
		if len(assign.Lhs) == 1 && assign.Pos() == obj.Pos() {
			return assign.Rhs[0]
		}
	}
	return nil
}

// readArguments records the values that follow the statement, which is argument i of call.
func (q *SQL) readArguments(call *ast.CallExpr, i int) {
	sig, ok := q.site.Info.TypeOf(call.Fun).(*types.Signature)
	if !ok || !sig.Variadic() || call.Ellipsis.IsValid() {
		return
	}
	if _, count := sqltext.Placeholders(q.text); i != sig.Params().Len()-2 || count != len(call.Args)-i-1 {
		return
	}
	q.query = call.Args[i]
	for _, arg := range call.Args[i+1:] {
		q.args = append(q.args, argument{arg, q.site.Source(arg)})
	}
}

// Statement describes the statement with the changes so far.
func (q *SQL) Statement() *sqltext.Statement { return &sqltext.ParseText(q.text)[0] }

// Target returns the table of an UPDATE or upsert as it is spelled, or "".
func (q *SQL) Target() string { return sqltext.Target(q.text) }

// IsNumbered reports whether the placeholders have the form $1.
func (q *SQL) IsNumbered() bool {
	sign, _ := sqltext.Placeholders(q.text)
	return sign == "$"
}

// Argument returns the expression that a column of [SQL.Statement] is set to or compared with, or nil.
func (q *SQL) Argument(c sqltext.Column) ast.Expr {
	if c.From != sqltext.FromParam || c.Param < 1 || c.Param > len(q.args) {
		return nil
	}
	return q.args[c.Param-1].expr
}

// Stored returns the Go value for a column. Its type is nil if it is not known.
func (q *SQL) Stored(column string) facts.Operand {
	s := q.Statement()
	for _, c := range slices.Concat(s.Updates(), s.Set) { // EXCLUDED refers to the latter
		if c.Name != column || len(q.site.Call.Args) == 0 {
			continue
		}
		if arg := q.Argument(c); arg != nil {
			return facts.Operand{Text: q.site.Source(arg), Type: q.site.Info.TypeOf(arg), Expr: arg}
		}
		owner := edit.Final(q.site.Call.Args) // of the values for named placeholders
		for _, field := range edit.FieldsOf(q.site.Info.TypeOf(owner)) {
			if c.ParamName != "" && catalog.SameName(field.Name(), c.ParamName) {
				return facts.Operand{Text: q.site.Source(owner) + "." + field.Name(), Type: field.Type()}
			}
		}
	}
	return facts.Operand{}
}

// RelativeColumn returns a column whose new value is computed from its stored one, or "".
func (q *SQL) RelativeColumn() string { return sqltext.RelativeColumn(q.text) }

// Bind adds a Go expression as the last argument, and returns its placeholder. A "?" must be used
// once, in the next call of [SQL.AndWhere].
func (q *SQL) Bind(value string) (placeholder string, err error) {
	sign, _ := sqltext.Placeholders(q.text)
	if q.query == nil || sign != "$" && sign != "?" {
		return "", errNoArgument
	}
	if q.args = append(q.args, argument{text: value}); sign == "?" {
		return sign, nil
	}
	return sign + strconv.Itoa(len(q.args)), nil
}

// NewValue returns an SQL expression for what the statement stores in a column of an existing row.
// A "?" is like that of [SQL.Bind].
func (q *SQL) NewValue(column string) (string, error) {
	placeholder := sqltext.Placeholder(q.text, column)
	for _, c := range q.Statement().Updates() {
		switch {
		case c.Name != column:
		case c.From == sqltext.FromExcluded && c.Ref == column:
			return "EXCLUDED." + column, nil
		case placeholder != "" && placeholder[0] != '?':
			return placeholder, nil
		case placeholder == "?" && 0 < c.Param && c.Param <= len(q.args):
			if arg := q.args[c.Param-1]; arg.expr == nil || edit.Plain(facts.WithoutConversions(q.site.Package, arg.expr)) { // it can be evaluated twice
				return q.Bind(arg.text)
			}
		}
	}
	return "", errors.New(column + " is not set from a placeholder that a condition could use again")
}

// AndWhere adds a condition on a column to an UPDATE, or to the update of an upsert. The argument
// of condition refers to the stored value.
func (q *SQL) AndWhere(column string, condition func(stored string) string) error {
	if q.Statement().Returning {
		return errors.New("the statement returns the row, so a skipped update would look like a missing row")
	}
	// A quoted name may be case-sensitive, or a keyword.
	if text := strings.ReplaceAll(strings.ToLower(q.text), "`", `"`); strings.Contains(text, `"`+strings.ToLower(column)+`"`) {
		return errors.New("the statement quotes the name of " + column)
	}
	in, ok := sqltext.AndWhere(q.text, func(table string) string {
		return indentSQL(q.site, q.Literal.End(), condition(strings.TrimPrefix(table+"."+column, ".")))
	})
	return q.insert(in, ok, errNoWhere)
}

// KeepWhere makes an UPDATE keep the value of a column where a condition holds. The row still matches.
func (q *SQL) KeepWhere(column, condition string) error {
	in, ok := sqltext.KeepWhere(q.text, column, condition, heuristic.ModificationTime.Matches)
	return q.insert(in, ok, errors.New("the statement is not an UPDATE that sets only "+column))
}

// SkipLocked adds FOR UPDATE SKIP LOCKED to a SELECT.
func (q *SQL) SkipLocked() error {
	in, ok := sqltext.SkipLocked(q.text)
	return q.insert(in, ok, errors.New("the query is not a plain SELECT from one table"))
}

func (q *SQL) insert(in sqltext.Insertion, ok bool, obstacle error) error {
	if !ok {
		return obstacle
	}
	q.text = in.Apply(q.text)
	return nil
}

// Assign makes an UPDATE or upsert store a Go expression in one more column.
func (q *SQL) Assign(column, value string) error {
	placeholder, err := q.Bind(value)
	if err != nil {
		return err
	}
	text, before, ok := sqltext.Assign(q.text, column, placeholder)
	if !ok {
		return errNoWhere
	}
	if q.text = text; placeholder == "?" { // its position decides
		last := len(q.args) - 1
		q.args = slices.Insert(q.args[:last], before, q.args[last])
	}
	return nil
}

// Apply adds the changes to e, which edits the file of the call.
func (q *SQL) Apply(e *edit.Edits) {
	isEscaped := strings.Contains(q.Literal.Value, `\n`)
	if isRaw := q.Literal.Value[0] == '`'; isEscaped && !isRaw {
		e.Replace(q.Literal, strconv.Quote(q.text))
	} else {
		e.Replace(q.Literal, sqlLiteral(q.text, isRaw))
	}
	previous := q.query
	for _, arg := range q.args {
		if arg.expr == nil {
			e.Behind(previous, ", "+arg.text)
		} else {
			previous = arg.expr
		}
	}
}

// ApplyToQuery is like [SQL.Apply] for a query of sqlc, whose source it changes too.
func (q *SQL) ApplyToQuery(c *edit.Change) error {
	if slices.ContainsFunc(q.args, func(arg argument) bool { return arg.expr == nil }) {
		return errors.New("the guard needs one more parameter in a query that sqlc generates")
	}
	return c.ReplaceQuery(q.site.File, q.Literal, q.text)
}

// sqlLiteral returns text as a Go literal. It prefers a raw one if isRaw is set or there are several lines.
func sqlLiteral(text string, isRaw bool) string {
	if (isRaw || strings.Contains(text, "\n")) && !strings.ContainsAny(text, "`\r") {
		return "`" + text + "`"
	}
	return strconv.Quote(text)
}

// indentSQL indents the later lines of a condition below the line of pos.
func indentSQL(s *edit.Site, pos token.Pos, condition string) string {
	return strings.ReplaceAll(condition, "\n", "\n"+s.Indentation(pos)+"\t")
}
