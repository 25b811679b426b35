package finding

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// Ignores are the ignore comments of the files under analysis.
type Ignores struct {
	// rules are the rule and rule/category names that a comment may write.
	rules []string
	list  []*directive
	files map[string]bool
	// byFile indexes list by the file of each comment.
	byFile map[string][]*directive
}

// NewIgnores makes an empty set; rules are the names that a comment may write,
// nil for any.
func NewIgnores(rules []string) *Ignores {
	return &Ignores{rules: rules, files: map[string]bool{}, byFile: map[string][]*directive{}}
}

// Read takes in the comments of a package's files. A file that was read before,
// as part of the package without its tests, is passed over.
func (ig *Ignores) Read(fset *token.FileSet, pkg string, files []*ast.File) {
	for _, file := range files {
		name := fset.Position(file.Package).Filename
		if ig.files[name] {
			continue
		}
		ig.files[name] = true
		for _, d := range directivesOf(fset, file, pkg, ig.rules) {
			ig.list = append(ig.list, d)
			ig.byFile[d.pos.Filename] = append(ig.byFile[d.pos.Filename], d)
		}
	}
}

// Filter takes the findings away that a comment silences. A comment at a service's call into shared
// code takes only that service off a finding, which goes with the last.
func (ig *Ignores) Filter(list []Finding) []Finding {
	var kept []Finding
	for _, f := range list {
		silent := len(ig.Filter(f.Alike)) < len(f.Alike)
		for at := &f; at != nil; at = at.InHelper {
			silent = ig.silence(at) || silent
		}
		for _, call := range f.ServiceCalls {
			if ig.silenceAtCall(&f, call.Pos) {
				f.dropService(call.Service)
				silent = silent || len(f.ServiceCalls) == 0
			}
		}
		ig.acceptEntryPoints(&f)
		if !silent {
			kept = append(kept, f)
		}
	}
	return kept
}

// silenceAtCall is like silence for a call that leads to f. Only its first line counts, since the
// arguments may hold a handler with its own comments.
func (ig *Ignores) silenceAtCall(f *Finding, call token.Position) bool {
	return ig.silence(&Finding{Rule: f.Rule, Category: f.Category, FormerCategory: f.FormerCategory, Pos: call, End: call})
}

// acceptEntryPoints marks the entry points of f that have a comment, but not those of its copies. Such a
// comment lets a comparison pass a further caller. The finding stays, since the others still have the fault.
func (ig *Ignores) acceptEntryPoints(f *Finding) {
	if len(f.EntryPoints) < 2 {
		return
	}
	for i, e := range f.EntryPoints {
		if slices.ContainsFunc(e.Calls, func(call token.Position) bool { return ig.silenceAtCall(f, call) }) {
			f.EntryPoints = slices.Clone(f.EntryPoints)
			f.EntryPoints[i].IsAccepted = true
		}
	}
}

// dropService removes the calls of a service from f, but not from its copies.
func (f *Finding) dropService(name string) {
	f.Callers = slices.DeleteFunc(slices.Clone(f.Callers), func(s Step) bool { return slices.Contains(f.ServiceCalls, ServiceCall{name, s.Pos}) })
	f.ServiceCalls = slices.DeleteFunc(slices.Clone(f.ServiceCalls), func(c ServiceCall) bool { return c.Service == name })
}

// silence reports whether a comment covers the place of f, and counts each such comment as used.
func (ig *Ignores) silence(f *Finding) (silent bool) {
	for _, d := range ig.byFile[f.Pos.Filename] {
		if name := d.silences(f); name != "" {
			silent, d.used[name] = true, true
		}
	}
	return silent
}

// Covers reports whether the comment at pos would silence f.
func (ig *Ignores) Covers(pos token.Position, f *Finding) bool {
	return slices.ContainsFunc(ig.byFile[f.Pos.Filename], func(d *directive) bool { return d.pos == pos && d.silences(f) != "" })
}

// Complaints are the findings about the comments themselves: malformed ones,
// ones without a reason, and names that silenced nothing although sure says
// that the rule has run over all of the file's code. Call it after Filter.
func (ig *Ignores) Complaints(sure func(name, file string) bool) []Finding {
	var out []Finding
	for _, d := range ig.list {
		if d.flaw != "" {
			out = append(out, d.complaint(d.text+" "+d.flaw))
			continue
		}
		var idle []string
		for _, name := range d.names {
			if !d.used[name] && !IsRemovedName(name) && sure(name, d.pos.Filename) { // only one comparison sees a removal
				idle = append(idle, name)
			}
		}
		if len(idle) > 0 {
			f := d.complaint(d.text + " silences nothing: there is no finding of " + strings.Join(idle, ", ") + " here")
			f.IsIdleComment = true
			out = append(out, f)
		}
	}
	return out
}

// Used returns the positions of the comments that have silenced something. Call it after Filter.
func (ig *Ignores) Used() (places []token.Position) {
	for _, d := range ig.list {
		if len(d.used) > 0 {
			places = append(places, d.pos)
		}
	}
	return places
}

func (d *directive) complaint(message string) Finding {
	return Finding{
		Rule: DirectiveRule, Category: DirectiveCategory, Tier: Warning, Evidence: Proven,
		Pos: d.pos, End: d.end, Package: d.pkg, Function: d.function, Callee: d.text, Message: message,
	}
}
