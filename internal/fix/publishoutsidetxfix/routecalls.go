package publishoutsidetxfix

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file generates the two halves of a stored publish (see route.go). The store function puts the
// arguments in a row, and a case of the relay function restores them and makes the original call.
// For bus.Publish(ctx, topic, order), without the error checks:
//
//	func enqueueOrder(ctx context.Context, tx *sql.Tx, topic string, order Order) error {
//		encoded, err := json.Marshal(order)
//		return outbox.Enqueue(ctx, tx, outbox.Message{Type: outboxRoute + "Order", Topic: topic, Payload: encoded})
//	}
//
//	case outboxRoute + "Order":
//		var order Order
//		err := json.Unmarshal(m.Payload, &order)
//		return sender.publisher.Publish(ctx, m.Topic, order)
//
// A value that has no field of its own in the row is encoded as JSON. Several such values form one object.
// The functions below return source text, and add the imports that it needs to their parameter e.

// The fields of the generated outbox.Message that can hold a value without encoding.
const (
	topicField   = "Topic"
	keyField     = "Key"
	payloadField = "Payload"
)

// messageType returns the expression for the Type of the rows that the named store function writes.
func (rt *route) messageType(name string, enc encoding) string {
	prefix := routeConst + rt.number + " + "
	suffix := strings.TrimPrefix(name, storePrefix) + string(enc)
	if rt.programVar != "" {
		return prefix + rt.programVar + " + " + strconv.Quote(":"+suffix)
	}
	return prefix + strconv.Quote(suffix)
}

// storeFunc returns the declaration of the store function for c. way says how it gets its transaction.
func (rt *route) storeFunc(e *edit.Edits, name string, c *storedCall, way facts.TxSource) string {
	outbox := e.Import(rt.outbox.Path())
	params, txType := []string{"ctx context.Context"}, e.Type(rt.outbox.txType())
	var checkStarted, findTx string
	if rt.started != "" {
		failure := strconv.Quote(rt.Types.Name() + "." + rt.startFunc() + " has not run, so nothing would send the message")
		checkStarted = "if !" + rt.started + ".Load() " + edit.Braced("return "+e.Import("errors")+".New("+failure+")")
	}
	if way == facts.ByParam {
		params = append(params, "tx "+txType)
	} else {
		findTx = "tx, ok := ctx.Value(" + outbox + ".TxKey{}).(" + txType + ")\nif !ok " +
			edit.Braced(`return fmt.Errorf("the context carries no %T", tx)`)
	}
	fields := []string{"Type: " + rt.messageType(name, c.rowEncoding())}
	for _, v := range c.values {
		params = append(params, v.name+" "+e.Type(v.typ))
		if v.field != "" {
			fields = append(fields, v.field+": "+convert(e, v.name, v.typ, fieldType(v.field)))
		}
	}
	var encode string
	if len(c.encoded()) > 0 {
		encode = c.encodeStmts(e)
		fields = append(fields, payloadField+": encoded")
	}
	enqueue := fmt.Sprintf("return %s.Enqueue(ctx, tx, %[1]s.Message{%s})", outbox, strings.Join(fields, ", "))
	signature := fmt.Sprintf("func %s(%s) error", name, strings.Join(params, ", "))
	return rt.storeDoc(name, c) + signature + " " + edit.Braced(checkStarted, findTx, encode, enqueue)
}

// storeDoc returns the doc comment of the store function for c.
func (rt *route) storeDoc(name string, c *storedCall) string {
	keyNote := "While it fails, later messages wait. " +
		"To hold back only related ones, set a Key below, such as an entity's ID."
	if slices.ContainsFunc(c.values, func(v *value) bool { return v.field == keyField }) {
		keyNote = "While it fails, later messages with the same Key wait."
	}
	return fmt.Sprintf("// %s stores a call of %s in the transaction. The relay makes it after the commit.\n// %s\n",
		name, heuristic.Unqualified(rt.CalleeName(rt.Call)), keyNote)
}

// encodeStmts returns the statements that marshal the payload of c into a variable named encoded.
// c must have a value to encode.
func (c *storedCall) encodeStmts(e *edit.Edits) string {
	values := c.encoded()
	operand := values[0].name
	if len(values) > 1 {
		pairs := slicex.Map(values, func(v *value) string {
			return strconv.Quote(phrase.UpperFirst(v.name)) + ": " + convert(e, v.name, v.typ, c.rowEncoding().typeOf(v))
		})
		operand = "map[string]interface{}{" + strings.Join(pairs, ", ") + "}"
	}
	return fmt.Sprintf("encoded, err := %s.Marshal(%s)\nif err != nil %s",
		e.Import("encoding/json"), operand, edit.Braced("return err"))
}

