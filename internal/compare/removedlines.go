package compare

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/compare/changes"
	"github.com/deliverylint/deliverylint/internal/compare/protection"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/migration"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A diffReader finds the changed line that has removed a protection, and the comments that accept that.
type diffReader struct {
	*changes.Revision
	texts   map[string][]string
	ignores *finding.Ignores
	// places holds, for each Go file that was read, where a comment for each line goes.
	places map[string]map[int]finding.CommentPlace
	// decls holds the declarations of those files.
	decls    map[string][]declaration
	replaced memo.Map[string, map[int]string] // see replacedCode
	// before and after return what the changed files declare.
	before, after func() declared
}

func newDiffReader(r *changes.Revision) *diffReader {
	d := &diffReader{
		Revision: r, texts: map[string][]string{}, ignores: finding.NewIgnores(nil),
		places: map[string]map[int]finding.CommentPlace{}, decls: map[string][]declaration{},
	}
	d.before = sync.OnceValue(func() declared { return d.readDeclared(func(file string) string { return string(d.Files[file]) }) })
	d.after = sync.OnceValue(func() declared {
		return d.readDeclared(func(file string) string { return strings.Join(d.read(file), "\n") })
	})
	return d
}

// read returns the lines of a file in the work tree, and takes in its comments.
func (d *diffReader) read(file string) []string {
	if lines, ok := d.texts[file]; ok {
		return lines
	}
	data, err := textfile.Read(file, 16*textfile.MiB)
	if err != nil { // the change has deleted it
		return nil
	}
	d.texts[file] = strings.Split(strings.TrimSuffix(string(data), "\n"), "\n")
	fset := token.NewFileSet()
	if syntax, err := parser.ParseFile(fset, file, data, parser.ParseComments|parser.SkipObjectResolution); err == nil {
		d.ignores.Read(fset, "", []*ast.File{syntax})
		d.places[file], d.decls[file] = finding.CommentPlaces(fset, syntax), declarationsOf(fset, syntax)
	}
	return d.texts[file]
}

// changedLines returns the lines of a file that are new, or follow deleted ones.
func (d *diffReader) changedLines(file string) (lines []int) {
	if _, changed := d.Files[file]; !changed {
		return nil
	}
	for i := range d.read(file) {
		above, here := changes.Place{From: i, To: i}, changes.Place{From: i + 1, To: i + 1}
		followsGap := d.Lines.Removed(file, above) && d.Lines.Removed(file, here) && !d.Lines.Added(file, above)
		if followsGap || d.Lines.Added(file, here) {
			lines = append(lines, i+1)
		}
	}
	return lines
}

// renumbered returns the places of the revision at their present lines.
func (d *diffReader) renumbered(former []protection.Call) (places []protection.Call) {
	for _, c := range former {
		c.Pos.File = d.Lines.Rename(c.Pos.File)
		above := c.Pos.Line
		for above > 0 && d.Lines.Renumber(c.Pos.File, above) == 0 {
			above--
		}
		c.Pos.Line, c.Pos.EndLine = d.Lines.Renumber(c.Pos.File, above)+min(1, c.Pos.Line-above), 0
		places = append(places, c)
	}
	return places
}

// wholeLine returns c, moved to the text of a line. In place of a blank one it takes the next, or else the last with text.
func (d *diffReader) wholeLine(c protection.Call, file string, line int) protection.Call {
	if lines := d.read(file); line > 0 && line <= len(lines) {
		hasText := func(text string) bool { return strings.TrimSpace(text) != "" }
		line += max(0, slices.IndexFunc(lines[line-1:], hasText))
		for line > 1 && !hasText(lines[line-1]) {
			line--
		}
		text := strings.TrimRight(lines[line-1], " \t\r")
		indent := len(text) - len(strings.TrimLeft(text, " \t"))
		c.Pos = ir.Position{File: file, Line: line, Col: indent + 1, EndLine: line, EndCol: len(text) + 1}
	}
	return c
}

// definition returns c, moved to the changed line that most likely takes a key from the table, or has the clue.
func (d *diffReader) definition(c protection.Call, table, clue string) (at protection.Call, found bool) {
	if table == "" {
		return c, false
	}
	best, scripts := 0, map[string]string{}
	for file := range d.Files {
		if migration.IsFileName(filepath.Base(file)) {
			scripts[file] = strings.Join(d.read(file), "\n")
		}
	}
	for _, file := range slices.Sorted(maps.Keys(d.Files)) {
		_, isMigration := scripts[file]
		if !isMigration && filepath.Ext(file) != ".go" {
			continue
		}
		lostKey := len(DeclaresKey.FindAll(d.Files[file], -1)) > len(DeclaresKey.FindAllString(strings.Join(d.read(file), "\n"), -1))
		lines, up := d.read(file), strings.Split(migration.UpPart(file, scripts), "\n")
		for _, line := range d.changedLines(file) {
			if isDown := line > len(up) || up[line-1] != lines[line-1]; isMigration && isDown {
				continue
			}
			drops := DropsKey.MatchString(lines[line-1])
			hasClue := clue != "" && strings.Contains(strings.ToLower(lines[line-1]), clue)
			score := ir.Btoi(isMigration) + ir.Btoi(drops || lostKey) + 2*ir.Btoi(hasClue)
			if score > 0 && statementMentions(lines[:line], table) {
				score += 2
			}
			if score > best {
				at, best = d.wholeLine(c, file, line), score
			}
		}
	}
	return at, best > 0
}

// These match the text of DDL or of a model that declares a key, and that drops one.
var (
	DeclaresKey = regexp.MustCompile(`(?i)unique|primary.?key`)
	DropsKey    = regexp.MustCompile(`(?i)\bdrop\s+(constraint|index|key|primary|column)\b`)
)

// statementMentions reports whether the statement on the last of the lines has named the table.
func statementMentions(lines []string, table string) bool {
	for i, line := range slices.Backward(lines) {
		if i < len(lines)-1 && strings.HasSuffix(strings.TrimSpace(line), ";") {
			break
		}
		if strings.Contains(strings.ToLower(line), table) {
			return true
		}
	}
	return false
}

// accepts reports whether a comment at the changed line or on the way to the step accepts r.
func (d *diffReader) accepts(r removal) bool {
	lines, line := d.read(r.at.Pos.File), r.at.Pos.Line
	if line <= len(lines) && slices.ContainsFunc(lines[max(0, line-2):line], finding.AcceptsRemovalInSQL) {
		return true
	}
	return slices.ContainsFunc(slices.Concat([]protection.Call{r.at}, r.Path, r.Related), d.acceptsAt)
}

// acceptsAt reports whether a comment accepts that the call c lacks a protection.
func (d *diffReader) acceptsAt(c protection.Call) bool {
	d.read(c.Pos.File)
	return d.ignores.AcceptsRemoval(&finding.Finding{Pos: c.Pos.Start(), End: c.Pos.End()})
}
