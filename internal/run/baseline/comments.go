package baseline

import (
	"cmp"
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"

	"github.com/deliverylint/deliverylint/internal/base/yamlfile"
)

// This file keeps the user's comments when the file is written again. Entries are sorted and renamed
// then, so a comment is tied to a key of its entry, and not to a line.

// comments are those of one entry.
type comments struct {
	// before stand above the entry, and after are indented below its last key.
	before, after []string
	// above and beside hold the comments within the entry, by key.
	above, beside map[string][]string
}

// A keyLine is the place of a key of the entry with the given index.
type keyLine struct {
	entry, line, column int
	key                 string
}

// keysOf returns the places of the keys of an entry.
func keysOf(entry int, m *ast.MappingNode) (keys []keyLine) {
	for _, pair := range m.Values {
		t := pair.Key.GetToken()
		keys = append(keys, keyLine{entry, t.Position.Line, t.Position.Column, t.Value})
	}
	return keys
}

// placeComments gives each comment to an entry of f, or to its head or tail. keys are those of all entries
// in the order of the file, and listLine is the line of the key findings.
func (f *File) placeComments(list []yamlfile.Comment, keys []keyLine, listLine int) {
	of := func(k keyLine) *comments {
		e := &f.Entries[k.entry]
		if e.comments == nil {
			e.comments = &comments{above: map[string][]string{}, beside: map[string][]string{}}
		}
		return e.comments
	}
	for _, c := range list {
		next, _ := slices.BinarySearchFunc(keys, c.Line+1, func(k keyLine, line int) int { return cmp.Compare(k.line, line) })
		hasPrevious, hasNext := next > 0, next < len(keys)
		switch {
		case c.Line <= listLine:
			f.head = append(f.head, c.Text)
		case hasPrevious && c.IsTrailing:
			k := keys[next-1]
			of(k).beside[k.key] = append(of(k).beside[k.key], c.Text)
		case hasPrevious && hasNext && keys[next-1].entry == keys[next].entry:
			k := keys[next]
			of(k).above[k.key] = append(of(k).above[k.key], c.Text)
		case hasPrevious && c.Column >= keys[next-1].column:
			of(keys[next-1]).after = append(of(keys[next-1]).after, c.Text)
		case hasNext:
			of(keys[next]).before = append(of(keys[next]).before, c.Text)
		default:
			f.tail = append(f.tail, c.Text)
		}
	}
}

// addTo returns the text of an entry, which has one line for each key, with the comments. c may be nil.
func (c *comments) addTo(entry string) string {
	if c == nil {
		return entry
	}
	const indent = "  "
	text, written := commentLines("", c.before), map[string]bool{}
	for line := range strings.Lines(entry) {
		key, _, _ := strings.Cut(strings.TrimLeft(line, "- "), ":")
		written[key] = true
		text += commentLines(indent, c.above[key])
		text += strings.Join(append([]string{strings.TrimSuffix(line, "\n")}, c.beside[key]...), " ") + "\n"
	}
	for _, key := range []string{"function", "reason"} { // they are left out if they are empty
		if !written[key] {
			text += commentLines(indent, slices.Concat(c.above[key], c.beside[key]))
		}
	}
	return text + commentLines(indent, c.after)
}

func commentLines(indent string, list []string) (text string) {
	for _, comment := range list {
		text += indent + comment + "\n"
	}
	return text
}
