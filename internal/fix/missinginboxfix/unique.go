package missinginboxfix

import (
	"go/ast"
	"go/types"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// fixInsert gives a unique key to the column in which an insert stores the declared ID of
// the message, and makes the insert ignore a conflict on it. It returns nil unless that is
// all the table's rows need: one statement inserts them, once for each message.
func fixInsert(s *edit.Site) []finding.Fix {
	literal, insert, args := plainInsert(s)
	if insert == nil || !ignoresResult(s) {
		return nil
	}
	if table := facts.Of(s.Package).Table(insert.Table); table == nil || table.Partitioned {
		return nil // a unique key would have to include the partition key
	}
	inserts := slices.DeleteFunc(facts.Of(s.Package).Writes(insert.Table), func(w facts.Write) bool { return w.Verb != sqltext.VerbInsert })
	if len(inserts) != 1 {
		return nil
	}
	for _, column := range insert.Set {
		if column.From != sqltext.FromParam {
			continue
		}
		message := messageWithID(s, args[column.Param-1], map[*ast.CallExpr]bool{})
		if message == nil || facts.RunsOnce(s, message) != nil {
			continue
		}
		text := s.Source(literal)
		end := len(strings.TrimRight(text[:len(text)-1], " \t\n"))
		key := finding.NewKey{Table: insert.Table, Columns: []string{column.Name}}
		e := s.Edits()
		e.Replace(literal, text[:end]+" ON CONFLICT ("+column.Name+") DO NOTHING"+text[end:])
		fixes := e.Unsafe("insert one row for each message, by a unique key on "+column.Name,
			"the key exists before this code runs, which needs a table without duplicates: "+key.Add(),
			"every message has an ID, and only one subscription runs this insert for it")
		if len(fixes) > 0 {
			fixes[0].Key = &key
		}
		return fixes
	}
	return nil
}

// plainInsert returns the literal, statement and arguments of a call that inserts one row
// into PostgreSQL, with unquoted names and no clause after its values. Otherwise the
// statement is nil.
func plainInsert(s *edit.Site) (*ast.BasicLit, *sqltext.Statement, []ast.Expr) {
	i := slices.IndexFunc(s.Call.Args, func(arg ast.Expr) bool { _, ok := arg.(*ast.BasicLit); return ok })
	if i < 0 || s.Call.Ellipsis.IsValid() {
		return nil, nil, nil
	}
	literal, args := s.Call.Args[i].(*ast.BasicLit), s.Call.Args[i+1:]
	text, err := strconv.Unquote(literal.Value)
	if err != nil || !sqltext.IsPlainInsert(text) {
		return nil, nil, nil
	}
	insert := &sqltext.ParseText(text)[0]
	if slices.ContainsFunc(insert.Set, func(c sqltext.Column) bool {
		return c.Name == "" || c.From == sqltext.FromParam && (c.Param < 1 || c.Param > len(args))
	}) {
		return nil, nil, nil
	}
	return literal, insert, args
}

// ignoresResult reports whether the code discards the row count, as in _, err := db.Exec(q).
func ignoresResult(s *edit.Site) bool {
	assign, ok := s.Around[1].(*ast.AssignStmt)
	return ok && len(assign.Lhs) == 2 && s.Source(assign.Lhs[0]) == "_"
}

// messageWithID returns the type of the message whose declared ID x is, or nil. It follows
// an unchanged parameter to the only call that handlers make.
func messageWithID(s *edit.Site, x ast.Expr, seen map[*ast.CallExpr]bool) types.Type {
	for _, v := range s.Vars(s.Call.Pos()) {
		if entry, _ := facts.MessageType(s.Package, v.Type()); entry.Library == "" && len(entry.ID) == 1 {
			if id, ok := facts.Select(s.Package, v, entry.ID[0]); ok && id.Text == s.Source(x) {
				return v.Type()
			}
		}
	}
	name, ok := x.(*ast.Ident)
	if _, declared := s.Function().(*ast.FuncDecl); !ok || !declared || seen[s.Call] || !s.Keeps(s.Body().List, name) {
		return nil
	}
	seen[s.Call] = true
	params := slices.Collect(s.Signature().Params().Variables())
	i := slices.IndexFunc(params, func(v *types.Var) bool { return v == s.Info.Uses[name] })
	callers, exclusive := facts.HandlerCalls(s)
	if i < 0 || !exclusive || len(callers) != 1 || len(callers[0].Call.Args) != len(params) {
		return nil
	}
	return messageWithID(callers[0], callers[0].Call.Args[i], seen)
}
