package main

import (
	"cmp"
	"go/token"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

// tolerance is the greatest distance in lines at which two positions match.
const tolerance = 2

// rooted makes a position of a report relative to the repository, as labels are.
func (m moduleID) rooted(p build.Position) build.Position {
	p.File = path.Join(m.Module, p.File)
	return p
}

func analyzerOf(f build.Finding) string {
	name, _, _ := strings.Cut(f.Rule, "/")
	return name
}

// matches reports whether f is about the labelled site. A bug also matches at
// its alternative places and at either end of the finding's flow.
func (l label) matches(f build.Finding) bool {
	positions := []build.Position{f.Position}
	if l.Bug && len(f.Flow) > 0 {
		positions = append(positions, f.Flow[0].Position, f.Flow[len(f.Flow)-1].Position)
	}
	return l.accepts(analyzerOf(f)) && (l.distance(positions) <= tolerance || l.sharesFunction(f.Position, f.Function))
}

func (l label) accepts(analyzer string) bool {
	rules := slices.Concat([]labelRule{l.Rule}, l.AltRules, l.AlsoRules)
	return slices.ContainsFunc(rules, func(r labelRule) bool { return r.analyzer() == analyzer })
}

// distance returns the least number of lines between a place of l and one of
// the positions, but at most tolerance+1.
func (l label) distance(positions []build.Position) int {
	places := []place{place(l.Position)}
	if l.Bug {
		places = slices.Concat(places, l.Alt, l.Also)
	}
	least := tolerance + 1
	for _, p := range positions {
		for _, q := range places {
			if l.rooted(p).File == q.File {
				least = min(least, max(p.Line-q.Line, q.Line-p.Line))
			}
		}
	}
	return least
}

func (l label) sharesFunction(p build.Position, function string) bool {
	return l.Func != "" && l.rooted(p).File == l.File && sameFunction(l.Func, function)
}

// sameFunction reports whether the function of a label is the reported one.
func sameFunction(labelled, reported string) bool {
	qualifier, name := splitName(labelled)
	receiver, reportedName := splitName(reported)
	switch {
	case name != reportedName:
		return false
	case qualifier == "": // the label leaves out any receiver
		return true
	case receiver == "": // the qualifier must be a package, since this is no method
		return !token.IsExported(qualifier)
	}
	return qualifier == receiver
}

var decoration = regexp.MustCompile(`\[.*\]|[()*]|\$.*`)

// splitName reduces (*T[K]).M, T.M and pkg.T.M$1 to T and M.
func splitName(function string) (qualifier, name string) {
	parts := append([]string{""}, strings.Split(decoration.ReplaceAllString(function, ""), ".")...)
	return parts[len(parts)-2], parts[len(parts)-1]
}

// cause explains a missed bug with the verdict and first reason code of the
// closest site, or returns "no site". Sites of the label's own analyzer come
// before those of its alternatives. Among equally close sites, such as all the
// writes below a labelled call, the least safe one decides.
func (l label) cause(sites []build.Site) string {
	type candidate struct {
		rank  []int
		cause string
	}
	var candidates []candidate
	for _, s := range sites {
		if !l.accepts(s.Rule) || len(s.Reasons) == 0 {
			continue
		}
		distance := l.distance(append([]build.Position{s.Position}, s.Calls...))
		if distance > tolerance && !l.sharesFunction(s.Position, s.Function) {
			continue
		}
		alternative := 0
		if s.Rule != l.Rule.analyzer() {
			alternative = 1
		}
		safety := slices.Index([]build.Verdict{build.Unsafe, build.Unknown, build.Safe}, s.Verdict)
		cause := string(s.Verdict) + " " + s.Reasons[0].Code
		if s.Suppressed {
			cause += " (suppressed)"
		} else if s.Verdict == build.Unsafe {
			cause += " (reported elsewhere)"
		}
		candidates = append(candidates, candidate{[]int{alternative, distance, safety}, cause})
	}
	if len(candidates) == 0 {
		return "no site"
	}
	return slices.MinFunc(candidates, func(a, b candidate) int {
		return cmp.Or(slices.Compare(a.rank, b.rank), cmp.Compare(a.cause, b.cause))
	}).cause
}
