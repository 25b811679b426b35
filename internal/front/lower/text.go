package lower

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// A textEvaluator computes the constant parts of a string, bool or number from its
// definitions. It serves one query.
type textEvaluator struct {
	*funcIndex
	// sql selects one representative where the control flow of a function offers
	// several texts, as it does for a statement with optional clauses.
	sql bool
	// memo holds the text of each definition, and a gap while it is being evaluated.
	memo map[defs.Value]ir.Text
}

// texts returns the texts that v may be.
func (ix *funcIndex) texts(v defs.Value) []ir.Text {
	ev := textEvaluator{funcIndex: ix, memo: map[defs.Value]ir.Text{}}
	r := ix.tracer.Trace(v)
	texts := ev.alternatives(r)
	isGap := func(t ir.Text) bool { return slices.Equal(t, ir.Text{{Unknown: true, Location: r.Location}}) }
	if slices.ContainsFunc(texts, isGap) { // it names only one of the settings that v may be
		for _, location := range r.Unresolved {
			texts = ir.AddText(texts, ir.Text{{Unknown: true, Location: location}})
		}
	}
	return texts
}

// constant returns the only value that v can have. A string that may be unassigned
// is assumed to be assigned before it is used.
func (ix *funcIndex) constant(v defs.Value) (string, bool) {
	if texts := ix.texts(v); len(texts) == 1 {
		return texts[0].Const()
	}
	return "", false
}

// sqlText returns the statement or fragment v.
func (ix *funcIndex) sqlText(v defs.Value) []sqltext.Part {
	if !ssax.IsString(ssax.Unbox(v.SSA).Type()) && !types.IsInterface(ssax.Unbox(v.SSA).Type()) {
		return ir.UnknownText().SQL()
	}
	ev := textEvaluator{funcIndex: ix, sql: true, memo: map[defs.Value]ir.Text{}}
	return ev.text(v).SQL()
}

// knownText concatenates the constant parts of the fragment v.
func (ix *funcIndex) knownText(v defs.Value) string {
	var b strings.Builder
	for _, part := range ix.sqlText(v) {
		b.WriteString(part.Text)
	}
	return b.String()
}

func (ev *textEvaluator) alternatives(r defs.Result) []ir.Text {
	gap := ir.Text{{Unknown: true, Location: r.Location}}
	if len(r.Defs) == 0 {
		return []ir.Text{gap}
	}
	var out []ir.Text
	for _, def := range r.Defs {
		t := ev.definition(def)
		if slices.Equal(t, ir.UnknownText()) {
			t = gap
		}
		if out = ir.AddText(out, t); ev.limits.Exceeds(limit.TextAlternatives, len(out), ev.symbol) {
			return []ir.Text{gap}
		}
		if c, ok := def.SSA.(*ssa.Const); ok && r.Zero && !ssax.IsString(c.Type()) && !ssax.IsZero(c) {
			r.Incomplete = true
		}
	}
	if r.Incomplete {
		out = ir.AddText(out, gap)
	}
	return out
}

// text returns the one text of v, which is a gap if there are several.
func (ev *textEvaluator) text(v defs.Value) ir.Text {
	c, ok := v.SSA.(*ssa.Call)
	if ok && hasBody(c) && catalog.CopyRenderers.Has(ev.symbolOf(c.Call.StaticCallee())) {
		return ev.definition(v) // the tracer would enter its body
	}
	r := ev.tracer.Trace(v)
	texts := ev.alternatives(r)
	if _, known := texts[0].Const(); r.Unbound && (!known || len(texts) > 1) {
		ev.needsCaller = true
	}
	if ev.sql && len(texts) == 1 && len(texts[0]) == 1 && texts[0][0].Unknown {
		if named := ev.namedQuery(r); named != "" {
			return ir.ConstText(named)
		}
	}
	switch {
	case len(texts) == 1:
		return texts[0]
	case ev.sql && r.Location == "" && !v.Shared && !slices.ContainsFunc(r.Defs, func(d defs.Value) bool { return d.Shared }):
		best := fullestVariant(texts)
		verb := verbOf(best)
		ev.omitsStatement = ev.omitsStatement || slices.ContainsFunc(texts, func(t ir.Text) bool { return verbOf(t) != verb })
		return best
	}
	return ir.Text{{Unknown: true, Location: r.Location}}
}

