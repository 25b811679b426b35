package wire

import (
	"bytes"
	"cmp"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

// An editor places the statements of wiring. Unlike those of a fix, they import a
// package that may not exist yet, so the caller must type-check the result.
type editor struct {
	m      *module
	change edit.Change
	// locals holds the names of the added variables.
	locals map[inFile]bool
	// followed holds the statement after which follow has added one, for each expression.
	followed map[ast.Expr]ast.Stmt
	// rewritten holds the new text of the calls whose arguments have changed.
	rewritten map[ast.Expr]string
	// hoisted holds the expressions that hoist has moved.
	hoisted []ast.Expr
}

// An inFile is a name in one file.
type inFile struct {
	file *edit.File
	name string
}

func newEditor(m *module) *editor {
	return &editor{m: m, locals: map[inFile]bool{}, followed: map[ast.Expr]ast.Stmt{}, rewritten: map[ast.Expr]string{}}
}

// insert adds text at pos, in the file of n.
func (e *editor) insert(n ast.Node, pos token.Pos, text string) {
	e.change.In(e.m.file(n)).Between(pos, pos, text)
}

func (e *editor) replace(n ast.Node, text string) { e.change.In(e.m.file(n)).Replace(n, text) }

// restOfLine returns the text from pos to the line ending, in the file of n.
func (e *editor) restOfLine(n ast.Node, pos token.Pos) string {
	f := e.m.file(n)
	rest, _, _ := bytes.Cut(f.Text[f.Offset(pos):], []byte("\n"))
	return string(rest)
}

// separator returns a line break if there is text between pos and the end of its line.
func (e *editor) separator(n ast.Node, pos token.Pos) string {
	if strings.TrimSpace(e.restOfLine(n, pos)) == "" {
		return ""
	}
	return "\n"
}

// newline returns a line break and the indentation of n.
func (e *editor) newline(n ast.Node) string { return "\n" + e.m.file(n).Indentation(n.Pos()) }

// insertAfter adds lines below n and its trailing comment.
func (e *editor) insertAfter(n ast.Node, lines string) {
	pos := n.End()
	if rest := e.restOfLine(n, pos); strings.HasPrefix(strings.TrimSpace(rest), "//") {
		pos += token.Pos(len(rest))
	}
	e.insert(n, pos, strings.ReplaceAll("\n"+lines, "\n", e.newline(n)))
}

func (e *editor) outboxName(n ast.Node) string { return e.importName(n, e.m.outbox.ImportPath) }

// importName returns the name of a package in the file of n, and imports it if necessary.
func (e *editor) importName(n ast.Node, importPath string) string {
	f, pkg := e.m.file(n), e.m.pkg(n)
	for _, spec := range f.Syntax.Imports {
		if name := pkg.Info.PkgNameOf(spec); name != nil && name.Imported().Path() == importPath && e.m.file(n).Object(name.Name(), n.Pos()) == name {
			return name.Name()
		}
	}
	name := edit.UnusedName(path.Base(importPath), func(name string) bool {
		return edit.Mentions(f.Syntax, name) || pkg.Types.Scope().Lookup(name) != nil
	})
	alias := name
	if name == path.Base(importPath) {
		alias = ""
	}
	e.change.In(f).ImportAs(alias, importPath)
	return name
}

// host returns the statement of a block that evaluates x exactly once, or nil.
func (m *module) host(x ast.Expr) ast.Stmt {
	stmt := enclosing[ast.Stmt](m.cursor(x))
	switch stmt.(type) {
	case *ast.AssignStmt, *ast.ReturnStmt, *ast.ExprStmt, *ast.DeclStmt:
	default:
		return nil
	}
	if branch, ok := m.parent(stmt).(*ast.IfStmt); ok {
		stmt = branch
	}
	switch m.parent(stmt).(type) {
	case *ast.BlockStmt, *ast.CaseClause, *ast.CommClause:
		return stmt
	}
	return nil
}

// canFollow reports whether follow supports x.
func (e *editor) canFollow(x ast.Expr) bool {
	results, several := e.m.pkg(x).Info.TypeOf(x).(*types.Tuple)
	if e.m.file(x) == nil || e.m.host(x) == nil {
		return false
	}
	return !several || results.Len() == 2 && edit.IsError(results.At(1).Type())
}

// follow adds a statement that runs when the constructor x has succeeded. The function
// statement receives the variable that holds the result; a new one is named after base.
func (e *editor) follow(x ast.Expr, base string, statement func(variable string) string) {
	m, host := e.m, e.m.host(x)
	assign := m.plainAssignment(x)
	if assign == nil {
		e.hoist(x, base, statement)
		return
	}
	variable := m.file(x).Source(assign.Lhs[0])
	text, last := statement(variable), m.cursor(host)
	if len(assign.Lhs) == 2 {
		err := m.file(x).Source(assign.Lhs[1])
		if next, ok := last.NextSibling(); ok && m.leavesOnError(next.Node(), err) {
			last = next
		} else {
			text = ifNil(err, text)
		}
	} else {
		// The fields of a kafka.Writer may be set after its literal.
		for next, ok := last.NextSibling(); ok; next, ok = next.NextSibling() {
			for later := range edit.All[*ast.AssignStmt](next.Node()) {
				if strings.HasPrefix(types.ExprString(later.Lhs[0]), variable+".") {
					last = next
				}
			}
		}
	}
	e.followed[x] = last.Node().(ast.Stmt)
	e.insertAfter(last.Node(), text)
}

// plainAssignment returns the statement that assigns all results of x, unconverted, or nil.
func (m *module) plainAssignment(x ast.Expr) *ast.AssignStmt {
	assign, ok := m.host(x).(*ast.AssignStmt)
	if !ok || len(assign.Rhs) != 1 || assign.Rhs[0] != x {
		return nil
	}
	converts := !types.Identical(m.typeOf(assign.Lhs[0]), m.typeOf(x))
	if converts || slices.ContainsFunc(assign.Lhs, func(lhs ast.Expr) bool { return types.ExprString(lhs) == "_" }) {
		return nil
	}
	return assign
}

// shareArgs returns expressions for the arguments of call that can be repeated after it.
// A literal or a call is first moved into a variable, named after its element of bases,
// so that there are no two copies to keep equal.
func (e *editor) shareArgs(call *ast.CallExpr, bases ...string) []string {
	var texts []string
	for i, arg := range call.Args {
		text, host := e.m.file(call).Source(arg), e.m.host(call)
		if e.m.object(arg) == nil && i < len(bases) {
			name := e.newLocal(call, bases[i])
			e.insert(call, host.Pos(), name+" := "+text+e.newline(host))
			if e.m.plainAssignment(call) != nil {
				e.replace(arg, name)
			}
			text = name
		}
		texts = append(texts, text)
	}
	e.rewritten[call] = e.m.file(call).Source(call.Fun) + "(" + strings.Join(texts, ", ") + ")"
	return texts
}

// newLocal returns an unused name for a variable in the function around x.
func (e *editor) newLocal(x ast.Node, base string) string {
	f, function := e.m.file(x), enclosing[ast.Decl](e.m.cursor(x))
	variable := edit.UnusedName(base, func(name string) bool {
		return e.locals[inFile{f, name}] || edit.Mentions(function, name) || edit.Mentions(function, name+"Err")
	})
	e.locals[inFile{f, variable}] = true
	return variable
}

// hoist moves x into new variables above its statement.
func (e *editor) hoist(x ast.Expr, base string, statement func(variable string) string) {
	host, variable := e.m.host(x), e.newLocal(x, base)
	results, text := variable, statement(variable)
	if _, fallible := e.m.pkg(x).Info.TypeOf(x).(*types.Tuple); fallible {
		results, text = variable+", "+variable+"Err", ifNil(variable+"Err", text)
	}
	e.insert(x, host.Pos(), results+" := "+cmp.Or(e.rewritten[x], e.m.file(x).Source(x))+strings.ReplaceAll("\n"+text+"\n", "\n", e.newline(host)))
	e.replace(x, results)
	e.hoisted = append(e.hoisted, x)
}

func ifNil(err, statement string) string {
	return fmt.Sprintf("if %s == nil {\n\t%s\n}", err, statement)
}

// leavesOnError reports whether n is "if err != nil" with a body that does not fall through.
func (m *module) leavesOnError(n ast.Node, err string) bool {
	branch, ok := n.(*ast.IfStmt)
	isBareIf := ok && branch.Init == nil && branch.Else == nil
	if !isBareIf || len(branch.Body.List) == 0 || types.ExprString(branch.Cond) != err+" != nil" {
		return false
	}
	switch last := edit.Final(branch.Body.List).(type) {
	case *ast.ReturnStmt, *ast.BranchStmt:
		return true
	case *ast.ExprStmt:
		return facts.NeverReturns(m.pkg(n), edit.CallOf(last))
	}
	return false
}
