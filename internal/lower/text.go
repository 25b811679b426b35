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

	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// textDepth bounds how far a text is followed.
const textDepth = 8

// textBudget bounds the values looked at for one text: in a variable that is
// added to again and again each addition leads to all others.
const textBudget = 2000

// text evaluates the string v through constants, concatenation, Sprintf and
// initialized globals. Unknown parts become holes.
func (b *funcBuilder) text(v ssa.Value, depth int) []sqltext.Part {
	hole := []sqltext.Part{sqltext.Hole()}
	if depth == textDepth {
		b.textBudget = textBudget
	}
	if b.textBudget--; depth == 0 || b.textBudget < 0 {
		return hole
	}
	switch x := v.(type) {
	case *ssa.Const:
		if x.Value != nil && x.Value.Kind() == constant.String {
			return []sqltext.Part{sqltext.Text(constant.StringVal(x.Value))}
		}
	case *ssa.BinOp:
		if x.Op == token.ADD {
			return append(b.text(x.X, depth-1), b.text(x.Y, depth-1)...)
		}
	case *ssa.Phi:
		return b.firstKnown(x.Edges, depth-1)
	case *ssa.Convert:
		return b.text(x.X, depth-1)
	case *ssa.ChangeType:
		return b.text(x.X, depth-1)
	case *ssa.MakeInterface:
		return b.text(x.X, depth-1)
	case *ssa.Extract:
		return hole
	case *ssa.UnOp:
		if x.Op == token.MUL {
			return b.loadText(x.X, depth-1)
		}
	case *ssa.Call:
		return b.callText(x, depth-1)
	case *ssa.Parameter: // of a function that makes the text from what it is given
		if a := b.textBindings[x]; a != nil {
			return b.text(a, depth-1)
		}
	}
	return hole
}

func (b *funcBuilder) firstKnown(vs []ssa.Value, depth int) []sqltext.Part {
	for _, v := range vs {
		if _, ok := v.(*ssa.Phi); ok {
			continue
		}
		if t := b.text(longestVariant(v, vs), depth); len(t) > 0 && t[0].Known && strings.ContainsFunc(t[0].Text, unicode.IsLetter) {
			return t
		}
	}
	return []sqltext.Part{sqltext.Hole()}
}

// longestVariant returns an element of vs that is v with a suffix, such as an
// optional condition, or else v.
func longestVariant(v ssa.Value, vs []ssa.Value) ssa.Value {
	for _, x := range vs {
		for left, depth := x, 0; depth < 4; depth++ {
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

func (b *funcBuilder) loadText(x ssa.Value, depth int) []sqltext.Part {
	switch a := x.(type) {
	case *ssa.Global:
		if v := b.p.initializer(a); v != nil {
			return b.text(v, depth)
		}
	case *ssa.Alloc:
		return b.firstKnown(b.stores[a], depth)
	case *ssa.FreeVar:
		return b.firstKnown(capturedStores(a), depth)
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
func (b *funcBuilder) callText(c *ssa.Call, depth int) []sqltext.Part {
	fn := c.Call.StaticCallee()
	if fn == nil || depth <= 0 {
		return []sqltext.Part{sqltext.Hole()}
	}
	if fn.Pkg != nil && fn.Signature.Recv() == nil {
		switch fn.Pkg.Pkg.Path() + "." + fn.Name() {
		case "fmt.Sprintf":
			return b.sprintfText(c, depth)
		case "strings.TrimSpace", "strings.ReplaceAll", "strings.Replace", "github.com/jmoiron/sqlx.Rebind":
			return b.text(c.Call.Args[0], depth)
		}
	}
	if fn.Name() == "Rebind" && len(c.Call.Args) == 2 {
		return b.text(c.Call.Args[1], depth)
	}
	if fn.Parent() == nil && len(fn.Params) == len(c.Call.Args) {
		for i, q := range fn.Params {
			if isString(q.Type()) && b.textBindings[q] == nil {
				b.textBindings[q] = c.Call.Args[i]
				defer delete(b.textBindings, q)
			}
		}
	}
	return b.returnedText(fn, depth)
}

func (b *funcBuilder) returnedText(fn *ssa.Function, depth int) []sqltext.Part {
	for _, block := range fn.Blocks {
		if len(block.Instrs) == 0 {
			continue
		}
		if r, ok := block.Instrs[len(block.Instrs)-1].(*ssa.Return); ok && len(r.Results) > 0 {
			return b.text(r.Results[0], depth-1)
		}
	}
	return []sqltext.Part{sqltext.Hole()}
}

// sprintfText returns the format of a Sprintf call with its constant string
// arguments substituted. Other verbs remain.
func (b *funcBuilder) sprintfText(c *ssa.Call, depth int) []sqltext.Part {
	format := b.text(c.Call.Args[0], depth)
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
		for _, part := range b.text(args[at], depth-1) {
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