// verbOf returns the first word of t if that is a statement, or "".
func verbOf(t ir.Text) string {
	if looksLikeSQL(t.SQL()) {
		for word := range strings.FieldsSeq(t.String()) {
			return strings.ToUpper(word)
		}
	}
	return ""
}

// arithmetic matches the assignment of a sum or difference.
var arithmetic = regexp.MustCompile(`=\s*[\w."]+\s*[-+][^->]`)

// fullestVariant returns the first text that adds to a column or else starts with a word, or the
// longest one that extends it.
func fullestVariant(texts []ir.Text) ir.Text {
	i := slices.IndexFunc(texts, func(t ir.Text) bool {
		return len(t) > 0 && !t[0].Unknown && strings.ContainsFunc(t[0].Value, unicode.IsLetter)
	})
	if i < 0 {
		return ir.UnknownText()
	}
	best := texts[max(i, slices.IndexFunc(texts, func(t ir.Text) bool { return arithmetic.MatchString(t.String()) }))]
	for _, t := range texts {
		if strings.HasPrefix(t.String(), best.String()) {
			best = t
		}
	}
	return best
}

func (ev *textEvaluator) definition(def defs.Value) ir.Text {
	if c, ok := def.SSA.(*ssa.Const); ok && (!ev.sql || ssax.IsString(c.Type())) {
		return ir.ConstText(ssax.ConstValue(c).Name)
	}
	if t, ok := ev.memo[def]; ok {
		return t
	}
	t := ir.UnknownText()
	if ev.limits.Exceeds(limit.TextSteps, len(ev.memo), ev.symbol) {
		return t
	}
	ev.memo[def] = t
	switch x := def.SSA.(type) {
	case *ssa.BinOp:
		if x.Op == token.ADD && ssax.IsString(x.Type()) {
			t = ev.text(def.With(x.X)).Concat(ev.text(def.With(x.Y)))
		}
	case *ssa.UnOp:
		if b, err := strconv.ParseBool(ev.text(def.With(x.X)).String()); err == nil && x.Op == token.NOT {
			t = ir.ConstText(strconv.FormatBool(!b))
		}
	case *ssa.Parameter:
		t = ir.Text{{Unknown: true, Func: ev.symbolOf(x.Parent()), Param: slices.Index(x.Parent().Params, x)}}
		if _, basic := x.Type().Underlying().(*types.Basic); !basic { // a pointer or an interface, for which callers record no text
			t = ev.text(defs.InAnyCall(x))
		}
	case *ssa.Global:
		t = ev.syntax.embedded(x, "")
	case *ssa.Call:
		t = ev.call(def, &x.Call)
	}
	if ev.limits.Exceeds(limit.TextBytes, len(t.String()), ev.symbol) {
		t = ir.UnknownText()
	}
	ev.memo[def] = t
	return t
}

