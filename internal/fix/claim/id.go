package claim

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

// A messageID is the ID of the message that a variable holds.
type messageID struct {
	message  *types.Var
	parts    []facts.Operand
	evidence facts.IDEvidence
	// getter is a call that can fail, or "". The parts refer to its result as metadataVar.
	getter string
	// pointers must not be nil when the parts are read.
	pointers []string
	// header takes the place of the parts if the message has it. It may be nil.
	header *idHeader
}

const metadataVar = "meta"

// spell returns an ID as code at s can read it.
func spell(s *edit.Site, found *facts.ID) (*messageID, error) {
	entry := found.MessageType
	if producer, ok := facts.Of(s.Package).ProducerWithoutID(entry); ok && entry.Name != "" {
		at := edit.Place(producer)
		return nil, errors.New("the producer (" + at + ") never sets " + entry.ID[0] + ", so an inbox would recognize no duplicate")
	}
	id := &messageID{message: found.Message, evidence: found.Evidence, header: findIDHeader(s, found.Message, entry.IDHeader)}
	for _, path := range entry.ID {
		part, ok := id.selectPart(s, path)
		if !ok {
			return nil, errors.New(entry.Name + " has no accessible field " + path + ", which " + entry.Source + " names as its id")
		}
		if facts.ZeroID(part.Type) == "" {
			return nil, errors.New(entry.Name + "." + path + ", which " + entry.Source + " names as the id, is not a string, an integer or a UUID")
		}
		id.parts = append(id.parts, part)
	}
	return id, nil
}

// HasPayload reports whether the decoded message is in scope at s, and s does not merely dispatch it.
func HasPayload(s *edit.Site) bool {
	id, _ := facts.MessageID(s)
	if id == nil || id.Evidence == facts.ByProvider {
		return slices.ContainsFunc(facts.IDCandidates(s), func(c facts.ID) bool { return c.Evidence >= facts.ByNameOnly })
	}
	return !dispatches(s, &messageID{message: id.Message, evidence: id.Evidence})
}

// selectPart returns the value at a path in the message. The path may start with a getter
// that can fail, and end in a pointer.
func (id *messageID) selectPart(s *edit.Site, path string) (facts.Operand, bool) {
	from := id.message
	name, rest, _ := strings.Cut(path, ".")
	obj, _, _ := types.LookupFieldOrMethod(from.Type(), true, s.Types, name)
	if fn, ok := obj.(*types.Func); ok && fn.Signature().Results().Len() == 2 {
		getter, result := from.Name()+"."+name+"()", fn.Signature().Results().At(0).Type()
		if id.getter != "" && id.getter != getter {
			return facts.Operand{}, false
		}
		if _, isPointer := result.(*types.Pointer); isPointer && id.getter == "" {
			id.pointers = append(id.pointers, metadataVar)
		}
		id.getter, from, path = getter, types.NewVar(token.NoPos, s.Types, metadataVar, result), rest
	}
	part, ok := facts.Select(s.Package, from, path)
	if pointer, isPointer := part.Type.(*types.Pointer); isPointer {
		id.pointers = append(id.pointers, part.Text)
		part = facts.Operand{Text: "*" + part.Text, Type: pointer.Elem()}
	}
	return part, ok
}

// keyID returns the ID made of key, or nil unless all its parts are variables or fields.
// The variable that is declared last stands for the message.
func keyID(s *edit.Site, key []ast.Expr) *messageID {
	id := &messageID{evidence: facts.ByOwnCheck}
	for _, x := range key {
		v, ok := s.Info.Uses[edit.Root(x)].(*types.Var)
		if !ok || !edit.Declares(s.Function(), v) || facts.ZeroID(s.Info.TypeOf(x)) == "" {
			return nil
		}
		if id.message == nil || v.Pos() > id.message.Pos() {
			id.message = v
		}
		id.parts = append(id.parts, facts.Operand{Text: s.Source(x), Type: s.Info.TypeOf(x)})
	}
	if id.message == nil {
		return nil
	}
	return id
}

func (id *messageID) String() string {
	var texts []string
	for _, part := range id.parts {
		texts = append(texts, part.Text)
	}
	return strings.Join(texts, ", ")
}

func (id *messageID) assumptions() []string {
	if id.evidence == facts.ByDeclaration {
		return nil
	}
	list := []string{"no two messages have the same " + id.String()}
	switch {
	case id.header != nil:
		list = []string{"only the relay of `scaffold outbox` publishes an event again; if other code does, as the relay of a fix can, declare an ID in its payload under `messages`"}
	case id.evidence == facts.ByProvider:
		list = append(list, "every message has that ID, and an event that is published again keeps it; if not, declare an ID in its payload under `messages`")
	}
	return list
}

