package catalog

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
)

// schema is a JSON Schema, or a part of one.
type schema = map[string]any

// How full names look to a schema; the reader is more exact.
const (
	symbolPattern = `^((([^ ()*]+\.)?\(\*?[^ ()*]+\)|[^ ()*]+)\.)?[^ ()*./]+$`
	typePattern   = `^\(?\*?([^ ()*]+\.)?[^ ()*./]+\)?$`
)

// Schema is the JSON Schema of a user's file for editors, made from the tables that
// it is read by. rules are the words for rules.
func Schema(rules []string) ([]byte, error) {
	doc := objectOf(sections(rules))
	doc["$schema"] = "http://json-schema.org/draft-07/schema#"
	doc["title"] = "Settings of deliverylint (.deliverylint.yml)"
	doc["definitions"] = schema{"function": functionSchema()}
	var buf bytes.Buffer
	enc := json.NewEncoder(&buf)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "  ")
	if err := enc.Encode(doc); err != nil {
		return nil, fmt.Errorf("encoding the schema: %w", err)
	}
	return buf.Bytes(), nil
}

// The shapes of values. They are shared, so they must not be changed.
var (
	indexShape  = schema{"type": "integer", "minimum": 0, "maximum": maxIndex}
	truthShape  = schema{"type": "boolean"}
	textShape   = schema{"type": "string", "minLength": 1}
	statesShape = listOf(schema{"type": []string{"string", "number", "boolean"}})
)

func anyOf(shapes ...schema) schema { return schema{"anyOf": shapes} }

func enum(words ...string) schema { return schema{"enum": words} }

func mapOf(values schema) schema {
	return schema{"type": []string{"object", "null"}, "additionalProperties": values}
}

// keyedBy is like mapOf, but also restricts the keys.
func keyedBy(keys, values schema) schema {
	out := mapOf(values)
	out["propertyNames"] = keys
	return out
}

func listOf(items schema) schema {
	return schema{"type": []string{"array", "null"}, "items": items}
}

// propertiesOf are the keys of a table.
func propertiesOf[T any](table []field[T]) schema {
	out := schema{}
	for _, f := range table {
		part := maps.Clone(f.shape)
		part["description"] = f.about
		out[f.key] = part
	}
	return out
}

func objectOf[T any](table []field[T]) schema {
	return schema{"type": []string{"object", "null"}, "properties": propertiesOf(table), "additionalProperties": false}
}

// functionSchema allows and wants what each kind does.
func functionSchema() schema {
	properties := propertiesOf(entryFields)
	properties["kind"] = schema{"enum": kinds, "description": "The effect of the function."}
	var rules []schema
	for _, name := range kinds {
		allowed := append([]string{"kind"}, keysOf(Kind(name))...)
		then := schema{"propertyNames": schema{"enum": allowed}}
		if needed := neededBy(Kind(name)); len(needed) > 0 {
			then["required"] = needed
		}
		rules = append(rules, schema{
			"if":   schema{"properties": schema{"kind": schema{"const": name}}, "required": []string{"kind"}},
			"then": then,
		})
	}
	return schema{
		"type": "object", "properties": properties, "required": []string{"kind"}, "additionalProperties": false,
		"dependencies": schema{"text": []string{"clause"}}, "allOf": rules,
	}
}

func functionsSchema() schema {
	return keyedBy(schema{"pattern": symbolPattern}, withDeclarations(schema{"$ref": "#/definitions/function"}))
}

func typesSchema() schema {
	one := objectOf(typeFields)
	one["type"], one["required"] = "object", []string{"class"}
	return keyedBy(schema{"pattern": typePattern}, one)
}

func handlersSchema() schema {
	one := objectOf(handlerFields)
	one["type"], one["required"] = "object", []string{"method"}
	one["anyOf"] = []schema{{"required": []string{"interface"}}, {"required": []string{"param"}}}
	return listOf(one)
}
