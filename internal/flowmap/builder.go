package flowmap

import (
	"cmp"
	"fmt"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/check/explain"
	"github.com/deliverylint/deliverylint/internal/flowmap/deployment"
	"github.com/deliverylint/deliverylint/internal/flowmap/pointsto"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Input is an analyzed module or workspace.
type Input struct {
	Dir     string
	Program *engine.Result
	// Sites must include those of publishoutsidetx, which are the producers, even if it is disabled.
	Sites []verdict.Result
	// OptIn holds the findings of the optional categories that are off.
	Findings, OptIn []finding.Finding
	// Disabled holds the rules that are turned off or have failed.
	Disabled []string
	// Excludes reports whether the settings or the patterns exclude a file.
	Excludes func(file string) bool
}

// A Builder accumulates modules. It retains none of their syntax or IR.
type Builder struct {
	root     string
	paths    relpath.Paths
	settings *deployment.Files
	out      Map
	lines    map[string][]string // by absolute file name

	producers, relays []*producer
	consumers         []*consumer
	bindings          []binding
	tables            []*table
}

// NewBuilder returns a Builder for the repository at root that shows file names with paths, and commands with flags.
func NewBuilder(root string, paths relpath.Paths, flags hint.Flags) *Builder {
	b := &Builder{root: root, paths: paths, settings: deployment.New(root), lines: map[string][]string{}}
	b.out = Map{
		Version: 1, Flags: flags, Name: filepath.Base(paths.Dir), Sources: map[string]map[int]string{},
		Flows: []Flow{}, Tables: []Table{}, Findings: []Finding{}, Warnings: []string{},
	}
	for _, kind := range metricKinds {
		b.out.Metrics = append(b.out.Metrics, Metric{kind.name, []Step{}})
	}
	return b
}

// A module holds the state of one call of Add.
type module struct {
	*Builder
	Input
	pass     *check.Pass // for its queries only
	wiring   *pointsto.Module
	funcs    []*ir.Func
	handlers map[string]handlers.Handler // by symbol
	// sitesAt indexes the sites by position, and sitesVia by their calls as well.
	sitesAt, sitesVia map[token.Position][]*verdict.Result
	findingIDs        map[string]bool
	// tableAt maps the inserts into outboxes and inboxes to their tables.
	tableAt map[*ir.Node]*table
	relayOf map[*ir.Func]*table
	// wired holds the generated outbox packages, whose calls only carry those that they intercept.
	wired map[string]bool
}

// Add adds a module to the map.
func (b *Builder) Add(in Input) {
	m := &module{
		Builder: b, Input: in, funcs: slices.Collect(in.Program.IR.All()), pass: check.NewPass("", in.Program),
		sitesAt: map[token.Position][]*verdict.Result{}, sitesVia: map[token.Position][]*verdict.Result{},
		wired: map[string]bool{}, findingIDs: map[string]bool{}, tableAt: map[*ir.Node]*table{}, relayOf: map[*ir.Func]*table{},
	}
	for at := range m.pass.Nodes() {
		if at.Node.Intercept != nil {
			m.wired[at.Node.Intercept.Package] = true
		}
	}
	for i := range in.Sites {
		r := &in.Sites[i]
		m.sitesAt[r.Site] = append(m.sitesAt[r.Site], r)
		for _, pos := range append([]token.Position{r.Site}, r.Calls...) {
			m.sitesVia[pos] = append(m.sitesVia[pos], r)
		}
	}
	for i, f := range slices.Concat(in.Findings, in.OptIn) {
		m.addFinding(&f, i >= len(in.Findings))
	}
	m.addTables()
	m.findHandlers()
	m.wiring = pointsto.Analyze(in.Program.Program, in.Program.Lowerer, b.settings)
	m.reachEndpoints()
	m.inferOutboxes()
	m.addProducers()
	m.addConsumers()
	m.addBindings()
	m.addMetrics()
}

// reachEndpoints gives a frame to every function that the map needs. Subscriptions come
// first, since they lead to the handlers, which may lead to the publishes.
func (m *module) reachEndpoints() {
	for _, wanted := range []func(*ir.Func) bool{subscribes, m.isHandler, m.produces} {
		for _, f := range m.funcs {
			if wanted(f) && m.inScope(f) {
				m.wiring.Reach(f)
			}
		}
	}
}

func (m *module) inScope(f *ir.Func) bool {
	return !f.Synthetic && !m.wired[f.Package] && m.pass.InScope(f) && !m.Excludes(f.Pos.File) && !m.Program.Handlers.IsDeadCode(f)
}

// callsWhere returns the matching calls of all frames.
func (m *module) callsWhere(match func(*pointsto.Call) bool) []*pointsto.Call {
	var out []*pointsto.Call
	for _, f := range m.funcs {
		for _, frame := range m.wiring.Frames(f) {
			for _, c := range frame.Calls {
				if match(c) {
					out = append(out, c)
				}
			}
		}
	}
	return out
}

// endpoint describes a position in f, which runs in the main package at dir, if known.
func (m *module) endpoint(f *ir.Func, pos ir.Position, dir string) Endpoint {
	return Endpoint{Place: m.place(pos.Start()), Function: m.title(f), Service: m.dirName(cmp.Or(dir, m.Dir)), Trace: []Step{}}
}

func (m *module) title(f *ir.Func) string {
	name := explain.Title(m.Program.Program, m.Program.IR.Outermost(f))
	return filepath.Base(f.Package) + "." + strings.NewReplacer("(", "", "*", "", ")", "").Replace(name)
}

func (b *Builder) dirName(dir string) string {
	if dir == b.paths.Dir {
		return b.out.Name
	}
	return b.paths.Show(dir)
}

func (b *Builder) steps(calls []*pointsto.Call) []Step {
	out := []Step{}
	for _, c := range calls {
		if c.Node.Pos.Line > 0 && c.Node.Text != "" {
			out = append(out, Step{Place: b.place(c.Node.Pos.Start()), Message: c.Node.Text})
		}
	}
	return out
}

// place converts pos and keeps the source around it, if that is Go code of the repository.
func (b *Builder) place(pos token.Position) Place {
	const context = 4
	if !pos.IsValid() {
		return Place{}
	}
	file := pos.Filename
	p := Place{b.paths.Show(file), pos.Line}
	if !relpath.Within(b.root, file) || filepath.Ext(file) != ".go" {
		if _, inCache, ok := strings.Cut(p.File, "/pkg/mod/"); ok {
			p.File = inCache
		}
		return p
	}
	if b.lines[file] == nil {
		data, _ := os.ReadFile(file) // a place is useful without its source
		b.lines[file], b.out.Sources[p.File] = strings.Split(string(data), "\n"), map[int]string{}
	}
	for line := max(1, p.Line-context); line <= min(len(b.lines[file]), p.Line+context); line++ {
		b.out.Sources[p.File][line] = strings.TrimSuffix(b.lines[file][line-1], "\r")
	}
	return p
}

func (b *Builder) findingID(rule string, pos token.Position) string {
	return fmt.Sprintf("%s@%s:%d", rule, b.place(pos), pos.Column)
}

func (m *module) addFinding(f *finding.Finding, optIn bool) {
	out := Finding{Place: m.place(f.Pos), ID: m.findingID(f.Rule, f.Pos), Rule: f.Name(), Message: f.Message, OptIn: optIn}
	if m.findingIDs[out.ID] || f.Rule == finding.DirectiveRule {
		return
	}
	for _, s := range f.Flow {
		out.Trace = append(out.Trace, Step{m.place(s.Pos), s.Message, s.Crash})
	}
	for _, fix := range f.Fixes {
		if len(fix.Packages) > 0 { // the map could show only a part of it
			out.NoFix = m.out.Flags.Render(hint.Say("the fix needs generated code; run ").Quote(hint.Lint.With("-fix", "-unsafe-fixes")))
			continue
		}
		out.Fixes = append(out.Fixes, Fix{fix.Message, fix.Applicability == finding.Safe, fix.Assumptions, m.diff(fix.Edits)})
	}
	if f.NoFix != nil {
		out.NoFix = ir.JoinNonEmpty(f.NoFix.Reason, m.out.Flags.Render(f.NoFix.Next), "; ")
	}
	m.out.Findings, m.findingIDs[out.ID] = append(m.out.Findings, out), true
}

// diff returns the edits as a unified diff.
func (b *Builder) diff(edits []finding.Edit) string {
	byFile := map[string][]finding.Edit{}
	for _, e := range edits {
		byFile[e.File] = append(byFile[e.File], e)
	}
	var out strings.Builder
	for _, file := range slices.Sorted(maps.Keys(byFile)) {
		before, _ := os.ReadFile(file) // a fix may create the file
		after := slices.Clone(before)
		slices.SortStableFunc(byFile[file], func(x, y finding.Edit) int { return cmp.Or(x.Start-y.Start, x.End-y.End) })
		for _, e := range slices.Backward(byFile[file]) {
			if e.End > len(after) {
				return "" // the file has changed
			}
			after = slices.Replace(after, e.Start, e.End, []byte(e.NewText)...)
		}
		name := b.paths.Show(file)
		_, hunks, _ := strings.Cut(string(diff.Diff(name, before, name, after)), "\n")
		out.WriteString(hunks)
	}
	return out.String()
}