// sendCase returns the case of the relay function that makes the call c from a row in the given encoding.
func (rt *route) sendCase(e *edit.Edits, name string, c *storedCall, enc encoding) string {
	lines := []string{"case " + rt.messageType(name, enc) + ":"}
	c.setRestored(e, enc)
	lines = append(lines, c.decodeStmts(e, enc)...)
	lines = append(lines, rt.publishStmts(e, c)...)
	return strings.Join(lines, "\n")
}

// setRestored gives each value of c the expression by which the relay function refers to it.
func (c *storedCall) setRestored(e *edit.Edits, enc encoding) {
	isObject := len(c.encoded()) > 1
	for _, v := range c.values {
		switch {
		case v.field != "":
			v.restored = convert(e, "m."+v.field, fieldType(v.field), v.typ)
		case isObject:
			v.restored = convert(e, "args."+phrase.UpperFirst(v.name), enc.typeOf(v), v.typ)
		case v.isRaw:
			v.restored = e.Import("encoding/json") + ".RawMessage(m.Payload)"
		default:
			v.restored = v.name
		}
	}
}

// decodeStmts returns the statements that unmarshal the payload of c, or nil if it is sent as it is stored.
func (c *storedCall) decodeStmts(e *edit.Edits, enc encoding) []string {
	var variable, typ string
	switch values := c.encoded(); {
	case len(values) > 1:
		variable, typ = "args", argsType(e, values, enc)
	case len(values) == 1 && !values[0].isRaw:
		variable, typ = values[0].name, e.Type(values[0].typ)
	default:
		return nil
	}
	unmarshal := e.Import("encoding/json") + ".Unmarshal(m.Payload, &" + variable + ")"
	return []string{"var " + variable + " " + typ, returnIfFails(unmarshal)}
}

// publishStmts returns the statements that make the call c and return its error. setRestored must have run.
func (rt *route) publishStmts(e *edit.Edits, c *storedCall) []string {
	args := rt.withID(strings.Join(slicex.Map(c.frame, func(p part) string { return p(e) }), ", "))
	var callee string
	if method, _ := rt.Method(rt.Call); method == nil {
		callee = c.qualified(rt.Call.Fun, nil)(e)
	} else {
		callee = rt.receiver(e) + "." + ast.Unparen(rt.Call.Fun).(*ast.SelectorExpr).Sel.Name
	}
	call := callee + "(" + args + ")"
	switch otherResults := rt.ResultsOf(rt.Call).Len() - 1; {
	case rt.client == amqpChannel: // the template's send waits for the broker's confirmation
		return []string{"return sender.send(ctx, " + strings.TrimPrefix(args, "ctx, ") + ")"}
	case errorMethodOf(rt.Site) != "":
		return []string{"return " + call + "." + errorMethodOf(rt.Site) + "()"}
	case otherResults > 0:
		return []string{strings.Repeat("_, ", otherResults) + "err := " + call, "return err"}
	}
	return []string{"return " + call}
}

// returnIfFails returns a statement that makes a call, and returns its error if it has one.
func returnIfFails(call string) string {
	return "if err := " + call + "; err != nil " + edit.Braced("return err")
}

// receiver returns the expression for the publisher in the relay function.
func (rt *route) receiver(e *edit.Edits) string {
	if rt.paramName() != "" {
		return "sender.publisher"
	}
	return (&storedCall{Site: rt.Site}).qualified(rt.publisher, nil)(e)
}

// argsType returns the struct type into which several values are restored. Fields of one type share a line.
func argsType(e *edit.Edits, values []*value, enc encoding) string {
	var order []string
	names := map[string][]string{} // by type
	for _, v := range values {
		typ := e.Type(enc.typeOf(v))
		if v.isRaw {
			typ = e.Import("encoding/json") + ".RawMessage"
		}
		if names[typ] == nil {
			order = append(order, typ)
		}
		names[typ] = append(names[typ], phrase.UpperFirst(v.name))
	}
	fields := slicex.Map(order, func(typ string) string { return strings.Join(names[typ], ", ") + " " + typ })
	return "struct " + edit.Braced(fields...)
}

// fieldType returns the type of a field of the outbox's message.
func fieldType(field string) types.Type {
	if field == topicField {
		return types.Typ[types.String]
	}
	return types.NewSlice(types.Universe.Lookup("byte").Type())
}

// convert returns the expression x of type from as one of type to.
func convert(e *edit.Edits, x string, from, to types.Type) string {
	if types.Identical(from, to) {
		return x
	}
	return e.Type(to) + "(" + x + ")"
}