// call evaluates the library functions that build or pass on a string.
func (ev *textEvaluator) call(at defs.Value, c *ssa.CallCommon) ir.Text {
	name := ""
	if fn := ssax.CalledFunc(c); fn != nil {
		name = typeutil.FuncName(fn)
	}
	switch {
	case name == "fmt.Sprintf":
		return ev.format(at, c.Args[0], c.Args[1])
	case name == "(*strings.Builder).String" || name == "(*bytes.Buffer).String":
		return ev.written(at, c.Args[0])
	case name == "strings.Join" && ev.sql:
		return ev.joined(at.With(c.Args[0]), ev.text(at.With(c.Args[1])))
	case name == "strconv.Itoa" && ev.sql:
		return ir.Text{{Unknown: true, Value: "%d"}}
	case strings.HasSuffix(name, ".Identifier).Sanitize") && ev.sql:
		return ev.joined(at.With(c.Args[0]), ir.ConstText("."))
	case ev.sql && ev.entries.of(c).IsIn(catalog.NameBinders):
		return ev.text(at.With(c.Args[len(c.Args)-2]))
	case catalog.CopyRenderers.Has(name) && ev.sql:
		last := len(c.Args) - 1
		return ev.insertText(ev.text(at.With(c.Args[last-1])), at.With(c.Args[last]))
	case name == "(embed.FS).ReadFile" || name == "io/fs.ReadFile":
		file, known := ev.text(at.With(c.Args[1])).Const()
		if fs := ev.tracer.Trace(at.With(c.Args[0])).Defs; known && len(fs) == 1 {
			if g, ok := fs[0].SSA.(*ssa.Global); ok {
				return ev.syntax.embedded(g, file)
			}
		}
	case name == "strings.TrimSpace", strings.HasSuffix(name, "/aws.String"),
		ev.sql && (name == "strings.Replace" || name == "strings.ReplaceAll" || strings.HasSuffix(name, "/sqlx.In")):
		return ev.text(at.With(c.Args[0]))
	case ssax.CalleeName(c) == "Rebind" && len(c.Args) > 0, catalog.ColumnQualifiers.Has(name):
		return ev.text(at.With(c.Args[len(c.Args)-1]))
	}
	return ir.UnknownText()
}

// format substitutes the arguments of the %s and %v verbs. Other verbs become gaps.
func (ev *textEvaluator) format(at defs.Value, format, list ssa.Value) ir.Text {
	args, _ := ssax.VariadicArgs(list)
	var out ir.Text
	for _, part := range ev.text(at.With(format)) {
		if part.Unknown {
			out, args = append(out, part), nil // the gap may hold further verbs
			continue
		}
		verbs, rest := ssax.SplitFormat(part.Value)
		for _, verb := range verbs {
			arg := ir.UnknownText()
			if verb.Operand < len(args) && strings.ContainsAny(verb.Text, "sv") && !hasStringMethod(ssax.Unbox(args[verb.Operand]).Type()) {
				arg = slices.Clone(ev.text(at.With(args[verb.Operand])))
			}
			if len(arg) == 1 && arg[0].Unknown {
				arg[0].Value = verb.Text
			}
			out = out.Concat(ir.ConstText(verb.Before)).Concat(arg)
		}
		out = out.Concat(ir.ConstText(rest))
	}
	return out
}

// hasStringMethod reports whether fmt prints a non-string type t by a method.
func hasStringMethod(t types.Type) bool {
	method, _, _ := types.LookupFieldOrMethod(t, false, nil, "String")
	return method != nil && !ssax.IsString(t)
}

// recordEmbeds records the variables in decl that have a //go:embed directive.
func (ix *syntaxIndex) recordEmbeds(decl *ast.GenDecl) {
	for _, spec := range decl.Specs {
		v, ok := spec.(*ast.ValueSpec)
		if !ok || cmp.Or(v.Doc, decl.Doc) == nil {
			continue
		}
		for _, c := range cmp.Or(v.Doc, decl.Doc).List {
			if pattern, ok := strings.CutPrefix(c.Text, "//go:embed "); ok {
				ix.embeds[v.Names[0].Pos()] = strings.Trim(pattern, " \t\r\"`")
			}
		}
	}
}

// embedded returns the contents of the embedded variable g or, if g is an embed.FS,
// of its named file.
func (ix *syntaxIndex) embedded(g *ssa.Global, name string) ir.Text {
	pattern, ok := ix.embeds[g.Pos()]
	if !ok {
		return ir.UnknownText()
	}
	dir := filepath.Dir(ix.fset.PositionFor(g.Pos(), false).Filename)
	files := ix.files.Glob(dir, cmp.Or(name, pattern))
	if len(files) != 1 {
		return ir.UnknownText()
	}
	data, err := ix.files.ReadFile(filepath.Join(dir, files[0]), int64(limit.TextBytes.Max()))
	if err != nil {
		return ir.UnknownText()
	}
	return ir.ConstText(string(data))
}
