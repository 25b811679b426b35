package scaffold

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/phrase"
)

// A Method is a publishing method for which there is no template. Its only result is an error.
type Method struct {
	// Title follows Wrap and Use in the names of the generated functions.
	Title, Name string
	// Params are the types of the parameters. Each satisfies [IsStorable], or is [Typed] or [Marshaled].
	Params []string
}

const (
	// Typed stands for a type made of exported fields, plain data and [Marshaled] values. The
	// generated package cannot import it, so it becomes a type parameter.
	Typed = "T"
	// Marshaled stands for an empty interface whose value the method only passes to json.Marshal.
	Marshaled = "any"

	contextType = "context.Context"
)

var storable = []string{
	contextType, "string", "[]byte", "bool", "int", "int32", "int64", "uint", "uint8", "uint16", "uint32", "uint64",
	"time.Duration", "[]string", "map[string]string", "map[string][]byte",
}

// IsStorable reports whether the outbox can store an argument of a type and restore it
// exactly. A context is not stored; the relay passes its own.
func IsStorable(typ string) bool { return slices.Contains(storable, typ) }

// An argument describes a parameter of a [Method] for its template.
type argument struct {
	Name, Type string
	// Field and FieldType declare the property that holds it, and Stored is the property's
	// value. They are "" for a context, the topic and the payload.
	Field, FieldType, Stored string
	// Encode is the function that computes Stored, if that can fail.
	Encode string
	// IsTyped is set if Type is a type parameter.
	IsTyped bool
	// Restored is the expression that the relay passes.
	Restored string
}

// Arguments describes the parameters. The first string is the topic, and the last []byte the payload.
func (m Method) Arguments() []argument {
	topic, payload := slices.Index(m.Params, "string"), -1
	for i, typ := range m.Params {
		if typ == "[]byte" {
			payload = i
		}
	}
	var list []argument
	for i, typ := range m.Params {
		a := argument{Name: fmt.Sprint("arg", i), Type: typ}
		switch field := fmt.Sprint("Arg", i); {
		case typ == contextType:
			a.Name, a.Restored = "_", "ctx"
		case i == topic:
			a.Name, a.Restored = "topic", "m.Topic"
		case i == payload:
			a.Name, a.Restored = "payload", "m.Payload"
		case typ == Typed:
			a.Type, a.IsTyped, a.Encode = fmt.Sprint(Typed, i), true, "encodeValue"
			a.Field, a.FieldType, a.Stored, a.Restored = field, "*value", fmt.Sprint("stored", i), a.Name
		case typ == Marshaled:
			a.Encode = "json.Marshal"
			a.Field, a.FieldType, a.Stored, a.Restored = field, "[]byte", fmt.Sprint("stored", i), "json.RawMessage(p."+field+")"
		case typ == "string": // JSON would replace bytes that are not UTF-8
			a.Field, a.FieldType, a.Stored, a.Restored = field, "[]byte", "[]byte("+a.Name+")", "string(p."+field+")"
		default:
			a.Field, a.FieldType, a.Stored, a.Restored = field, typ, a.Name, "p."+field
		}
		list = append(list, a)
	}
	return list
}

// Takes reports whether the method has a parameter of a type.
func (m Method) Takes(typ string) bool { return slices.Contains(m.Params, typ) }

// HasMarshaled reports whether a parameter is [Marshaled].
func (m Method) HasMarshaled() bool { return m.Takes(Marshaled) }

// HasEncoded reports whether a parameter is [Typed] or [Marshaled].
func (m Method) HasEncoded() bool { return m.Takes(Typed) || m.Takes(Marshaled) }

// Signature spells the parameters and the result.
func (m Method) Signature() string {
	var types []string
	for _, a := range m.Arguments() {
		types = append(types, a.Type)
	}
	return "(" + strings.Join(types, ", ") + ") error"
}

// Declaration spells the method as in an interface.
func (m Method) Declaration() string { return m.Name + m.Signature() }

// TypeArgs lists the type parameters in brackets, or is "" if there are none.
func (m Method) TypeArgs() string {
	var names []string
	for _, a := range m.Arguments() {
		if a.IsTyped {
			names = append(names, a.Type)
		}
	}
	if names == nil {
		return ""
	}
	return "[" + strings.Join(names, ", ") + "]"
}

// TypeParams is like TypeArgs, for a declaration.
func (m Method) TypeParams() string { return strings.Replace(m.TypeArgs(), "]", " any]", 1) }

// Properties is the name of the type that holds the stored arguments.
func (m Method) Properties() string { return phrase.LowerFirst(m.Title) + "Properties" }
