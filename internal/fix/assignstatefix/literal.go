package assignstatefix

import (
	"go/ast"
	"go/types"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A sqlLiteral is a statement in a string literal without escapes, and its arguments.
// A fix changes text and args, and then calls offer.
type sqlLiteral struct {
	site *edit.Site
	lit  *ast.BasicLit
	text string
	// query is the argument that holds the statement. It is nil, and args is empty,
	// unless the values follow it as variadic arguments.
	query ast.Expr
	args  []argument
}

// An argument is a value of a statement. Its expr is nil if the fix adds it.
type argument struct {
	expr ast.Expr
	text string
}

// literalSetting returns the statement of a call if it sets the column, or nil.
func literalSetting(site *edit.Site, column string) *sqlLiteral {
	lit := sqlLiteralOf(site)
	if lit == nil {
		return nil
	}
	source := site.Source(lit)
	text, err := strconv.Unquote(source)
	// A quoted column may be case-sensitive or a keyword, and guards do not quote it.
	quoted := strings.ReplaceAll(strings.ToLower(text), "`", `"`)
	if err != nil || len(source) != len(text)+2 || !setsColumn(text, column) || strings.Contains(quoted, `"`+column+`"`) {
		return nil
	}
	s := &sqlLiteral{site: site, lit: lit, text: text}
	if sig, ok := site.Info.TypeOf(site.Call.Fun).(*types.Signature); ok && sig.Variadic() && sig.Params().Len() > 1 && !site.Call.Ellipsis.IsValid() {
		args := site.Call.Args[sig.Params().Len()-2:]
		s.query = args[0]
		for _, arg := range args[1:] {
			s.args = append(s.args, argument{arg, site.Source(arg)})
		}
	}
	return s
}

func declineStatement() []finding.Fix {
	return fix.Decline("the write is not a plain UPDATE or upsert in a literal of its own that a condition can be added to", nextGuard)
}

func (s *sqlLiteral) parsed() *sqltext.Statement { return &sqltext.ParseText(s.text)[0] }

func (s *sqlLiteral) assignments() []sqltext.Column {
	statement := s.parsed()
	return slices.Concat(statement.Set, statement.ConflictSet)
}

// nextPlaceholder returns the placeholder for one more argument, or "" if none can be added.
func (s *sqlLiteral) nextPlaceholder() string {
	switch {
	case len(s.args) == 0:
		return ""
	case strings.Contains(s.text, "$"+strconv.Itoa(len(s.args))):
		return "$" + strconv.Itoa(len(s.args)+1)
	case strings.Count(s.text, "?") == len(s.args):
		return "?"
	}
	return ""
}

// compare adds a condition on the stored and the new value of a column. The condition
// must use the new value exactly once if that is "?".
func (s *sqlLiteral) compare(name string, condition func(stored, value string) string) (declined []finding.Fix) {
	value := s.placeholder(name)
	for _, c := range updatesOf(s.parsed()) {
		switch {
		case c.Name != name:
		case c.From == sqltext.FromExcluded && c.Ref == name:
			value = "EXCLUDED." + name
		case c.From == sqltext.FromParam && c.Param > 0 && s.nextPlaceholder() == "?" && sqltext.Placeholder(s.text, name) == "?":
			if arg := s.args[c.Param-1]; arg.expr == nil || edit.Plain(arg.expr) || arg.text != s.site.Source(arg.expr) {
				value, s.args = "?", append(s.args, argument{text: arg.text})
			}
		}
	}
	if value == "" {
		return fix.Decline(name+" is not set from a placeholder that the guard could reuse", nextGuard)
	}
	in, ok := sqltext.AndWhere(s.text, func(table string) string { return condition(column(table, name), value) })
	if !ok {
		return declineStatement()
	}
	s.text = in.Apply(s.text)
	return nil
}

// placeholder returns the numbered or named placeholder that an UPDATE assigns to a
// column unchanged, or "".
func (s *sqlLiteral) placeholder(column string) string {
	if p := sqltext.Placeholder(s.text, column); p != "" && strings.ContainsAny(p[:1], "$:@") {
		return p
	}
	return ""
}

func (s *sqlLiteral) amend(in sqltext.Insertion, message string) []finding.Fix {
	s.text = in.Apply(s.text)
	return s.offer(message)
}

// offer returns the changes to the statement and its arguments as a safe fix.
func (s *sqlLiteral) offer(message string) []finding.Fix {
	e, quote := s.site.Edits(), s.lit.Value[:1]
	e.Replace(s.lit, quote+s.text+quote)
	previous := s.query
	for _, arg := range s.args {
		if arg.expr == nil {
			e.Behind(previous, ", "+arg.text)
			continue
		}
		if previous = arg.expr; arg.text != s.site.Source(arg.expr) {
			e.Replace(arg.expr, arg.text)
		}
	}
	return e.Safe(message)
}
