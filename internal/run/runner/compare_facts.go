package runner

import (
	"cmp"
	"context"
	"go/ast"
	"go/token"
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/compare/analyzed"
	"github.com/deliverylint/deliverylint/internal/compare/changes"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/compare/protection"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// facts holds what only a comparison and its account need to know of a revision.
type facts struct {
	analyzed.Facts
	// Files has an entry for each file that was read with its function bodies, or skipped for a known reason.
	Files map[string]fileState
	// UnreadLocal is [load.Result.UnreadLocal] of all jobs.
	UnreadLocal []string
	// Generated lists the generated files.
	Generated []string
	// Routines names the stored routines that the code calls, and DisputedKeys the unique keys that
	// one history of migrations drops and another keeps.
	Routines, DisputedKeys []string
	// UnreadSQL lists the SQL files that were skipped or not read to their end, which leaves keys unknown.
	UnreadSQL []string
}

func cutsOf(p *engine.Result, rule string, hits []limit.Hit) (cuts []analyzed.Cut) {
	for _, hit := range hits {
		if f := p.IR.Funcs[hit.Func]; f != nil {
			cuts = append(cuts, analyzed.Cut{Rule: rule, Function: match.Function(f.Package, f.Name)})
		}
	}
	return slices.Compact(cuts)
}

// A fileState says how much of a file was analyzed. Of several jobs, the greatest counts.
type fileState uint8

const (
	notLoaded  fileState = iota
	dependency           // it was read, but findings in it are not reported
	partlyRead           // it has a function that does not compile
	fullyRead
)

// addFacts sets o.Facts. A panic becomes a problem.
func (o *outcome) addFacts(ctx context.Context, res *load.Result, program *engine.Result, cuts []analyzed.Cut) {
	defer func() {
		if x := recover(); x != nil {
			message := "listing the protections failed: " + crash.New(x).Error()
			o.Crashed, o.Problems = true, append(o.Problems, Problem{Message: message})
		}
	}()
	o.Facts = &facts{
		Facts: analyzed.Facts{Flows: protection.Extract(ctx, program), Functions: functionStates(program), Cuts: cuts},
		Files: fileStates(res), UnreadLocal: res.UnreadLocal, Routines: calledRoutines(program), DisputedKeys: program.Store.Schema().DisputedKeys(),
	}
	o.Facts.Bodies, o.Facts.Broken = functionLines(res)
	for _, p := range res.Packages {
		o.Facts.Generated = append(o.Facts.Generated, slices.Sorted(maps.Keys(p.Generated))...)
	}
	for _, file := range program.Store.Schema().Skipped() {
		o.Facts.UnreadSQL = append(o.Facts.UnreadSQL, file.Path)
	}
	for _, pos := range program.Store.Schema().CutOff() {
		o.Facts.UnreadSQL = append(o.Facts.UnreadSQL, pos.Filename)
	}
}

func calledRoutines(p *engine.Result) (names []string) {
	for f := range p.IR.All() {
		for n := range f.Calls() {
			for i := range n.Effects {
				if s := n.Effects[i].Statement; s != nil && s.RoutineName != "" {
					names = append(names, strings.ToLower(s.RoutineName))
				}
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func fileStates(res *load.Result) map[string]fileState {
	states := map[string]fileState{}
	for _, p := range res.Packages {
		for _, f := range p.Files {
			state := dependency
			if p.IsReported() {
				state = fullyRead
			}
			for decl := range p.Broken {
				if f.FileStart <= decl.Pos() && decl.Pos() < f.FileEnd {
					state = min(state, partlyRead)
				}
			}
			name := res.Fset.PositionFor(f.FileStart, false).Filename
			states[name] = max(states[name], state)
		}
	}
	return states
}

// functionLines returns the values of facts.Bodies and facts.Broken. A broken function has lost its body,
// so it is taken to reach to the next declaration.
func functionLines(res *load.Result) (bodies, broken map[string][]changes.Place) {
	bodies, broken = map[string][]changes.Place{}, map[string][]changes.Place{}
	for _, p := range res.Packages {
		for _, f := range p.Files {
			for i, decl := range f.Decls {
				fn, isFunc := decl.(*ast.FuncDecl)
				if isFunc && p.IsReported() {
					start, end := res.Fset.Position(decl.Pos()), res.Fset.Position(decl.End())
					bodies[start.Filename] = append(bodies[start.Filename], changes.Place{From: start.Line, To: end.Line})
				}
				if !isFunc || !p.Broken[fn] || !p.IsOwn() {
					continue
				}
				start, last := res.Fset.PositionFor(decl.Pos(), false), res.Fset.PositionFor(f.FileEnd, false).Line
				if i+1 < len(f.Decls) {
					last = res.Fset.PositionFor(startWithDoc(f.Decls[i+1]), false).Line - 1
				}
				broken[start.Filename] = append(broken[start.Filename], changes.Place{From: start.Line, To: last})
			}
		}
	}
	return bodies, broken
}

// startWithDoc returns the position of the doc comment of decl, or else its own.
func startWithDoc(decl ast.Decl) token.Pos {
	var doc *ast.CommentGroup
	switch decl := decl.(type) {
	case *ast.FuncDecl:
		doc = decl.Doc
	case *ast.GenDecl:
		doc = decl.Doc
	}
	if doc == nil {
		return decl.Pos()
	}
	return doc.Pos()
}

func functionStates(p *engine.Result) map[string]analyzed.Function {
	states, viewers := map[string]analyzed.Function{}, maps.Collect(p.Handlers.AllViewers())
	for f := range p.IR.All() {
		if f.Synthetic || !p.IR.Targets[f.Package] {
			continue
		}
		name, declared := match.Function(f.Package, f.Name), p.IR.Outermost(f)
		s := states[name]
		s.Name, s.Pos = declared.Name, declared.Pos.Start()
		s.IsHandler = s.IsHandler || p.IsHandler(f) && !p.IsInGeneratedOutbox(f) // a relay passes for one until it has a publisher
		s.IsHandled = s.IsHandled || s.IsHandler || p.Handlers.Reaches(f.Symbol)
		s.IsLive = s.IsLive || !p.Handlers.IsDeadCode(f)
		s.UsesServers = s.UsesServers || p.Summary.Reach(f.Symbol)&(messaging|ir.Writes|ir.Reads) != 0
		h, isRoot := p.Handlers.Root(f.Symbol)
		if !isRoot { // a consumer without durable work must acknowledge too
			h = viewers[f.Symbol]
		}
		switch {
		case h.AcksEarly, h.Ack == ir.AckAuto:
			s.AutoAckedBy = append(s.AutoAckedBy, cmp.Or(h.ModeCall.Func, f).Package)
		case h.Ack == ir.AckExplicit:
			s.ManualConsumers++
		}
		states[name] = s
	}
	return states
}

// add merges the facts of a job, which may be nil, into f.
func (f *facts) add(more *facts) {
	if more == nil {
		return
	}
	if f.Files == nil {
		f.Files, f.Functions, f.Bodies = map[string]fileState{}, map[string]analyzed.Function{}, map[string][]changes.Place{}
		f.Broken = map[string][]changes.Place{}
	}
	f.Flows, f.Cuts = append(f.Flows, more.Flows...), append(f.Cuts, more.Cuts...)
	f.UnreadLocal, f.UnreadSQL = append(f.UnreadLocal, more.UnreadLocal...), append(f.UnreadSQL, more.UnreadSQL...)
	f.Routines, f.DisputedKeys = append(f.Routines, more.Routines...), append(f.DisputedKeys, more.DisputedKeys...)
	f.Generated = append(f.Generated, more.Generated...)
	maps.Copy(f.Functions, more.Functions)
	maps.Copy(f.Bodies, more.Bodies)
	maps.Copy(f.Broken, more.Broken)
	for name, state := range more.Files {
		f.Files[name] = max(f.Files[name], state)
	}
}

// adoptImportPaths gives each package of out the path that its directory has in now, so that a
// new module path does not make every function a new one.
func (res *Result) adoptImportPaths(now *Result) {
	byDir := map[string]string{}
	for _, s := range now.Analyzed {
		byDir[s.Dir] = s.Path
	}
	var pairs []string
	for _, s := range res.Analyzed {
		if path, ok := byDir[s.Dir]; ok && path != s.Path {
			pairs = append(pairs, s.Path+".", path+".")
		}
	}
	if len(pairs) == 0 {
		return
	}
	symbol := strings.NewReplacer(pairs...).Replace
	pkg := func(path string) string { return strings.TrimSuffix(symbol(path+"."), ".") }
	for i, f := range res.Findings {
		res.Findings[i].Package = pkg(f.Package)
		res.Findings[i].EntryPoints = slicex.Map(f.EntryPoints, func(e finding.EntryPoint) finding.EntryPoint {
			e.Name = symbol(e.Name)
			return e
		})
	}
	for i, s := range res.Sites {
		s.Package = pkg(s.Package)
		s.Footprint.Entries = slicex.Map(s.Footprint.Entries, symbol)
		s.Footprint.Callers = slicex.Map(s.Footprint.Callers, symbol)
		res.Sites[i] = s
	}
	for i, c := range res.facts.Cuts {
		res.facts.Cuts[i].Function = symbol(c.Function)
	}
	for i, g := range res.Gaps {
		res.Gaps[i].Subject = symbol(g.Subject)
	}
	for i, flow := range res.facts.Flows {
		flow.Entry, flow.Calls = symbol(flow.Entry), slices.Clone(flow.Calls)
		for j, c := range flow.Calls {
			flow.Calls[j].Package = pkg(c.Package)
		}
		res.facts.Flows[i] = flow
	}
	res.inventory, res.facts.Functions = renameKeys(res.inventory, symbol), renameKeys(res.facts.Functions, symbol)
}

func renameKeys[V any](m map[string]V, rename func(string) string) map[string]V {
	renamed := make(map[string]V, len(m))
	for key, value := range m {
		renamed[rename(key)] = value
	}
	return renamed
}
