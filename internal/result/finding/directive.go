package finding

import (
	"cmp"
	"go/ast"
	"go/token"
	"regexp"
	"slices"
	"strings"

	declares "github.com/deliverylint/deliverylint/internal/know/directive"
)

// prefix opens deliverylint's own directives.
const prefix = declares.Prefix

// directive is one ignore comment.
type directive struct {
	// text is the comment up to the reason, for messages.
	text string
	// names are the rules or rule/category names that it silences.
	names []string
	// reason is what the user wrote, flaw what is wrong with the comment.
	reason, flaw string
	// used are the names that silenced something.
	used map[string]bool

	pos, end token.Position
	// last is the last line that it covers, from its own line on.
	last          int
	pkg, function string
}

// silences returns the name of the directive that takes a finding in its file away, "" if
// none does.
func (d *directive) silences(f *Finding) string {
	if !d.covers(f) {
		return ""
	}
	for _, name := range d.names {
		// An unknown site has no category, so any category of its rule accepts it.
		byAnyCategory := f.Category == "" && strings.HasPrefix(name, f.Rule+"/")
		if name == DirectiveRule || name == f.Rule || name == f.Name() || name == f.FormerName() || byAnyCategory {
			return name
		}
	}
	return ""
}

// covers reports whether a finding stands in the directive's lines, or the call
// that it points at ends on the directive's line.
func (d *directive) covers(f *Finding) bool {
	if f.Pos.Line >= d.pos.Line && f.Pos.Line <= d.last {
		return true
	}
	return f.Pos.Line <= d.pos.Line && d.pos.Line <= f.End.Line
}

// parseDirective reads a comment; nil if it is none of ours.
func parseDirective(text string, rules []string) *directive {
	body, ok := strings.CutPrefix(text, "//")
	if !ok {
		return nil
	}
	if rest, ok := strings.CutPrefix(body, prefix); ok {
		return parseOwn(rest, rules)
	}
	trimmed := strings.TrimLeft(body, " \t")
	if rest, ok := strings.CutPrefix(trimmed, prefix+"ignore "); ok {
		return parseSpaced(rest, rules)
	}
	if rest, ok := strings.CutPrefix(trimmed, "nolint:"); ok {
		return parseNolint(rest, rules)
	}
	if m := staticcheckIgnore.FindStringSubmatch(body); m != nil {
		return parseStaticcheck(m[0], m[1], rules)
	}
	return nil
}

var (
	// nameList matches names that are separated by commas, with or without spaces.
	nameList = regexp.MustCompile(`^[^\s,]+(\s*,\s*[^\s,/][^\s,]*)*`)
	// staticcheckIgnore matches an ignore comment of staticcheck up to its reason.
	staticcheckIgnore = regexp.MustCompile(`^lint:(?:file-)?ignore +(\S+)`)
)

// parseStaticcheck catches a comment in staticcheck's form that names one of our rules.
func parseStaticcheck(text, list string, rules []string) *directive {
	isOurs := func(name string) bool { return name == DirectiveRule || slices.Contains(rules, name) }
	if !slices.ContainsFunc(strings.Split(list, ","), isOurs) {
		return nil
	}
	return &directive{text: "//" + text, flaw: "has no effect: write //" + prefix + "ignore instead"}
}

// parseOwn reads what follows //deliverylint: on a line.
func parseOwn(rest string, rules []string) *directive {
	verb, rest, _ := strings.Cut(rest, " ")
	d := &directive{text: "//" + prefix + verb}
	if _, flaw, ok := declares.Parse(d.text + " " + rest); ok {
		if d.flaw = flaw; flaw == "" {
			return nil
		}
		return d
	}
	if verb != "ignore" {
		d.flaw = "is no directive that deliverylint knows"
		return d
	}
	rest = strings.TrimSpace(rest)
	list := nameList.FindString(rest)
	d.reason = strings.TrimSpace(strings.TrimLeft(rest[len(list):], "/, \t"))
	if list == "" {
		d.flaw = "names no rule"
		return d
	}
	d.text += " " + list
	for _, name := range strings.Split(list, ",") {
		if name = strings.TrimSpace(name); !known(rules, name) {
			d.flaw = "names a rule that doesn't exist: " + name
			return d
		}
		d.names = append(d.names, name)
	}
	if d.reason == "" {
		d.flaw = "gives no reason: nobody can tell later whether it still holds"
	}
	return d
}

// parseSpaced catches a directive that is plain text because of a space; prose
// that happens to open alike names no rule.
func parseSpaced(rest string, rules []string) *directive {
	list, _, _ := strings.Cut(rest, " ")
	first, _, _ := strings.Cut(list, ",")
	if !known(rules, first) {
		return nil
	}
	return &directive{
		text: "// " + prefix + "ignore " + list,
		flaw: "is plain text: a directive has no space after the slashes",
	}
}

