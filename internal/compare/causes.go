package compare

import (
	"cmp"
	"go/ast"
	"go/token"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/compare/changes"
	"github.com/deliverylint/deliverylint/internal/compare/protection"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file picks the line of a change that has removed a protection. A real commit edits many lines
// on the way to a statement, such as each call that gains an argument, so the nearest need not be the cause.

// A suspect is a changed line in the file of one of the calls of a loss. Its ranks are in order of weight.
type suspect struct {
	at protection.Call
	// isAside reports whether it is outside the function of the call, and the constants that this uses.
	isAside bool
	// isBlank reports whether no code was added or deleted there.
	isBlank bool
	// clue is 2 if the line has lost the clue of the loss, 1 if it still has it, and 0 otherwise.
	clue     int
	distance int
	// mentionsClue reports whether the old line or the new one has the clue.
	mentionsClue bool
}

func compareSuspects(a, b suspect) int {
	return cmp.Or(ir.Btoi(a.isAside)-ir.Btoi(b.isAside), ir.Btoi(a.isBlank)-ir.Btoi(b.isBlank), b.clue-a.clue, a.distance-b.distance)
}

// locate returns the changed line that has most likely caused l, or else the line of its step.
func (d *diffReader) locate(l protection.Loss) protection.Call {
	best := l.Path[0]
	for _, c := range l.Path {
		if c.Editable {
			best = c
		}
	}
	if at, ok := d.definition(best, l.Table, l.Clue); ok {
		return at
	}
	var suspects []suspect
	for _, c := range slices.Backward(slices.Concat(l.Related, l.Path, d.renumbered(l.Former))) { // of equals, what is gone wins, and then the innermost call
		if c.Editable {
			suspects = append(suspects, d.suspectsNear(c, l.Clue)...)
		}
	}
	if len(suspects) > 0 {
		if s := slices.MinFunc(suspects, compareSuspects); s.mentionsClue || !l.NeedsClue {
			best = s.at
		}
	}
	return d.wholeLine(best, best.Pos.File, best.Pos.Line)
}

func (d *diffReader) suspectsNear(c protection.Call, clue string) (list []suspect) {
	file := c.Pos.File
	hasClue := func(text string) bool {
		return clue != "" && strings.Contains(strings.ToLower(text), strings.ToLower(clue))
	}
	for _, line := range d.changedLines(file) {
		was, is := memo.Get(&d.replaced, file, d.replacedCode)[line], ""
		if d.Lines.Added(file, changes.Place{From: line, To: line}) {
			is = codeOf(d.read(file)[line-1])
		}
		s := suspect{
			at: c, isAside: !d.isUsedAt(file, line, c.Pos.Line), isBlank: was == is,
			clue:     ir.Btoi(hasClue(was)) + ir.Btoi(hasClue(was) && !hasClue(is)),
			distance: max(0, c.Pos.Line-line, line-max(c.Pos.Line, c.Pos.EndLine)),
		}
		s.at.Pos.Line, s.mentionsClue = line, hasClue(was) || hasClue(is)
		list = append(list, s)
	}
	return list
}

// codeOf returns a line without its indentation, or "" if it is a comment.
func codeOf(line string) string {
	if line = strings.TrimSpace(line); strings.HasPrefix(line, "//") {
		return ""
	}
	return line
}

// replacedCode returns the deleted code of a file, by the line that now stands in its place.
func (d *diffReader) replacedCode(file string) map[int]string {
	code, now, isInHunk := map[int]string{}, 0, false
	isAdded := func(line int) bool { return d.Lines.Added(file, changes.Place{From: line, To: line}) }
	for i, text := range strings.Split(string(d.Files[d.Lines.Origin(file)]), "\n") {
		if kept := d.Lines.Renumber(file, i+1); kept > 0 {
			now, isInHunk = kept, false
			continue
		}
		if !isInHunk || isAdded(now) && isAdded(now+1) { // the last new line stands for any further old ones
			now++
		}
		code[now], isInHunk = code[now]+codeOf(text), true
	}
	return code
}

// A declaration is a function, or one constant or variable of a package.
type declaration struct {
	lines changes.Place
	// name is "" for a function. uses holds the identifiers in one.
	name string
	uses map[string]bool
	// brokerLines lists the lines that name the package of a broker's client.
	brokerLines []int
}

func declarationsOf(fset *token.FileSet, file *ast.File) (list []declaration) {
	brokers := brokersOf(file)
	for n := range ast.Preorder(file) {
		lines := changes.Place{From: fset.Position(n.Pos()).Line, To: fset.Position(n.End()).Line}
		isNested := len(list) > 0 && lines.To <= list[len(list)-1].lines.To
		switch n := n.(type) {
		case *ast.FuncDecl:
			list = append(list, declaration{lines: lines, uses: map[string]bool{}})
		case *ast.ValueSpec:
			if !isNested {
				list = append(list, declaration{lines: lines, name: n.Names[0].Name, uses: map[string]bool{}})
			}
		case *ast.Ident:
			if isNested {
				list[len(list)-1].uses[n.Name] = true
			}
		case *ast.SelectorExpr:
			if pkg, ok := n.X.(*ast.Ident); ok && isNested && slices.Contains(brokers, pkg.Name) {
				list[len(list)-1].brokerLines = append(list[len(list)-1].brokerLines, lines.From)
			}
		}
	}
	return list
}

// brokerPackages holds the clients whose defaults decide whether a message outlives a failure.
// That leaves out Redis, which mostly serves as a cache.
var brokerPackages = sync.OnceValue(func() map[string]bool {
	packages := map[string]bool{}
	for _, o := range catalog.RankedOptions() {
		for _, importPath := range o.Packages {
			packages[importPath] = packages[importPath] || o.IsDefault
		}
	}
	return packages
})

// brokersOf returns the names under which a file imports the clients of brokers.
func brokersOf(file *ast.File) (names []string) {
	for _, spec := range file.Imports {
		switch importPath, _ := strconv.Unquote(spec.Path.Value); {
		case !brokerPackages()[importPath]:
		case spec.Name != nil:
			names = append(names, spec.Name.Name)
		default: // the package of kafka-go is kafka, and that of nats.go is nats
			names = append(names, strings.TrimSuffix(strings.TrimSuffix(path.Base(importPath), "-go"), ".go"))
		}
	}
	return names
}

// isUsedAt reports whether a line belongs to the function around the line user, or to a constant or variable that this uses.
func (d *diffReader) isUsedAt(file string, line, user int) bool {
	decls := d.decls[file]
	around := func(line int) int {
		return slices.IndexFunc(decls, func(x declaration) bool { return x.lines.Has(line) })
	}
	i, j := around(line), around(user)
	return i >= 0 && j >= 0 && (i == j || decls[j].uses[decls[i].name])
}
