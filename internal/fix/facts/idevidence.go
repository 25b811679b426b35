package facts

import (
	"cmp"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

// This file ranks a field that may be the ID of its message. There are two ways to show that it is.
//
// Each producer in the module may generate a new value for each message ([ByProducer]):
//
//	publish(OrderPaid{EventID: uuid.NewString()})
//
// Or the type may be an envelope, which wraps events of any kind. It names no entity, such as an order,
// to which the ID could belong instead ([OfEnvelope]):
//
//	type Event struct { ID, Type string; Data []byte }

// evidenceFor ranks a field of the struct in owner. The owner is the variable message itself, or
// one of its fields. use says what the handler does with the message's fields.
func evidenceFor(s *edit.Site, message, owner, field *types.Var, use guard.FieldUse) IDEvidence {
	typeName := typeWords(heuristic.Words(heuristic.Unqualified(edit.TypeName(owner.Type()))))
	subject := subjectOf(field)
	entity := cmp.Or(subject, strings.Join(typeName, "")) // "event" for EventID and for Event.ID
	supply := idSupplyOf(s.Module, message, owner, field)
	switch {
	case namesOtherEntity(owner, field):
		return AnyReference
	case supply == mayBeShared:
		return ByNameOnly
	case len(origin.OmittedIn(s.Module, field)) > 0:
		return ByNameOnly // a producer leaves the field empty
	case Of(s.Package).writesTableOf(entity):
		return ByNameOnly // the ID may be that of a row, as in a service that sells tickets for events
	case supply == freshPerMessage && (typeName.isEvent() || subject != ""):
		return ByProducer // but not for Order.ID, which is generated once for all messages about the order
	case use.StoresOthers, slices.Contains(use.Stored, field.Name()):
		return ByNameOnly // the handler may treat the field as business data
	case isIntegerID(field):
		return ByNameOnly // a counter may be unique only within one chat or shop
	case typeName.isEnvelope() && (subject == "" || heuristic.EventWord.Matches(subject)):
		return OfEnvelope
	}
	return ByNameOnly // BetSettled.EventID, for example, may identify a sports event
}

// writesTableOf reports whether the program changes a table that is named after the entity, in the
// singular or the plural.
func (p *Program) writesTableOf(entity string) bool {
	names := []string{entity, heuristic.EntityName(entity)} // an EventRecord may be in event_records or events
	return p.hasStatement(func(e *ir.Effect) bool {
		table := e.TableName()
		return isRowWrite(e) && table.By != 0 && slices.Contains(names, heuristic.EntityName(table.Text))
	})
}

// subjectOf returns what the name of a field says that it identifies: "order" for OrderID, and "" for ID.
func subjectOf(field *types.Var) string {
	return strings.TrimSuffix(heuristic.Normalize(field.Name()), "id")
}

// namesOtherEntity reports whether field is named as the ID of something other than the message,
// as msg.Customer.ID and msg.OrderID are.
func namesOtherEntity(owner, field *types.Var) bool {
	if subjectOf(field) == "" {
		return owner.IsField() && !owner.Embedded()
	}
	return !heuristic.UniqueMessageField.Matches(field.Name()) && !heuristic.IdempotencyKeyName.Matches(field.Name())
}

func isIntegerID(field *types.Var) bool {
	basic, ok := field.Type().Underlying().(*types.Basic)
	return ok && basic.Info()&types.IsInteger != 0
}

// typeWords holds the words in the name of a type, such as "order" and "shipped".
type typeWords []string

// isEvent reports whether the type is named like an event, as OrderShipped and OrderEvent are.
func (words typeWords) isEvent() bool {
	return slices.ContainsFunc(words, heuristic.PastTenseWord.Matches) ||
		slices.ContainsFunc(words, heuristic.EventWord.Matches)
}

// isEnvelope reports whether the type is named like an event, but names neither an entity nor an action.
func (words typeWords) isEnvelope() bool {
	isSpecific := func(word string) bool {
		return heuristic.PastTenseWord.Matches(word) || !heuristic.EnvelopeWord.Matches(word)
	}
	return words.isEvent() && !slices.ContainsFunc(words, isSpecific)
}

// An idSupply says how the code of the module fills in an ID field.
type idSupply uint8

const (
	suppliedElsewhere idSupply = iota // it never assigns the field, or reads some values from outside
	freshPerMessage                   // each assignment generates a value for one message
	mayBeShared                       // some assignment may give one value to several messages
)

// idSupplyOf examines all assignments in m to field. The variables are those of evidenceFor.
func idSupplyOf(m *edit.Module, message, owner, field *types.Var) idSupply {
	values := origin.Assignments(m, field)
	if len(values) == 0 {
		return suppliedElsewhere
	}
	supply := freshPerMessage
	for _, value := range values {
		switch {
		case value.Out: // rows.Scan(&e.ID), as when a relay reads its outbox
			supply = suppliedElsewhere
		case value.Expr == nil: // the value is unknown
			return mayBeShared
		case !generatesID(value), isReused(m, value, message.Type()):
			return mayBeShared
		case owner != message && (isReused(m, value, owner.Type()) || getsCopy(m, owner)):
			return mayBeShared
		}
	}
	return supply
}

// getsCopy reports whether field may be given an existing struct, which other messages may get too:
//
//	for _, item := range items { publish(Shipped{Meta: meta, Item: item}) }
func getsCopy(m *edit.Module, field *types.Var) bool {
	return slices.ContainsFunc(origin.Assignments(m, field), func(value origin.Origin) bool {
		return !edit.Is[*ast.CompositeLit](value.Expr) && !edit.Is[*ast.CallExpr](value.Expr)
	})
}

// generatesID reports whether the expression of o calls a library for a value that does not repeat, as
// uuid.NewString() does. Clocks and math/rand do not count.
func generatesID(o origin.Origin) bool {
	if edit.Contains(o.Expr, func(s *ast.SliceExpr) bool { return s.Low != nil || s.High != nil }) {
		return false // a part of a random ID may repeat
	}
	isGenerator := func(call *ast.CallExpr) bool {
		fn, _ := typeutil.Callee(o.Pkg.Info, call).(*types.Func)
		if !ssax.IsNondeterministic(fn) || o.Pkg.Module.Declares(fn) {
			return false
		}
		isClock := fn.Name() == "Now"
		return !isClock && !catalog.RepeatingSources.Has(fn.Pkg().Path())
	}
	mayDropID := func(call *ast.CallExpr) bool {
		return !isGenerator(call) && edit.Contains(call, isGenerator) && mayChoose(o.Pkg, call)
	}
	return edit.Contains(o.Expr, isGenerator) && !edit.Contains(o.Expr, mayDropID)
}

// mayChoose reports whether call may return another value in place of an operand, as
// cmp.Or(req.OrderID, uuid.NewString()) does.
func mayChoose(p *edit.Package, call *ast.CallExpr) bool {
	switch fn := typeutil.StaticCallee(p.Info, call); {
	case p.Info.Types[call.Fun].IsType(): // a conversion
		return false
	case fn == nil, p.Module.Declares(fn): // its body is not examined
		return true
	case catalog.FormattingPackages.Has(fn.Pkg().Path()):
		return false
	}
	// The first argument is the subject, as in strings.ReplaceAll(id, "-", ""). A later one may be a fallback.
	isVariable := func(arg ast.Expr) bool { return p.Info.Types[arg].Value == nil }
	return len(call.Args) > 1 && slices.ContainsFunc(call.Args[1:], isVariable)
}

// isReused reports whether a message may be changed and sent again with the ID that id has generated.
// That is assumed if any other assignment statement in m sets a field of the message's type, or if the
// function of id sets a part of such a field:
//
//	e := Event{ID: uuid.NewString()}
//	for _, item := range items { e.Item = item; publish(e) }
func isReused(m *edit.Module, id origin.Origin, message types.Type) bool {
	fields := edit.FieldsOf(message)
	if fn := m.FuncAt(id.Pkg.Fset.Position(id.Expr.Pos())); fn != nil {
		isPart := func(target ast.Expr) bool { // e.Item.Name
			part, ok := target.(*ast.SelectorExpr)
			return ok && fn.UsesVar(part.X, func(v *types.Var) bool { return slices.Contains(fields, v) })
		}
		setsPart := func(stmt ast.Stmt) bool {
			return !edit.Encloses(stmt, id.Expr) && slices.ContainsFunc(edit.Targets(stmt), isPart)
		}
		if edit.Contains(fn.Node, setsPart) {
			return true
		}
	}
	changesMessage := func(value origin.Origin) bool {
		switch {
		case value.Expr == nil: // the assignment is unknown
			return true
		case edit.Encloses(value.Expr, id.Expr): // it sets the ID
			return false
		case value.Out: // a call such as Scan fills in the field
			return false
		}
		fn := m.FuncAt(value.Pkg.Fset.Position(value.Expr.Pos()))
		return fn != nil && edit.Is[*ast.AssignStmt](fn.Enclosing(value.Expr).Around[1])
	}
	return slices.ContainsFunc(fields, func(field *types.Var) bool {
		return slices.ContainsFunc(origin.Assignments(m, field), changesMessage)
	})
}
