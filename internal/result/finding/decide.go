package finding

import (
	"cmp"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file divides the findings of a report into decisions. A decision is a group of findings
// with one line that, once it is pasted, removes those findings and no others.
//
// Each finding lists the statements that would remove it, narrowest first, and those that might
// only change it. A statement is exact if it removes every finding that it affects, and if all of
// those may be accepted wholesale. The exact statements are tried from the narrowest on, and one
// makes a group if no earlier one has taken any of its findings. So a topic comes before its
// publisher, and a helper before the handler that calls it.
//
// The findings that are left keep the groups of their repairs, and get a comment for each place.
// Last, a group is told of a wider statement if that would save several others their lines.

// minWiderLines is the number of lines that a wider statement must replace to be worth a mention.
// It may hide bugs that the narrow lines keep, so two lines are not enough.
const minWiderLines = 3

// placeCondition is the condition of a comment for one place. It covers a false finding too.
const placeCondition = "this cannot happen or does no harm"

// Decide sets the Group and Accept of each shown finding. A statement that would also remove
// one of the hidden findings, such as those of a baseline, is not offered.
//
// isPartial says that the run has left out packages or rules of the module. A setting or a declaration
// could then remove findings that nobody has seen, so only ignore comments are offered: they name
// their rule, and reach no further than their file.
func Decide(shown, hidden []Finding, isPartial bool) {
	d := newDecider(shown, hidden)
	offers := slices.DeleteFunc(d.exactOffers(), func(o *offer) bool { return isPartial && o.Kind != Ignore })
	for _, o := range offers {
		if o.Extent == Bounded && !slices.ContainsFunc(o.findings, isDecided) {
			d.settle(o)
		}
	}
	for _, group := range d.remainingGroups() {
		settleByComments(group)
	}
	addWider(offers)
}

// OfferComments gives each finding the comment for its own place. A comparison offers nothing
// wider, since a pull request should not settle findings that it has not added.
func OfferComments(list []Finding) {
	for i := range list {
		settleByComments([]*Finding{&list[i]})
	}
}

func isDecided(f *Finding) bool { return f.Accept != nil }

type decider struct {
	shown  []*Finding
	hidden map[*Finding]bool
	// bySubject and byFile index all findings by what their statements are about, and by their places.
	bySubject map[subjectKey][]*Finding
	byFile    map[string][]*Finding
	// repairs counts the shown findings of each group that the rules have formed.
	repairs map[Group]int
	// nested lists, for a finding, the others whose comment would hide it as well.
	nested map[*Finding][]*Finding
}

type subjectKey struct {
	kind    StatementKind
	subject string
}

func newDecider(shown, hidden []Finding) *decider {
	d := &decider{
		hidden: map[*Finding]bool{}, bySubject: map[subjectKey][]*Finding{}, byFile: map[string][]*Finding{},
		repairs: map[Group]int{}, nested: map[*Finding][]*Finding{},
	}
	for i := range shown {
		if f := &shown[i]; f.Rule != DirectiveRule {
			f.Accept, d.shown = nil, append(d.shown, f)
			d.repairs[f.Group]++
			d.index(f)
		}
	}
	for i := range hidden {
		d.hidden[&hidden[i]] = true
		d.index(&hidden[i])
	}
	for _, f := range d.shown {
		for _, at := range f.places() {
			comment := at.comment(f.Rule)
			for _, other := range d.byFile[at.Pos.Filename] {
				if other != f && !d.hidden[other] && comment.affects(other) {
					d.nested[other] = append(d.nested[other], f)
				}
			}
		}
	}
	return d
}

func (d *decider) index(f *Finding) {
	add := func(list []*Finding) []*Finding {
		if len(list) > 0 && list[len(list)-1] == f {
			return list
		}
		return append(list, f)
	}
	for _, at := range f.places() {
		for _, s := range slices.Concat(at.Statements, at.Touched) {
			for _, subject := range s.Subjects {
				key := subjectKey{s.Kind, subject}
				d.bySubject[key] = add(d.bySubject[key])
			}
		}
		d.byFile[at.Pos.Filename] = add(d.byFile[at.Pos.Filename])
		for _, alike := range at.Alike {
			d.byFile[alike.Pos.Filename] = add(d.byFile[alike.Pos.Filename])
		}
		for _, call := range at.ServiceCalls {
			d.byFile[call.Pos.Filename] = add(d.byFile[call.Pos.Filename])
		}
		if at.InHelper != nil {
			d.byFile[at.InHelper.Pos.Filename] = add(d.byFile[at.InHelper.Pos.Filename])
		}
	}
}

// places returns f and the findings that it stands for. It stays in a report until all are accepted.
func (f *Finding) places() []*Finding {
	list := []*Finding{f}
	for i := range f.Folded {
		list = append(list, &f.Folded[i])
	}
	return list
}

// comment returns the comment above the line of f that ignores the named rule or category.
func (f *Finding) comment(name string) *Statement {
	pos := token.Position{Filename: f.Pos.Filename, Line: cmp.Or(f.Comment.Above, f.Pos.Line)}
	return &Statement{Kind: Ignore, Subjects: []string{name}, Pos: pos, Last: max(f.Comment.Last, f.Pos.Line)}
}

// removes reports whether s alone makes f go away.
func (s *Statement) removes(f *Finding) bool {
	return !slices.ContainsFunc(f.places(), func(at *Finding) bool { return !s.removesPlace(at) })
}

func (s *Statement) removesPlace(f *Finding) bool {
	if s.Kind == Ignore {
		comment := &directive{names: s.Subjects, pos: s.Pos, last: s.Last, used: map[string]bool{}}
		ignores := Ignores{byFile: map[string][]*directive{s.Pos.Filename: {comment}}}
		return len(ignores.Filter([]Finding{*f})) == 0
	}
	return slices.ContainsFunc(f.Statements, func(needed Statement) bool {
		return !slices.ContainsFunc(needed.Subjects, func(subject string) bool { return !s.names(&needed, subject) })
	})
}

// affects reports whether s removes f or may change it.
func (s *Statement) affects(f *Finding) bool {
	overlaps := func(other Statement) bool {
		return slices.ContainsFunc(other.Subjects, func(subject string) bool { return s.names(&other, subject) })
	}
	return slices.ContainsFunc(f.places(), func(at *Finding) bool {
		if s.Kind == Ignore {
			return s.removesPlace(at)
		}
		return slices.ContainsFunc(at.Statements, overlaps) || slices.ContainsFunc(at.Touched, overlaps)
	})
}

// An offer is an exact statement with the findings that it removes.
type offer struct {
	*Statement
	findings []*Finding
	// width is the number of narrower statements that one of those findings has, at most.
	width int
}

// exactOffers returns the statements that may be offered, narrowest first.
func (d *decider) exactOffers() []*offer {
	var all []*offer
	known := map[statementKey]*offer{}
	for _, f := range d.shown {
		width := 0
		for i := range f.Statements {
			s := &f.Statements[i]
			if s.Condition == "" || s.Extent == UnresolvedTopic {
				continue
			}
			o := known[s.key()]
			if o == nil {
				o = &offer{Statement: s, findings: d.affectedBy(s)}
				known[s.key()], all = o, append(all, o)
			}
			o.width = max(o.width, width)
			width++
		}
	}
	all = slices.DeleteFunc(all, func(o *offer) bool { return !d.isExact(o) })
	slices.SortStableFunc(all, func(a, b *offer) int { return cmp.Or(a.width-b.width, len(a.findings)-len(b.findings)) })
	return all
}

// affectedBy returns the findings that s removes or may change, in source order.
func (d *decider) affectedBy(s *Statement) []*Finding {
	var near []*Finding
	for _, subject := range s.Subjects {
		switch {
		case s.Kind == Ignore:
			near = append(near, d.byFile[s.Pos.Filename]...)
		case s.IsAboutTopics() && strings.Contains(subject, "*"): // a pattern may match any other topic
			for key, list := range d.bySubject {
				if key.kind == s.Kind {
					near = append(near, list...)
				}
			}
		default:
			near = append(near, d.bySubject[subjectKey{s.Kind, subject}]...)
		}
	}
	seen := map[*Finding]bool{}
	near = slices.DeleteFunc(near, func(f *Finding) bool {
		isRepeated := seen[f]
		seen[f] = true
		return isRepeated || !s.affects(f)
	})
	slices.SortFunc(near, func(a, b *Finding) int { return cmp.Or(comparePos(a.Pos, b.Pos), cmp.Compare(a.Name(), b.Name())) })
	return near
}

// isExact reports whether the line of o would do just what a report says of it.
func (d *decider) isExact(o *offer) bool {
	if len(o.findings) == 0 || o.ForSeveral && len(o.findings) == 1 {
		return false
	}
	isOutside := func(f *Finding) bool { return !slices.Contains(o.findings, f) }
	for _, f := range o.findings {
		switch {
		case d.hidden[f]: // the reader cannot check the condition for it
			return false
		case f.Tier == Error, f.Rank.Likely: // it is too likely to be a bug to be accepted along with others
			return false
		case !o.removes(f): // it would stay, perhaps in another form
			return false
		case slices.ContainsFunc(d.nested[f], isOutside): // the comment of another group would take it too
			return false
		}
	}
	return true
}

func (o *offer) acceptance() Acceptance {
	condition := o.Condition
	// A handler may lose another message than its own, which the reader must not take for the one that is named.
	if o.Kind == LossyTopic && slices.ContainsFunc(o.findings, func(f *Finding) bool { return f.Rule == rulename.EarlyAck }) {
		condition += ", along with all that its handler does"
	}
	return Acceptance{Condition: condition, Line: o.Line(), Places: []token.Position{o.Pos}, Findings: len(o.findings)}
}

// settle makes a group of the findings of o.
func (d *decider) settle(o *offer) {
	group := o.findings[0].Group
	isOther := func(f *Finding) bool { return f.Group != group }
	if len(o.findings) != d.repairs[group] || slices.ContainsFunc(o.findings, isOther) {
		group = o.group(group.Module)
	}
	for _, f := range o.findings {
		f.Group, f.Accept = group, []Acceptance{o.acceptance()}
	}
}

// group names the findings of o, for when they are not those of one repair.
func (o *offer) group(module string) Group {
	g := Group{Kind: ByFunction, Subject: strings.Join(o.Subjects, ", "), Problem: o.Line(), Module: module}
	switch first := o.findings[0]; {
	case o.IsAboutTopics():
		g.Kind = ByTopic
	case o.Kind == LogTable:
		g.Kind = ByTable
	case o.Kind == Ignore:
		g.Subject = first.Package + "." + first.Function
	case first.Route != nil:
		g.Kind = ByPublisher
	}
	return g
}

// remainingGroups returns the findings that no statement has settled, by the groups of their
// repairs. Two groups become one if a comment for the first would hide a finding of the second.
func (d *decider) remainingGroups() [][]*Finding {
	left := slices.DeleteFunc(slices.Clone(d.shown), isDecided)
	joinByPublisher(left)
	for _, inner := range left {
		for _, outer := range d.nested[inner] {
			from, to := inner.Group, outer.Group
			if isDecided(outer) || from == to {
				continue
			}
			for _, f := range left {
				if f.Group == from {
					f.Group = to
				}
			}
		}
	}
	return slicex.Group(left, func(f *Finding) Group { return f.Group })
}

// joinByPublisher makes one group of the findings with the same category and publisher. They have one
// repair, as when a publisher writes its outbox outside the transactions of all its callers.
func joinByPublisher(list []*Finding) {
	joint := func(f *Finding) Group {
		return Group{Kind: ByPublisher, Subject: f.InnerPublisher, Problem: f.Name(), Module: f.Group.Module}
	}
	for _, alike := range slicex.Group(list, joint) {
		isApart := func(f *Finding) bool { return f.Group != alike[0].Group }
		if alike[0].InnerPublisher == "" || !slices.ContainsFunc(alike, isApart) {
			continue
		}
		for _, f := range alike {
			f.Group = joint(f)
		}
	}
}

// settleByComments gives the findings of a group one comment, to be put above each of their lines.
// Those in a generated outbox get none.
func settleByComments(group []*Finding) {
	first := group[0]
	if first.Rule == DirectiveRule || first.InGeneratedOutbox {
		return
	}
	name := first.Name()
	if slices.ContainsFunc(group, func(f *Finding) bool { return f.Category != first.Category }) {
		name = first.Rule
	}
	accept := Acceptance{Condition: placeCondition, Line: first.comment(name).Line(), Findings: len(group)}
	for _, f := range group {
		for _, at := range f.places() {
			accept.Places = append(accept.Places, at.comment(name).Pos)
		}
	}
	slices.SortFunc(accept.Places, comparePos)
	accept.Places = slices.Compact(accept.Places)
	for _, f := range group {
		f.Accept = []Acceptance{accept}
	}
}

// addWider gives each group the narrowest of the offers that settles it along with other groups,
// and so saves enough lines.
func addWider(offers []*offer) {
	for _, o := range offers {
		if slices.ContainsFunc(o.findings, func(f *Finding) bool { return !isDecided(f) }) {
			continue
		}
		groups := slicex.Group(o.findings, func(f *Finding) Group { return f.Group })
		lines := 0
		for _, g := range groups {
			lines += len(g[0].Accept[0].Places)
		}
		if lines < minWiderLines {
			continue
		}
		for _, g := range groups {
			if isWhole := len(g) == g[0].Accept[0].Findings; isWhole && len(g[0].Accept) == 1 {
				for _, f := range g {
					f.Accept = append(slices.Clip(f.Accept), o.acceptance())
				}
			}
		}
	}
}
