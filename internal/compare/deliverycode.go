package compare

import (
	"cmp"
	"go/token"
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/compare/analyzed"
	"github.com/deliverylint/deliverylint/internal/compare/changes"
	"github.com/deliverylint/deliverylint/internal/compare/protection"
)

// This file picks the edited functions that take part in delivery, and orders them for a reviewer.

// A part is the reason to count a declaration as delivery code. The greatest says most.
type part uint8

const (
	noPart         part = iota
	mayBeUnread         // it uses a server in a module with a gap, so it may be the handler or write that was not recognized
	runsForMessage      // it has no effect, but a handler calls it
	makesData           // it computes a key, or a part of an event
	usesBroker          // it names a broker's client, and so may set an option that is not compared
	hasWrite            // it leads to a write that no message causes
	hasMessage          // it leads to the sending or the handling of a message
)

// A mark is a range of lines that gives the declaration around it a part.
type mark struct {
	lines changes.Place
	part
}

// deliveryCode holds the edited declarations of one revision that take part in delivery.
type deliveryCode struct {
	editedCode
	tree  *analyzed.Tree
	marks map[string][]mark // by file
	// functions holds those that start in an edited declaration, sorted by position.
	functions []analyzed.Function
}

// findDeliveryCode returns those of the edited declarations of t.
func findDeliveryCode(t *analyzed.Tree, edited editedCode, hasGap func(file string) bool) deliveryCode {
	code := deliveryCode{editedCode: editedCode{}, tree: t, marks: map[string][]mark{}}
	add := func(p part, start, end token.Position) {
		if edited[start.Filename] != nil {
			code.marks[start.Filename] = append(code.marks[start.Filename], mark{changes.Place{From: start.Line, To: max(start.Line, end.Line)}, p})
		}
	}
	places := protection.PlacesIn(t.Flows)
	for _, call := range places.OfMessages {
		add(hasMessage, call.Pos.Start(), call.Pos.End())
	}
	for _, call := range places.Others {
		add(hasWrite, call.Pos.Start(), call.Pos.End())
	}
	for _, f := range places.Makers {
		add(makesData, f.Pos.Start(), f.Pos.Start())
	}
	for i := range t.Sites {
		add(hasMessage, t.Sites[i].Site, t.Sites[i].End)
	}
	for _, f := range t.Functions {
		if !edited.has(f.Pos) {
			continue
		}
		switch code.functions = append(code.functions, f); {
		case f.IsHandled:
			add(runsForMessage, f.Pos, f.Pos)
		case f.UsesServers && f.Name != "main" && hasGap(f.Pos.Filename):
			add(mayBeUnread, f.Pos, f.Pos)
		}
	}
	slices.SortFunc(code.functions, func(a, b analyzed.Function) int {
		return cmp.Or(comparePlaces(a.Pos, b.Pos), cmp.Compare(a.Name, b.Name))
	})
	code.functions = slices.CompactFunc(code.functions, func(a, b analyzed.Function) bool { return a.Pos == b.Pos }) // the instances of a generic function
	for file, decls := range edited {
		for _, x := range decls {
			for _, line := range x.brokerLines {
				pos := token.Position{Filename: file, Line: line}
				add(usesBroker, pos, pos)
			}
			if len(code.marksIn(file, x.declaration)) > 0 {
				code.editedCode[file] = append(code.editedCode[file], x)
			}
		}
	}
	return code
}

func comparePlaces(a, b token.Position) int {
	return cmp.Or(relpath.Compare(a.Filename, b.Filename), a.Line-b.Line)
}

func (code deliveryCode) marksIn(file string, x declaration) []mark {
	return slices.DeleteFunc(slices.Clone(code.marks[file]), func(m mark) bool { return !x.lines.Has(m.lines.From) })
}

// describe returns the name and place of the declaration x of a file. ok is false if it was not analyzed.
func (code deliveryCode) describe(file string, x declaration) (f EditedFunction, ok bool) {
	if x.isNamedValue() {
		return EditedFunction{Name: x.name, Pos: token.Position{Filename: file, Line: x.lines.From, Column: 1}}, true
	}
	i := slices.IndexFunc(code.functions, func(f analyzed.Function) bool { return f.Pos.Filename == file && x.lines.Has(f.Pos.Line) })
	if i < 0 {
		return f, false
	}
	return EditedFunction{Name: code.functions[i].Name, Pos: code.functions[i].Pos}, true
}

// ranked returns the functions of code, those first whose edit is most likely to matter.
// editsLine reports whether the change edits a line.
func (code deliveryCode) ranked(editsLine func(file string, line int) bool) []EditedFunction {
	var list []EditedFunction
	rank := map[EditedFunction][]part{}
	for _, file := range slices.SortedFunc(maps.Keys(code.editedCode), relpath.Compare) {
		for _, x := range code.editedCode[file] {
			var inBody, onEditedLine part
			for _, m := range code.marksIn(file, x.declaration) {
				inBody = max(inBody, m.part)
				for line := m.lines.From; line <= m.lines.To && m.part > max(onEditedLine, makesData); line++ {
					if editsLine(file, line) {
						onEditedLine = m.part
					}
				}
			}
			f, ok := code.describe(file, x.declaration)
			if isSetUp := f.Name == "main" && inBody == usesBroker && onEditedLine == noPart; !ok || isSetUp {
				continue
			}
			own := inBody
			if x.isOnlyUser { // the diff does not show it
				own = noPart
			}
			list, rank[f] = append(list, f), []part{onEditedLine, own, inBody}
		}
	}
	slices.SortFunc(list, func(a, b EditedFunction) int {
		return cmp.Or(slices.Compare(rank[b], rank[a]), comparePlaces(a.Pos, b.Pos))
	})
	return slices.Compact(list)
}
