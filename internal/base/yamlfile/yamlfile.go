// Package yamlfile parses YAML files within limits of size and nesting.
//
// The parser needs time and memory quadratic in the depth of a document and in
// the size of a collection, so the limits are checked on the tokens first.
package yamlfile

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"

	"github.com/deliverylint/deliverylint/internal/base/textfile"
)

// MaxSize is the size limit of a file in bytes.
const MaxSize = 16 * textfile.MiB

const (
	maxIndicators = 1000000 // bounds the number of tokens before lexing
	maxDepth      = 32
	maxKeys       = 10000 // of one block mapping
	maxItems      = 50000 // of any other collection
	maxKeyPath    = 1024  // bytes in a key and the keys above it
	maxEmpty      = 2000  // the parser copies all later tokens for each empty value
	maxDocuments  = 100
)

// An Error is a syntax error or an exceeded limit.
type Error struct {
	Line    int
	Message string
}

func (e *Error) Error() string { return fmt.Sprintf("line %d: %s", e.Line, e.Message) }

// Locate returns the line and one-line message of an error from Parse or from the
// YAML library. An error without a position is placed at defaultLine.
func Locate(err error, defaultLine int) (line int, message string) {
	line, message = defaultLine, err.Error()
	if e, ok := errors.AsType[*Error](err); ok {
		line, message = e.Line, e.Message
	} else if e, ok := errors.AsType[yaml.Error](err); ok {
		message = e.GetMessage()
		if t := e.GetToken(); t != nil && t.Position != nil {
			line = t.Position.Line
		}
	}
	message, _, _ = strings.Cut(message, "\n")
	return line, message
}

// Line returns the line of n, or 1 if it has none.
func Line(n ast.Node) int {
	if n == nil || n.GetToken() == nil || n.GetToken().Position == nil {
		return 1
	}
	return n.GetToken().Position.Line
}

// Parse decodes data as [textfile.Decode] does and returns the bodies of its
// non-empty documents.
func Parse(data []byte, options ...parser.Option) (bodies []ast.Node, err error) {
	text, err := textfile.Decode(data)
	if err != nil {
		return nil, err
	}
	if before, _, ok := strings.Cut("\n"+text, "\n<<<<<<< "); ok {
		return nil, &Error{Line: strings.Count(before, "\n") + 1, Message: "unresolved merge conflict"}
	}
	file, err := parse(text, options...)
	if err != nil {
		return nil, err
	}
	for _, doc := range file.Docs {
		if doc.Body != nil && doc.Body.Type() != ast.DirectiveType {
			bodies = append(bodies, doc.Body)
		}
	}
	return bodies, nil
}

func parse(text string, options ...parser.Option) (file *ast.File, err error) {
	defer func() {
		if x := recover(); x != nil { // the parser panics on some malformed input
			file, err = nil, fmt.Errorf("not YAML: %v", x)
		}
	}()
	indicators := 0
	for _, c := range "[]{},:-?!&*#|>'\"" {
		indicators += strings.Count(text, string(c))
	}
	if indicators > maxIndicators {
		return nil, exceeded(1, maxIndicators, "punctuation characters")
	}
	tokens := lexer.Tokenize(text)
	if err := cmp.Or(checkLimits(tokens), checkAliases(tokens)); err != nil {
		return nil, err
	}
	return parser.Parse(tokens, 0, options...)
}

// checkAliases returns an error for an alias in a file without anchors, which is how YAML reads
// a pattern such as *.go without quotes.
func checkAliases(tokens token.Tokens) error {
	first := func(kind token.Type) int {
		return slices.IndexFunc(tokens, func(t *token.Token) bool { return t.Type == kind })
	}
	if alias := first(token.AliasType); alias >= 0 && first(token.AnchorType) < 0 {
		return &Error{tokens[alias].Position.Line, "put a value that starts with * in quotes"}
	}
	return nil
}

// A Comment is a comment of a file.
type Comment struct {
	Line, Column int
	// Text starts with #.
	Text string
	// IsTrailing reports whether it follows other text on its line.
	IsTrailing bool
}

// Comments returns the comments of a file that [Parse] has accepted.
func Comments(data []byte) (list []Comment) {
	text, _ := textfile.Decode(data) // Parse has reported any error
	lines := strings.Split(text, "\n")
	for _, t := range lexer.Tokenize(text) {
		if at := t.Position; t.Type == token.CommentType && 1 <= at.Line && at.Line <= len(lines) {
			comment := strings.TrimSpace("#" + t.Value)
			list = append(list, Comment{at.Line, at.Column, comment, strings.TrimSpace(lines[at.Line-1]) != comment})
		}
	}
	return list
}

