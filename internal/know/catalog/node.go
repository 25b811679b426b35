package catalog

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/parser"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/yamlfile"
)

// pair is one key of a mapping with its value.
type pair struct {
	key   string
	line  int
	value ast.Node
}

// lookup returns the pair that has the given key.
func lookup(pairs []pair, key string) (pair, bool) {
	for _, v := range pairs {
		if v.key == key {
			return v, true
		}
	}
	return pair{}, false
}

// parseDocument parses one YAML document; nil stands for an empty one.
func (p *problems) parseDocument(data []byte) ast.Node {
	p.data = data
	bodies, err := yamlfile.Parse(data, parser.AllowDuplicateMapKey())
	if err != nil {
		line, message := yamlfile.Locate(err, 1)
		p.add(line, "%s", message)
	}
	if len(bodies) == 0 {
		return nil
	}
	if len(bodies) > 1 {
		p.add(lineOf(bodies[1]), "a second document in one file")
	}
	if bytes.ContainsRune(data, '&') {
		if anchors := ast.Filter(ast.AnchorType, bodies[0]); len(anchors) > 0 {
			p.add(lineOf(anchors[0]), "YAML anchors and aliases are not supported: write out the value in each place")
			return nil
		}
	}
	return bodies[0]
}

func lineOf(n ast.Node) int { return yamlfile.Line(n) }

// mapping returns the pairs of a mapping, each key once; an empty value is an
// empty mapping.
func (p *problems) mapping(n ast.Node, what string) []pair {
	var values []*ast.MappingValueNode
	switch n := n.(type) {
	case nil, *ast.NullNode:
		return nil
	case *ast.MappingNode:
		values = n.Values
	case *ast.MappingValueNode:
		values = []*ast.MappingValueNode{n}
	default:
		p.add(lineOf(n), "%s: a mapping is wanted, not %s", what, n.Type())
		return nil
	}
	return p.pairs(values, what)
}

func (p *problems) pairs(values []*ast.MappingValueNode, what string) []pair {
	seen := map[string]int{}
	var pairs []pair
	for _, v := range values {
		switch v.Key.(type) {
		case *ast.StringNode, *ast.IntegerNode, *ast.BoolNode: // the keys of transitions are stored values
		default:
			p.add(lineOf(v.Key), "%s: a key that is not a string", what)
			continue
		}
		key, line := p.scalar(pair{value: v.Key}), lineOf(v.Key)
		if first, dup := seen[key]; dup {
			p.add(line, "%s: %s stands twice, first in line %d", what, key, first)
			continue
		}
		seen[key] = line
		pairs = append(pairs, pair{key: key, line: line, value: v.Value})
	}
	return pairs
}

// text reads a string.
func (p *problems) text(v pair) string {
	if !yamlfile.IsString(v.value) {
		p.add(v.line, "%s: a string is wanted%s", v.key, quotingHint(v.value))
		return ""
	}
	text := p.scalar(v)
	if text == "" {
		p.add(v.line, "%s is empty", v.key)
	}
	return text
}

// quotingHint returns a clause for a value that is probably a string which YAML has read as something else.
func quotingHint(n ast.Node) string {
	switch n.(type) {
	case *ast.IntegerNode, *ast.FloatNode, *ast.BoolNode, *ast.TagNode:
		return ", so put the value in quotes"
	}
	return ""
}

// oneOf reads a string that must be one of a few words.
func (p *problems) oneOf(v pair, words ...string) string {
	got := p.scalar(v)
	if slices.Contains(words, got) {
		return got
	}
	if got == "" && !yamlfile.IsString(v.value) {
		p.add(v.line, "%s: one word is wanted (known: %s)", v.key, strings.Join(words, ", "))
		return ""
	}
	p.add(v.line, "%s: unknown value %q (known: %s)", v.key, got, strings.Join(words, ", "))
	return ""
}

// scalar reads a word as it is written.
func (p *problems) scalar(v pair) string { return yamlfile.Scalar(v.value) }

// truth reads a boolean.
func (p *problems) truth(v pair) bool {
	n, ok := v.value.(*ast.BoolNode)
	if !ok {
		p.add(v.line, "%s: true or false is wanted", v.key)
		return false
	}
	return n.Value
}

// maxIndex bounds argument indices, so that a slip of the pen is told.
const maxIndex = 31

// index reads an argument, result or parameter index.
func (p *problems) index(v pair) int {
	if n, ok := v.value.(*ast.IntegerNode); ok {
		if i, err := strconv.Atoi(n.GetToken().Value); err == nil && i >= 0 && i <= maxIndex {
			return i
		}
	}
	p.add(v.line, "%s: an index from 0 to %d is wanted", v.key, maxIndex)
	return NoArg
}

// texts reads a sequence of strings.
func (p *problems) texts(v pair) []string { return slicex.Map(p.items(v), p.text) }

// items reads a sequence, whose items have the key of v. An empty value is an empty sequence.
func (p *problems) items(v pair) []pair {
	switch n := v.value.(type) {
	case nil, *ast.NullNode:
		return nil
	case *ast.SequenceNode:
		return slicex.Map(n.Values, func(item ast.Node) pair { return pair{v.key, lineOf(item), item} })
	}
	p.add(v.line, "%s: a list is wanted", v.key)
	return nil
}
