package catalog

import (
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"

	"github.com/deliverylint/deliverylint/internal/base/yamlfile"
	"github.com/deliverylint/deliverylint/internal/know/directive"
)

// This file reads the entries under functions that have no counterpart in a library's file.
// Each becomes the directive that a comment with the same properties would.

// A Declaration is a directive that the settings give a function.
type Declaration struct {
	NamedSymbol
	directive.Directive
}

// Declarations returns the declarations in the settings.
func (c *Catalog) Declarations() []Declaration { return c.own.declarations }

// self is the value of func for a function that is a handler, rather than registering one.
const self = "self"

var (
	// directiveKinds and directiveKeys make an entry a declaration.
	directiveKinds = []string{directive.Periodic, directive.NoHandler, directive.Idempotent, directive.Polled}
	directiveKeys  = []string{"table", "set", "add", "where", "cache", "atomic"}
	// declarationKinds are all kinds that a declaration may have.
	declarationKinds = append([]string{directive.SQL, directive.Write, directive.Read, directive.Dedupe, directive.Handler}, directiveKinds...)
)

// marksDeclaration reports whether only a declaration can have the property v.
func (p *problems) marksDeclaration(v pair) bool {
	switch v.key {
	case "kind":
		return slices.Contains(directiveKinds, p.scalar(v))
	case "func":
		return p.scalar(v) == self
	case "sql":
		return yamlfile.IsString(v.value)
	}
	return slices.Contains(directiveKeys, v.key)
}

func (p *problems) readDeclaration(key pair, sym Symbol, props []pair) Declaration {
	d, before := directive.Directive{Verb: directive.SQL, Handle: directive.Receiver}, len(p.errs)
	if v, ok := lookup(props, "kind"); ok {
		d.Verb = p.oneOf(v, declarationKinds...)
	}
	report := func(line int, flaw string) {
		if flaw != "" && len(p.errs) == before {
			p.add(line, "%s: kind %s %s", key.key, d.Verb, flaw)
		}
	}
	for _, v := range props {
		if block, ok := v.value.(*ast.LiteralNode); ok && v.key == "sql" {
			v.value = block.Value // with its line breaks, which end comments
		}
		switch text := p.scalar(v); {
		case text == "":
			report(v.line, "needs a single value for "+v.key)
		case v.key == "kind", v.key == "func" && d.Verb == directive.Handler:
		case v.key == "handle" && text == "recv", v.key == "autocommit" && text == "false": // the defaults
		case v.key == "reason":
			d.Reason = p.text(v)
			p.requireReason(key, d.Reason)
		case v.key == "sql" && d.Verb == directive.SQL:
			d.Statement = text
		default:
			report(v.line, d.SetProperty(v.key, strings.ReplaceAll(text, " ", "")))
		}
	}
	report(key.line, d.Flaw())
	return Declaration{NamedSymbol{sym, p.source(key.line)}, d}
}

// withDeclarations extends the schema of an entry to declarations.
func withDeclarations(entry schema) schema {
	properties := schema{
		"kind":   schema{"enum": declarationKinds, "description": "The verb of the equivalent comment."},
		"sql":    schema{"type": "string", "description": "The statements that a call amounts to. $0 is its first argument, and $1.ID a field of the second."},
		"func":   schema{"const": self, "description": "The function is itself the handler."},
		"reason": schema{"type": "string", "description": "Why the declaration holds."},
	}
	has := func(key string, value schema) schema {
		return schema{"required": []string{key}, "properties": schema{key: value}}
	}
	marks := []schema{has("kind", schema{"enum": directiveKinds}), has("sql", schema{"type": "string"}), has("func", schema{"const": self})}
	for _, key := range directiveKeys {
		marks = append(marks, schema{"required": []string{key}})
	}
	for _, verb := range declarationKinds {
		for _, key := range directive.Properties(verb) {
			properties[key] = schema{"type": []string{"string", "integer", "boolean"}}
		}
	}
	return schema{"if": schema{"anyOf": marks}, "then": schema{"type": "object", "properties": properties, "additionalProperties": false}, "else": entry}
}
