package yamlfile

import (
	"fmt"
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"
)

// This file lets the sections of a file repeat, so that the lines which a report offers can be
// appended as they are:
//
//	messages: {shop.Paid: {id: EventID}}
//	messages: {shop.Paid: {version: Seq}, shop.Refunded: {id: EventID}}

// JoinSections merges the values of each key that the top level of a document has more than once.
// Mappings are merged key by key, and the lists of a section are concatenated. Other values must agree,
// except that reasons are joined. It returns an error for each that does not.
func JoinSections(body ast.Node) (errs []*Error) {
	file, ok := body.(*ast.MappingNode)
	if !ok {
		return nil
	}
	sections := file.Values
	file.Values = nil
	for _, section := range sections {
		errs = append(errs, addPairs(file, []*ast.MappingValueNode{section}, nil)...)
	}
	return errs
}

// addPairs merges pairs into a mapping, which is the value of the keys of path. A key that stands
// twice among the pairs themselves stays so, and is left to the reader of the file.
func addPairs(into *ast.MappingNode, pairs []*ast.MappingValueNode, path []string) (errs []*Error) {
	earlier := map[string]*ast.MappingValueNode{}
	for _, pair := range into.Values {
		earlier[Scalar(pair.Key)] = pair
	}
	for _, pair := range pairs {
		key := Scalar(pair.Key)
		if first := earlier[key]; first != nil {
			errs = append(errs, joinValues(first, pair, append(slices.Clip(path), key))...)
		} else {
			into.Values = append(into.Values, pair)
		}
	}
	return errs
}

// collectsEntries reports whether the list at path is a collection, as outbox.tables and all lists of
// paths are. Any other deep list is one value, such as the fields of an ID.
func collectsEntries(path []string) bool { return len(path) <= 2 || path[0] == "paths" }

// joinValues merges the value of later into that of first.
func joinValues(first, later *ast.MappingValueNode, path []string) []*Error {
	a, b := first.Value, later.Value
	switch kind := a.Type(); {
	case b.Type() == ast.NullType:
	case kind == ast.NullType:
		first.Value = b
	case kind == ast.MappingType && b.Type() == kind:
		return addPairs(a.(*ast.MappingNode), b.(*ast.MappingNode).Values, path)
	case kind == ast.SequenceType && b.Type() == kind && collectsEntries(path):
		list := a.(*ast.SequenceNode)
		list.Values = append(list.Values, b.(*ast.SequenceNode).Values...)
	case isEqual(a, b):
	case path[len(path)-1] == "reason" && stringNode(a) != nil && stringNode(b) != nil:
		stringNode(a).Value = Scalar(a) + "; " + Scalar(b)
	default:
		return []*Error{{Line(later.Key), fmt.Sprintf("%s contradicts its value in line %d", strings.Join(path, ": "), Line(first.Key))}}
	}
	return nil
}

func isEqual(a, b ast.Node) bool {
	listA, isListA := a.(*ast.SequenceNode)
	listB, isListB := b.(*ast.SequenceNode)
	switch {
	case isListA && isListB:
		return slices.EqualFunc(listA.Values, listB.Values, isEqual)
	case Scalar(a) != "":
		return Scalar(a) == Scalar(b)
	}
	return a.String() == b.String()
}

// stringNode returns the node with the text of a string in any style, or nil if n is no string.
func stringNode(n ast.Node) *ast.StringNode {
	if block, ok := n.(*ast.LiteralNode); ok {
		return block.Value
	}
	s, _ := n.(*ast.StringNode)
	return s
}

// IsString reports whether n is a string, in quotes, plain or as a block.
func IsString(n ast.Node) bool { return stringNode(n) != nil }

// Scalar returns a scalar as it is written, and "" for any other node. A block, which starts with
// | or >, becomes one line.
func Scalar(n ast.Node) string {
	switch n := n.(type) {
	case *ast.LiteralNode:
		return strings.Join(strings.Fields(n.Value.Value), " ")
	case *ast.StringNode:
		return n.Value
	case ast.ScalarNode:
		if t := n.GetToken(); t != nil {
			return t.Value
		}
	}
	return ""
}
