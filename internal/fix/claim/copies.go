package claim

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file finds the code that passes the headers of a received message on to another.

// clientPaths holds the prefixes of the import paths of the clients whose headers are followed.
var clientPaths = []string{
	"github.com/IBM/sarama", "github.com/Shopify/sarama", "github.com/segmentio/kafka-go", "github.com/twmb/franz-go/pkg/kgo",
	"github.com/confluentinc/confluent-kafka-go/", "github.com/rabbitmq/amqp091-go", "github.com/streadway/amqp",
	"github.com/nats-io/nats.go", "github.com/redis/go-redis/v9", "github.com/go-redis/redis/v8",
	"github.com/aws/aws-sdk-go-v2/service/sqs", "github.com/aws/aws-sdk-go-v2/service/sns", "cloud.google.com/go/pubsub",
	"github.com/ThreeDotsLabs/watermill/message", "github.com/hibiken/asynq",
}

// copiesHeader reports whether packages may pass a header of a received message on to another
// message, so that several messages have the same value.
func copiesHeader(packages []*edit.Package, header string) bool {
	// The relay of a wired outbox replaces the header.
	packages = slices.DeleteFunc(slices.Clone(packages), func(p *edit.Package) bool { return p.Types.Scope().Lookup("envelopeHeader") != nil })
	return len(newSyntaxIndex(packages).headerCopies(header)) > 0
}

// headerCopies returns the messages that get the headers of a received one, in a function that
// does not delete the named header.
func (m *syntaxIndex) headerCopies(header string) (messages []ast.Expr) {
	add := func(message ast.Expr, values ...ast.Expr) {
		copies := func(x ast.Expr) bool { return m.holdsReceivedHeaders(x, message, map[*types.Var]bool{}) }
		if message != nil && slices.ContainsFunc(values, copies) {
			messages = append(messages, message)
		}
	}
	for n := range every[ast.Node](m) {
		switch n := n.(type) {
		case *ast.KeyValueExpr: // Msg{Header: h}
			if m.isHeaders(n.Key) {
				add(m.parent(n).(ast.Expr), n.Value)
			}
		case *ast.AssignStmt: // out.Header = h, or out.Header[k] = v
			add(m.ownerOfHeaders(n.Lhs[0]), n.Rhs...)
			if field, ok := n.Lhs[0].(*ast.SelectorExpr); ok && m.redirects(field) {
				messages = append(messages, field.X)
			}
		case *ast.CallExpr: // out.Header.Add(k, v), or maps.Copy(out.Header, h)
			if target := m.filledBy(n); target != nil {
				add(m.ownerOfHeaders(target), n.Args...)
			}
		}
	}
	return slices.DeleteFunc(messages, func(x ast.Expr) bool { return m.deletes(enclosing[*ast.FuncDecl](m.cursor(x)), header) })
}

// filledBy returns the map to which call adds entries whose keys vary, or nil.
func (m *syntaxIndex) filledBy(call *ast.CallExpr) ast.Expr {
	switch method, ok := call.Fun.(*ast.SelectorExpr); {
	case !ok, len(call.Args) != 2, m.constant(call.Args[0]) != "":
	case method.Sel.Name == "Copy":
		return call.Args[0]
	case method.Sel.Name == "Add", method.Sel.Name == "Set":
		return method.X
	}
	return nil
}

// isOfClient reports whether x names a field or method of a broker's library.
func (m *syntaxIndex) isOfClient(x ast.Expr) bool {
	obj := m.object(x)
	return obj != nil && obj.Pkg() != nil && slices.ContainsFunc(clientPaths, func(path string) bool { return strings.HasPrefix(obj.Pkg().Path(), path) })
}

// isHeaders reports whether x names the field or getter for the headers of a message.
func (m *syntaxIndex) isHeaders(x ast.Expr) bool {
	_, isType := m.object(x).(*types.TypeName)
	return !isType && m.isOfClient(x) && catalog.HeaderFields.Has(m.object(x).Name())
}

// ownerOfHeaders returns the message whose headers x is, or is an element of, or nil.
func (m *syntaxIndex) ownerOfHeaders(x ast.Expr) ast.Expr {
	if element, ok := x.(*ast.IndexExpr); ok {
		x = element.X
	}
	if field, ok := x.(*ast.SelectorExpr); ok && m.isHeaders(field) {
		return field.X
	}
	return nil
}

// redirects reports whether an assignment to field gives a received message a new destination.
func (m *syntaxIndex) redirects(field *ast.SelectorExpr) bool {
	isDestination := field.Sel.Name == "Subject" || field.Sel.Name == "Topic"
	return isDestination && m.isOfClient(field) && m.isReceived(field.X)
}

// isReceived reports whether x is a message that the module may not have built.
func (m *syntaxIndex) isReceived(x ast.Expr) bool {
	return catalog.ReceivedTypes.Has(edit.TypeName(m.typeOf(x))) && !m.isBuilt(x)
}

// holdsReceivedHeaders reports whether x may be computed from all headers of a received message
// other than target.
func (m *syntaxIndex) holdsReceivedHeaders(x, target ast.Expr, seen map[*types.Var]bool) (holds bool) {
	ast.Inspect(x, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.IndexExpr: // one header, by its name
			return m.constant(n.Index) == ""
		case *ast.CallExpr:
			if fn := m.callee(n); fn != nil && len(n.Args) == 1 && m.constant(n.Args[0]) != "" {
				return false // likewise
			}
			for _, fn := range m.callees(n) {
				if results := fn.Signature().Results(); results.Len() > 0 {
					holds = holds || m.mayHoldHeaders(results.At(0), target, seen)
				}
			}
		case *ast.SelectorExpr:
			if m.isHeaders(n) {
				holds = holds || types.ExprString(n.X) != types.ExprString(target) && m.isReceived(n.X)
				return false
			}
		case *ast.Ident:
			holds = holds || m.mayHoldHeaders(m.variable(n), target, seen)
		}
		return !holds
	})
	return holds
}

// mayHoldHeaders is like holdsReceivedHeaders for a variable, which may be nil.
func (m *syntaxIndex) mayHoldHeaders(v *types.Var, target ast.Expr, seen map[*types.Var]bool) bool {
	if v == nil || seen[v] || !m.declares(v) || edit.IsContext(v.Type()) { // a context takes only the trace from them
		return false
	}
	seen[v] = true
	var values []ast.Expr
	for _, from := range m.assigned[v] {
		// A string holds one header, unless it goes through all of them.
		_, isElement := m.parent(from.Expr).(*ast.RangeStmt)
		if _, isBasic := v.Type().Underlying().(*types.Basic); isElement || !isBasic {
			values = append(values, from.Expr)
		}
	}
	for _, id := range m.usesOf(v) {
		if call := enclosing[*ast.CallExpr](m.cursor(id)); call != nil && m.filledBy(call) == ast.Expr(id) {
			values = append(values, call.Args...)
		}
	}
	return slices.ContainsFunc(values, func(x ast.Expr) bool { return m.holdsReceivedHeaders(x, target, seen) })
}

// deletes reports whether a function deletes the named header.
func (m *syntaxIndex) deletes(function *ast.FuncDecl, header string) bool {
	return function != nil && edit.Contains(function, func(call *ast.CallExpr) bool {
		obj := m.object(call.Fun)
		isDelete := obj != nil && (obj.Name() == "Del" || obj.Name() == "delete")
		return isDelete && len(call.Args) > 0 && m.constant(call.Args[len(call.Args)-1]) == header
	})
}
