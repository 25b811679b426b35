package handlers

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file connects a subscription to the call that declares its consumer at the broker.
// Only the names of the stream and consumer relate them:
//
//	js.AddConsumer("ORDERS", &nats.ConsumerConfig{Durable: "billing"})
//	js.Subscribe("orders", handle, nats.Bind("ORDERS", "billing"))

// declarationOf returns the call that configures the consumer that use names, if there is one.
// It is ambiguous if several calls may, or one by an unknown name, and the choice matters.
func (set *Set) declarationOf(use ir.Call) (declaration ir.Call, ambiguous bool) {
	name, ok := consumerName(use.Node)
	if !ok || isDeclaration(use.Node) {
		return ir.Call{}, false
	}
	var certain, possible []ir.Call
	for _, c := range memo.Get(&set.declarations, use.Node.Entry.Symbol.Package, set.findDeclarations) {
		switch declared, _ := consumerName(c.Node); {
		case excludes(use.Node, c.Node):
		case declared == name && (name != unknownName || c.Func == use.Func):
			certain = append(certain, c)
		case declared == unknownName, name == unknownName:
			possible = append(possible, c)
		}
	}
	if len(certain) == 0 {
		return ir.Call{}, slices.ContainsFunc(possible, func(c ir.Call) bool { return c.Node.Mode().Early })
	}
	first := certain[0].Node.Mode()
	return certain[0], slices.ContainsFunc(certain, func(c ir.Call) bool { return c.Node.Mode().Ack != first.Ack })
}

// excludes reports whether the options of a subscription overrule a declaration: they name
// another stream, or an ack policy of their own.
func excludes(use, declaration *ir.Node) bool {
	stream, isKnown := declaration.SettingOf("#0")
	return slices.ContainsFunc(use.Settings(), func(s ir.Setting) bool {
		isOtherStream := catalog.StreamOptions.Has(s.Name) && isKnown && s.Value != unknownName && s.Value != stream
		return isOtherStream || catalog.AckPolicies.Has(s.Name)
	})
}

const unknownName = "?"

// consumerName returns the name that n gives to a consumer, which is unknownName if it is not constant.
func consumerName(n *ir.Node) (name string, ok bool) {
	for _, option := range n.Entry.NamedBy {
		if name, _ := n.SettingOf(option); name != "" {
			return name, true
		}
	}
	return "", false
}

// isDeclaration reports whether n configures a named consumer without subscribing to a topic.
func isDeclaration(n *ir.Node) bool {
	e := n.Entry
	if e == nil || e.Kind != catalog.Consumer {
		return false
	}
	subscribes := e.Topic != catalog.NoArg
	return !subscribes && len(e.NamedBy) > 0 && len(e.Modes) > 0
}

// findDeclarations returns the declarations that use the package lib.
func (set *Set) findDeclarations(lib string) []ir.Call {
	return set.prog.Select(func(n *ir.Node) bool { return isDeclaration(n) && n.Entry.Symbol.Package == lib })
}
