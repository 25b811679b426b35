package scaffold

import (
	"fmt"
	"slices"
	"strings"
)

// A Method is a publishing method for which there is no template. Its only result is an error.
type Method struct {
	// Title follows Wrap and Use in the names of the generated functions.
	Title, Name string
	// Params are the types of the parameters. Each satisfies [IsStorable].
	Params []string
}

const contextType = "context.Context"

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

// Declaration spells the method as in an interface.
func (m Method) Declaration() string { return m.Name + "(" + strings.Join(m.Params, ", ") + ") error" }

// Properties is the name of the type that holds the stored arguments.
func (m Method) Properties() string { return strings.ToLower(m.Title[:1]) + m.Title[1:] + "Properties" }
