package outcome

import (
	"slices"
	"strconv"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/code"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file evaluates the helpers and maps with which a program decides on constants, such as the states of a row.

// A Given is a constant that is assumed for a parameter, or for the named field if that is a struct.
type Given struct {
	Param        int
	Field, Value string
}

// Accepts returns whether the static callee of c returns true and no error for the given constants.
func (e *Evaluator) Accepts(c ir.Call, given ...Given) ir.Outcome {
	fn := e.function(e.prog.Funcs[c.Node.Static])
	if fn == nil || fn.BoolResult < 0 && fn.ErrResult < 0 {
		return ir.Unknown
	}
	r := e.newRun(Question{Path: []ir.Call{c}}, Succeeds, nil)
	r.arena, r.struck = r.arenas.get(), true
	defer r.arenas.put(r.arena)
	start := r.startOf(fn)
	start.struck = true
	for _, g := range given {
		start.give(fn, g)
	}
	var answers []ir.Outcome
	for _, s := range (&activation{function: fn, run: r, site: new(site)}).execute([]*state{start}) {
		answers = append(answers, s.acceptance(fn))
	}
	if answers = slices.Compact(answers); len(answers) != 1 || r.lost || r.isExhausted() {
		return ir.Unknown
	}
	return answers[0]
}

// give assumes g at the start of fn. A field that fn does not select itself stays unknown.
func (s *state) give(fn *function, g Given) {
	v, param := textOf(g.Value), &s.frame.regs[g.Param]
	if n, err := strconv.Atoi(g.Value); err == nil {
		v = numberOf(n)
	}
	field := slices.IndexFunc(fn.instrs, func(in code.Instr) bool {
		return (in.Op == code.Field || in.Op == code.FieldAddr) && catalog.SameName(in.Name, g.Field)
	})
	switch class := fn.instrs[g.Param].Class(); {
	case class == code.String, class == code.Int:
		*param = v
	case field < 0:
	case class == code.Ref:
		s.store(s.run.arena.address(*param, numberOf(fn.instrs[field].N)), v)
	default:
		*param = s.run.arena.with(*param, record, []*value{numberOf(fn.instrs[field].N)}, v)
	}
}

// acceptance returns whether s, a state at the end of fn, has the result true and no error.
func (s *state) acceptance(fn *function) ir.Outcome {
	if s.unwinding {
		return ir.No
	}
	switch failed := s.refined(s.errorIn(s.result, fn.Func)).isSet(); {
	case failed == yes:
		return ir.No
	case failed == maybe:
		return ir.Unknown
	case fn.BoolResult < 0:
		return ir.Yes
	case len(fn.Results) == 1:
		return outcomeOf(s.result)
	}
	return outcomeOf(s.part(s.result, numberOf(fn.BoolResult)))
}

// An Entry is a constant key of a map, with the constants in its list or set.
type Entry struct {
	Key     string
	Members []string
	// Number is the value if that is a constant integer.
	Number int
}

// Entries returns the entries of the map literals in which f looks something up. They may be local,
// or initialize a variable of its package.
func (e *Evaluator) Entries(f *ir.Func) (entries []Entry) {
	if f.Code.Packed == "" {
		return nil
	}
	instrs := literals(f.Code.Unpack())
	for _, in := range instrs {
		if in.Op != code.Lookup {
			continue
		}
		m, init := instrs[in.Args[0]], e.prog.Funcs[f.Package+".init"]
		if m.Op != code.Load || instrs[m.Args[0]].Op != code.Global {
			entries = append(entries, instrs.entriesOf(in.Args[0])...)
		} else if init != nil && init.Code.Packed != "" {
			entries = append(entries, literals(init.Code.Unpack()).entriesIn(instrs[m.Args[0]].Name)...)
		}
	}
	return entries
}

// literals are the instructions of a function that builds maps and lists.
type literals []code.Instr

func (l literals) entriesIn(global string) []Entry {
	for _, in := range l {
		if in.Op == code.Store && l[in.Args[0]].Op == code.Global && l[in.Args[0]].Name == global {
			return l.entriesOf(in.Args[1])
		}
	}
	return nil
}

// entriesOf returns the entries of the map that the instruction m makes, except those that are false.
func (l literals) entriesOf(m int) (entries []Entry) {
	for _, in := range l {
		if in.Op != code.MapUpdate || in.Args[0] != m {
			continue
		}
		v := l[in.Args[2]]
		if key := l.constant(in.Args[1]); key != nil && (v.Op != code.Zero || v.Class() != code.Bool) {
			entries = append(entries, Entry{key[0], l.membersOf(in.Args[2]), v.N * ir.Btoi(v.Op == code.Number)})
		}
	}
	return entries
}

func (l literals) membersOf(at int) (members []string) {
	switch v := l[at]; v.Op {
	case code.Text:
		return l.constant(at)
	case code.MakeMap:
		return slicex.Map(l.entriesOf(at), func(e Entry) string { return e.Key })
	case code.Slice:
		for _, element := range l.elementsOf(at) {
			members = append(members, l.constant(element)...)
		}
	}
	return members
}

// elementsOf returns the instructions whose values are stored in the slice literal that the instruction list makes.
func (l literals) elementsOf(list int) (elements []int) {
	for _, in := range l {
		if in.Op == code.Store && l[in.Args[0]].Op == code.IndexAddr && l[in.Args[0]].Args[0] == l[list].Args[0] {
			elements = append(elements, in.Args[1])
		}
	}
	return elements
}

// constant returns the value of an instruction as a list of one, or nil if it is no constant.
func (l literals) constant(at int) []string {
	switch in := l[at]; {
	case in.Op == code.Text:
		return []string{in.Name}
	case in.Op == code.Number, in.Op == code.Zero && in.Class() == code.Int:
		return []string{strconv.Itoa(in.N)}
	}
	return nil
}

// Texts returns the string constants in the code of f.
func Texts(f *ir.Func) (texts []string) {
	if f.Code.Packed == "" {
		return nil
	}
	for _, in := range f.Code.Unpack() {
		if in.Op == code.Text {
			texts = append(texts, in.Name)
		}
	}
	return texts
}