// load returns the ID in a form that can be used in stmt. An ID that a message may lack, or have
// in a header, is first read into a variable.
func (id *messageID) load(e *edit.Edits, s *edit.Site, stmt ast.Stmt) *messageID {
	var conditions []string
	if id.getter != "" {
		conditions = append(conditions, metadataVar+", err := "+id.getter+"; err == nil")
	}
	for _, pointer := range id.pointers {
		conditions = append(conditions, pointer+" != nil")
	}
	if len(conditions) == 0 && id.header == nil {
		return id
	}
	// Each earlier write in the block may get such a variable from another fix.
	name, n := "messageID", 1
	for _, earlier := range edit.Statements(s.Enclosing(stmt).Around[1]) {
		if earlier.Pos() < stmt.Pos() && facts.EffectsOf(s.Package, earlier).Any(facts.WritesStore) {
			n++
			name = "messageID" + strconv.Itoa(n)
		}
	}
	for edit.Mentions(s.Function(), name) {
		name = "inbox" + phrase.UpperFirst(name)
	}
	text := name + " := " + id.expr(e, nil)
	if len(conditions) > 0 {
		text = "var " + name + " string\nif " + strings.Join(conditions, " && ") + " " + edit.Braced(name+" = "+id.expr(e, nil))
	}
	if id.header != nil {
		text += "\n" + id.header.assign(e, name)
	}
	insertBefore(e, s, stmt, text)
	return &messageID{parts: []facts.Operand{{Text: name, Type: types.Typ[types.String]}}}
}

// expr returns the ID as an expression of type string. A single value is converted by
// format, or by fmt.Sprint if that is nil.
func (id *messageID) expr(e *edit.Edits, format types.Object) string {
	switch {
	case len(id.parts) > 1:
		var verbs []string
		for i, part := range id.parts {
			// Quoting all strings but the first keeps "a/b", "c" apart from "a", "b/c".
			if i > 0 && facts.ZeroID(part.Type) == `""` {
				verbs = append(verbs, "%q")
			} else {
				verbs = append(verbs, "%v")
			}
		}
		return fmt.Sprintf("%s.Sprintf(%q, %s)", e.Import("fmt"), strings.Join(verbs, "/"), id)
	case types.Identical(id.parts[0].Type, types.Typ[types.String]):
		return id.String()
	case format != nil:
		return e.Qualified(format) + "(" + id.String() + ")"
	}
	return e.Import("fmt") + ".Sprint(" + id.String() + ")"
}

// isSet returns the condition that the producer has set the ID, or "" for an ID of
// several parts.
func (id *messageID) isSet() string {
	if len(id.parts) > 1 {
		return ""
	}
	return id.String() + " != " + facts.ZeroID(id.parts[0].Type)
}

// maxConsumerName is the width of the consumer column in the scaffolded inbox.
const maxConsumerName = 128

// consumerName returns a name that is unique to the site's function: its name in package pkg,
// with a number for a function literal. The fix writes it as a string literal, so
// renaming the function later does not reset the inbox.
func consumerName(s *edit.Site, pkg, suffix string, width int) string {
	scope, name := ast.Node(s.Syntax), s.Types.Path()+"."+filepath.Base(s.Name)
	for _, n := range s.Around {
		if decl, ok := n.(*ast.FuncDecl); ok && decl.Name.Name != "init" {
			scope, name = decl, strings.NewReplacer("(", "", ")", "", "*", "").Replace(s.Info.Defs[decl.Name].(*types.Func).FullName())
		}
	}
	literals := 0
	for lit := range edit.All[*ast.FuncLit](scope) {
		if literals++; lit == s.Function() {
			name += ".func" + strconv.Itoa(literals)
		}
	}
	name = pkg + strings.TrimPrefix(name, s.Types.Path()) + suffix
	// An earlier fix may have used the name for code that has been renamed since.
	for candidate, i := name, 2; ; candidate, i = name+"-"+strconv.Itoa(i), i+1 {
		if len(candidate) > width {
			sum := sha256.Sum256([]byte(candidate))
			prefix := fmt.Sprintf("%x-", sum[:6])
			candidate = prefix + strings.ToValidUTF8(candidate[len(candidate)-width+len(prefix):], "")
		}
		if !hasLiteral(s.Package, strconv.Quote(candidate)) {
			return candidate
		}
	}
}

func hasLiteral(p *edit.Package, text string) bool {
	return slices.ContainsFunc(p.Files, func(file *ast.File) bool {
		return edit.Contains(file, func(lit *ast.BasicLit) bool { return lit.Value == text })
	})
}
