package lower

import (
	"go/constant"
	"go/token"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/limit"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// A textEvaluator computes the constant parts of strings, mainly SQL.
type textEvaluator struct {
	*funcIndex
	// budget bounds one query. In a variable that is appended to repeatedly, each
	// concatenation leads to all the others.
	budget int
	// bindings binds parameters to arguments while a callee is evaluated.
	bindings map[*ssa.Parameter]ssa.Value
	columns  map[*ssa.Call][]string // cache of selectedColumns
}

func newTextEvaluator(ix *funcIndex) *textEvaluator {
	return &textEvaluator{funcIndex: ix, bindings: map[*ssa.Parameter]ssa.Value{}, columns: map[*ssa.Call][]string{}}
}

// of evaluates the string v through constants, concatenation, Sprintf and
// initialized globals. Unknown parts become holes.
func (ev *textEvaluator) of(v ssa.Value) []sqltext.Part {
	ev.budget = limit.TextSteps.Max()
	return ev.text(v, limit.TextDepth.Max())
}

func (ev *textEvaluator) text(v ssa.Value, depth int) []sqltext.Part {
	hole := []sqltext.Part{sqltext.Hole()}
	if !ev.spend(limit.TextSteps, &ev.budget) || ev.exhausted(limit.TextDepth, depth) {
		return hole
	}
	switch x := v.(type) {
	case *ssa.Const:
		if x.Value != nil && x.Value.Kind() == constant.String {
			return []sqltext.Part{sqltext.Text(constant.StringVal(x.Value))}
		}
	case *ssa.BinOp:
		if x.Op == token.ADD {
			return append(ev.text(x.X, depth-1), ev.text(x.Y, depth-1)...)
		}
	case *ssa.Phi:
		return ev.firstKnown(x.Edges, depth-1)
	case *ssa.Convert:
		return ev.text(x.X, depth-1)
	case *ssa.ChangeType:
		return ev.text(x.X, depth-1)
	case *ssa.MakeInterface:
		return ev.text(x.X, depth-1)
	case *ssa.Extract:
		return hole
	case *ssa.UnOp:
		if x.Op == token.MUL {
			return ev.loadText(x.X, depth-1)
		}
	case *ssa.Call:
		return ev.callText(x, depth-1)
	case *ssa.Parameter: // in a callee that builds the text from its arguments
		if a := ev.bindings[x]; a != nil {
			return ev.text(a, depth-1)
		}
	}
	return hole
}

func (ev *textEvaluator) firstKnown(vs []ssa.Value, depth int) []sqltext.Part {
	for _, v := range vs {
		if _, ok := v.(*ssa.Phi); ok {
			continue
		}
		if t := ev.text(longestVariant(v, vs), depth); len(t) > 0 && t[0].Known && strings.ContainsFunc(t[0].Text, unicode.IsLetter) {
			return t
		}
	}
	return []sqltext.Part{sqltext.Hole()}
}

// longestVariant returns an element of vs that is v with a suffix, such as an
// optional condition, or else v.
func longestVariant(v ssa.Value, vs []ssa.Value) ssa.Value {
	for _, x := range vs {
		for left, depth := x, 0; depth < limit.TextSuffixes.Max(); depth++ {
			sum, ok := left.(*ssa.BinOp)
			if !ok || sum.Op != token.ADD {
				break
			}
			if left = sum.X; left == v {
				return x
			}
		}
	}
	return v
}

func (ev *textEvaluator) loadText(x ssa.Value, depth int) []sqltext.Part {
	switch a := x.(type) {
	case *ssa.Global:
		if v := ev.inits.value(a); v != nil {
			return ev.text(v, depth)
		}
	case *ssa.Alloc:
		return ev.firstKnown(ev.stores[a], depth)
	case *ssa.FreeVar:
		return ev.firstKnown(capturedStores(a), depth)
	}
	return []sqltext.Part{sqltext.Hole()}
}

// capturedStores returns the values that enclosing functions store in the captured
// variable v.
func capturedStores(v *ssa.FreeVar) []ssa.Value {
	fn := v.Parent()
	index := slices.Index(fn.FreeVars, v)
	if fn.Parent() == nil || index < 0 {
		return nil
	}
	var out []ssa.Value
	for _, block := range fn.Parent().Blocks {
		for _, instr := range block.Instrs {
			m, ok := instr.(*ssa.MakeClosure)
			if !ok || m.Fn != fn {
				continue
			}
			switch x := m.Bindings[index].(type) {
			case *ssa.Alloc:
				out = append(out, ssax.StoredValues(x)...)
			case *ssa.FreeVar:
				out = append(out, capturedStores(x)...)
			}
		}
	}
	return out
}

// callText evaluates a call of fmt.Sprintf, of a text-preserving function such as
// strings.TrimSpace, or of a function with a body.
func (ev *textEvaluator) callText(c *ssa.Call, depth int) []sqltext.Part {
	fn := c.Call.StaticCallee()
	if fn == nil || ev.exhausted(limit.TextDepth, depth) {
		return []sqltext.Part{sqltext.Hole()}
	}
	if fn.Pkg != nil && fn.Signature.Recv() == nil {
		switch fn.Pkg.Pkg.Path() + "." + fn.Name() {
		case "fmt.Sprintf":
			return ev.sprintfText(c, depth)
		case "strings.TrimSpace", "strings.ReplaceAll", "strings.Replace", "github.com/jmoiron/sqlx.Rebind":
			return ev.text(c.Call.Args[0], depth)
		}
	}
	if fn.Name() == "Rebind" && len(c.Call.Args) == 2 {
		return ev.text(c.Call.Args[1], depth)
	}
	if fn.Parent() == nil && len(fn.Params) == len(c.Call.Args) {
		for i, q := range fn.Params {
			if isString(q.Type()) && ev.bindings[q] == nil {
				ev.bindings[q] = c.Call.Args[i]
				defer delete(ev.bindings, q)
			}
		}
	}
	return ev.returnedText(fn, depth)
}

func (ev *textEvaluator) returnedText(fn *ssa.Function, depth int) []sqltext.Part {
	for _, block := range fn.Blocks {
		if len(block.Instrs) == 0 {
			continue
		}
		if r, ok := block.Instrs[len(block.Instrs)-1].(*ssa.Return); ok && len(r.Results) > 0 {
			return ev.text(r.Results[0], depth-1)
		}
	}
	return []sqltext.Part{sqltext.Hole()}
}

// sprintfText returns the format of a Sprintf call with its constant string
// arguments substituted. Other verbs remain.
func (ev *textEvaluator) sprintfText(c *ssa.Call, depth int) []sqltext.Part {
	format := ev.text(c.Call.Args[0], depth)
	args, _ := ssax.VariadicArgs(c.Call.Args[1])
	if len(format) != 1 || !format[0].Known || len(args) == 0 {
		return format
	}
	next := 0
	return []sqltext.Part{sqltext.Text(formatVerb.ReplaceAllStringFunc(format[0].Text, func(verb string) string {
		if verb == "%%" {
			return verb
		}
		if i := strings.IndexByte(verb, '['); i >= 0 {
			if n, err := strconv.Atoi(verb[i+1 : strings.IndexByte(verb, ']')]); err == nil {
				next = n - 1
			}
		}
		at := next
		next++
		if at < 0 || at >= len(args) || !strings.HasSuffix(verb, "s") && !strings.HasSuffix(verb, "v") {
			return verb
		}
		text := ""
		for _, part := range ev.text(args[at], depth-1) {
			if !part.Known {
				return verb
			}
			text += part.Text
		}
		return text
	}))}
}

// formatVerb matches a fmt verb with its flags, width and argument index.
var formatVerb = regexp.MustCompile(`%[-+# 0]*(?:\[\d+\])?\d*(?:\.\d+)?(?:\[\d+\])?[a-zA-Z%]`)

// knownText concatenates the constant parts of the string v.
func (ev *textEvaluator) knownText(v ssa.Value) string {
	out := ""
	for _, part := range ev.of(v) {
		out += part.Text
	}
	return out
}

// selectedColumns returns the result columns of a query.
func (ev *textEvaluator) selectedColumns(query *ssa.Call) []string {
	if got, ok := ev.columns[query]; ok {
		return got
	}
	var out []string
	if e := ev.entries.of(query.Common()); e != nil && e.Kind == catalog.SQL {
		if v := sqlArg(query.Common(), e.SQL); v != nil {
			out = sqltext.Parse(ev.of(v)...)[0].Selected
		}
	}
	ev.columns[query] = out
	return out
}