// parseNolint reads what follows //nolint: on a line; the names of other
// linters in the list are not ours.
func parseNolint(rest string, rules []string) *directive {
	list, reason, _ := strings.Cut(rest, "//")
	names := nameList.FindString(strings.TrimSpace(list))
	hasBareReason := names != strings.TrimRight(strings.TrimSpace(list), ",")
	d := &directive{reason: strings.TrimSpace(reason)}
	for _, name := range strings.Split(names, ",") {
		if name = strings.ToLower(strings.TrimSpace(name)); known(rules, name) {
			d.names = append(d.names, name)
		}
	}
	if len(d.names) == 0 {
		return nil
	}
	d.text = "//nolint:" + strings.Join(d.names, ",")
	if hasBareReason && lastName(names) == d.names[len(d.names)-1] {
		// As in golangci-lint, the words become a part of the last name, which then silences nothing.
		d.names, d.flaw = d.names[:len(d.names)-1], "runs into its reason: put // before the reason"
	} else if d.reason == "" {
		d.flaw = "gives no reason: nobody can tell later whether it still holds"
	}
	return d
}

// lastName returns the last name of a list, in lower case.
func lastName(list string) string {
	return strings.ToLower(strings.TrimSpace(list[strings.LastIndexByte(list, ',')+1:]))
}

// known reports whether a name is that of the linter, of a rule or of a rule's
// category. One rule alone doesn't know the others: without a list any will do.
func known(rules []string, name string) bool {
	return len(rules) == 0 || name == DirectiveRule || slices.Contains(rules, name)
}

// directivesOf reads the ignore comments of a file.
func directivesOf(fset *token.FileSet, file *ast.File, pkg string, rules []string) []*directive {
	var list []*directive
	for _, group := range file.Comments {
		for _, c := range group.List {
			d := parseDirective(c.Text, rules)
			if d == nil {
				continue
			}
			d.pos, d.end = fset.Position(c.Pos()), fset.Position(c.End())
			d.pkg, d.function = pkg, enclosing(file, c)
			d.last = fset.Position(group.End()).Line
			d.used = map[string]bool{}
			list = append(list, d)
		}
	}
	if len(list) > 0 {
		extend(fset, file, list)
	}
	return list
}

// extend widens each directive to the code it stands for: what begins on its
// line, or, if there is no code before it on that line, what begins on the line
// below the comment group it is in.
func extend(fset *token.FileSet, file *ast.File, list []*directive) {
	trailing := map[int]bool{}
	code(file, func(n ast.Node) {
		trailing[fset.Position(n.Pos()).Line] = true
		trailing[fset.Position(n.End()-1).Line] = true
	})
	starts := map[int][]*directive{}
	for _, d := range list {
		from := d.last + 1
		if trailing[d.pos.Line] {
			from, d.last = d.pos.Line, d.pos.Line
		}
		starts[from] = append(starts[from], d)
	}
	code(file, func(n ast.Node) {
		for _, d := range starts[fset.Position(n.Pos()).Line] {
			d.last = max(d.last, fset.Position(n.End()).Line)
		}
	})
}

// A CommentPlace describes an ignore comment that is still to be written.
type CommentPlace struct {
	// Above is the line above which the comment goes, and Last the last line that it covers.
	Above, Last int
}

// CommentPlaces returns the place of the comment for each line of a file that has code. That is
// the line itself, unless it begins inside a string, of which the comment would become a part:
//
//	const q = `
//		INSERT ...`
func CommentPlaces(fset *token.FileSet, file *ast.File) map[int]CommentPlace {
	ends, literalStarts := map[int]int{}, map[int]int{}
	code(file, func(n ast.Node) {
		first, last := fset.Position(n.Pos()).Line, fset.Position(n.End()).Line
		ends[first] = max(ends[first], last)
		if _, isLiteral := n.(*ast.BasicLit); isLiteral {
			for line := first + 1; line <= last; line++ {
				literalStarts[line] = cmp.Or(literalStarts[first], first) // it may begin where another ends
			}
		}
	})
	places := map[int]CommentPlace{}
	for line, last := range ends {
		places[line] = CommentPlace{line, last}
	}
	for line, start := range literalStarts {
		places[line] = CommentPlace{start, ends[start]}
	}
	return places
}

// code visits the nodes of a file that are no comments.
func code(file *ast.File, visit func(ast.Node)) {
	ast.Inspect(file, func(n ast.Node) bool {
		switch n.(type) {
		case nil, *ast.Comment, *ast.CommentGroup:
			return false
		}
		visit(n)
		return true
	})
}

// enclosing names the function around a comment, or the one it documents.
func enclosing(file *ast.File, c *ast.Comment) string {
	for _, decl := range file.Decls {
		fn, ok := decl.(*ast.FuncDecl)
		if !ok {
			continue
		}
		from := fn.Pos()
		if fn.Doc != nil {
			from = fn.Doc.Pos()
		}
		if from <= c.Pos() && c.Pos() < fn.End() {
			return FuncName(fn)
		}
	}
	return ""
}