func exceeded(line, limit int, unit string) error {
	return &Error{line, fmt.Sprintf("exceeds the limit of %d %s", limit, unit)}
}

// A level is an open flow collection, or the block collections at one column.
type level struct {
	flow        bool
	column      int
	keys, items int
	keyPath     int // length of the current key and the keys above it
}

// nesting is the stack of open levels. The first stands for the document.
type nesting []level

func (n nesting) top() *level { return &n[len(n)-1] }

// at returns the stack for an entry that starts at column.
func (n nesting) at(column int) nesting {
	column = max(column, 1)
	for !n.top().flow && n.top().column > column {
		n = n[:len(n)-1]
	}
	if n.top().flow || n.top().column < column {
		n = append(n, level{column: column, keyPath: n.top().keyPath})
	}
	return n
}

// inFlow closes the levels inside the innermost flow collection, if there is one.
func (n nesting) inFlow() nesting {
	for i := len(n) - 1; i > 0; i-- {
		if n[i].flow {
			return n[:i+1]
		}
	}
	return n
}

// lacksValue reports whether t is the colon or dash of an empty entry that starts at column.
func lacksValue(t *token.Token, column int) bool {
	if t.Type != token.MappingValueType && t.Type != token.SequenceEntryType || t.Next == nil {
		return false
	}
	next := t.Next
	for next.Type == token.CommentType && next.Next != nil {
		next = next.Next
	}
	unindentedList := t.Type == token.MappingValueType && next.Type == token.SequenceEntryType && next.Position.Column == column
	return next.Type == token.CollectEntryType || next.Type == token.MappingEndType ||
		next.Position.Line > t.Position.Line && next.Position.Column <= column && !unindentedList
}

func checkLimits(tokens token.Tokens) error {
	open := nesting{{}}
	documents, empty := 0, 0
	properties := 0 // each tag or anchor of a node nests it once more
	for i, t := range tokens {
		switch t.Type {
		case token.DocumentHeaderType, token.DocumentEndType:
			documents++
		case token.TagType, token.AnchorType:
			properties++
		case token.SequenceStartType, token.MappingStartType:
			open = append(open, level{flow: true, keyPath: open.top().keyPath})
		case token.SequenceEndType, token.MappingEndType:
			if open = open.inFlow(); open.top().flow {
				open = open[:len(open)-1]
			}
		case token.CollectEntryType:
			open, properties = open.inFlow(), 0
			open.top().items++
		case token.SequenceEntryType, token.MappingKeyType:
			open, properties = open.at(t.Position.Column), 0
			open.top().items++
		case token.MappingValueType:
			key := tokens[max(i-1, 0)]
			open, properties = open.at(key.Position.Column), 0
			open.top().keys++
			open.top().keyPath = open[len(open)-2].keyPath + len(key.Value)
		}
		if lacksValue(t, open.top().column) {
			empty++
		}
		switch line := t.Position.Line; {
		case len(open)-1+properties > maxDepth:
			return exceeded(line, maxDepth, "levels of nesting")
		case open.top().keys > maxKeys:
			return exceeded(line, maxKeys, "keys in a mapping")
		case open.top().items > maxItems:
			return exceeded(line, maxItems, "items in a collection")
		case open.top().keyPath > maxKeyPath:
			return exceeded(line, maxKeyPath, "bytes in a key and its parent keys")
		case empty > maxEmpty:
			return exceeded(line, maxEmpty, "empty values")
		case documents > maxDocuments:
			return exceeded(line, maxDocuments, "documents")
		}
	}
	return nil
}

// ExactStrings is an encoding option with which every string is read back unchanged.
func ExactStrings() yaml.EncodeOption { return yaml.CustomMarshaler(marshalString) }

// marshalString encodes s as the library does, but quotes the strings that would
// not be read back unchanged, such as those with control characters.
func marshalString(s string) ([]byte, error) {
	text, err := yaml.Marshal(s)
	var decoded struct{ Value string }
	if err != nil || strings.ContainsFunc(s, unicode.IsControl) ||
		yaml.Unmarshal(append([]byte("value: "), text...), &decoded) != nil || decoded.Value != s {
		return []byte(strconv.Quote(s)), nil
	}
	return text, nil
}
