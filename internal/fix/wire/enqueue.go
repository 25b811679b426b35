package wire

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strconv"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
)

// This file handles the calls that a user writes for a publish that cannot be wrapped: Enqueue,
// and the Use function of its client. The package may not declare them yet, and the loader drops
// the body of a function with errors, so they are found in the text.

// A writtenCall is a call of the outbox, without types.
type writtenCall struct {
	*ast.CallExpr
	position token.Position
	file     *ast.File
}

// findWrittenCalls returns the calls of the outbox by the name of the function.
func (m *module) findWrittenCalls() map[string][]writtenCall {
	calls, fset := map[string][]writtenCall{}, token.NewFileSet()
	for _, spec := range m.importsOf(m.outbox.ImportPath) {
		qualifier, name := m.outbox.Package, m.fset.File(spec.Pos()).Name()
		if spec.Name != nil {
			qualifier = spec.Name.Name
		}
		source, err := m.pkg(spec).Read(name)
		if err != nil {
			continue
		}
		file, _ := parser.ParseFile(fset, name, source, parser.SkipObjectResolution) // the loader reports the errors
		for call := range edit.All[*ast.CallExpr](file) {
			if fun, ok := call.Fun.(*ast.SelectorExpr); ok {
				if pkg, ok := fun.X.(*ast.Ident); ok && pkg.Name == qualifier {
					calls[fun.Sel.Name] = append(calls[fun.Sel.Name], writtenCall{call, fset.Position(call.Pos()), file})
				}
			}
		}
	}
	return calls
}

func (m *module) importsOf(path string) (list []*ast.ImportSpec) {
	for _, file := range m.syntax {
		for _, spec := range file.Imports {
			if spec.Path.Value == strconv.Quote(path) {
				list = append(list, spec)
			}
		}
	}
	return list
}

// registeredPath returns the import path of c if the module calls its Use function, or "".
func (m *module) registeredPath(c *client) string {
	for _, path := range c.paths {
		if len(m.written[c.use]) > 0 && len(m.importsOf(path)) > 0 {
			return path
		}
	}
	return ""
}

// checkEnqueues fails if a call of Enqueue names no route. The only route of a program is seldom
// the right one, since its calls need no Enqueue. A call that has worked so far gets a warning.
func (p *planner) checkEnqueues() error {
	problem := fmt.Sprintf("Enqueue does not say which client sends the message: register the client under a name, "+
		`as in %s.UseRedis("ledger", client), and set the message's Route to that name`, p.outbox.Package)
	for _, call := range p.written["Enqueue"] {
		switch {
		case len(call.Args) != 3, p.mayNameRoute(call.Args[2]):
		case p.outbox.HasWiredEnqueue():
			p.note(call.position, problem+".")
		default:
			return fmt.Errorf("%s: nothing was written, because %s", call.position, problem)
		}
	}
	return nil
}

// mayNameRoute reports whether a message may have its Route set. Enqueue itself rejects one that has not.
func (m *module) mayNameRoute(message ast.Expr) bool {
	if _, isLiteral := message.(*ast.CompositeLit); isLiteral {
		return edit.Mentions(message, "Route")
	}
	return slices.ContainsFunc(m.written["Enqueue"], func(c writtenCall) bool { return edit.Mentions(c.file, "Route") })
}
