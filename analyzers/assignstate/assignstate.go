package assignstate

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/engine"
	"github.com/deliverylint/deliverylint/internal/guard"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/store"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// Name is the rule's name.
const Name = "assignstate"

// The stories.
const (
	unguarded   = "unguarded"
	arrivalTime = "arrival-time"
)

// story is a write that stores in a row what a message says, whatever the row holds.
type story struct {
	way   paths.Chain
	set   valueflow.Assignment
	table string
	// level is that of the function that makes the statement.
	level int
	// write is what is written, on all ways that lead to it.
	write *written
	// optimistic: the entity is stored only if nobody has changed it since it was loaded.
	optimistic bool
	// field: an entity that was read gets the value, and is stored later.
	field bool
	// arrival: the value is the time of arrival, which the function at level clock reads,
	// or one that the way does not enter (-1).
	arrival bool
	clock   int
	// own: another way to the write stores a time of the message, and no code is known to
	// order by the column.
	own bool
}

// judged is what the rule makes of the ways to a write that share a site: a call, or
// the assignment of a field.
type judged struct {
	ways  []paths.Chain
	story *story
	why   string
	// guarded: on one way.
	guarded bool
}

// rule judges the writes of a program.
type rule struct {
	p      *engine.Result
	w      *guard.Finder
	values func() *store.StoredValues
	// ordered are the columns that some code orders by. Like values, they are asked of
	// the whole program, when the first write wants to know.
	ordered func() guard.OrderColumns
}

// judge asks of a write which values it takes from the message and whether anything on
// a way compares them with what is stored; for each place that it would be told of at.
func (r *rule) judge(f *ir.Func, n *ir.Node, e *ir.Effect) []*judged {
	var out []*judged
	bySite := map[any]*judged{}
	at := func(site any, way paths.Chain) *judged {
		j := bySite[site]
		if j == nil {
			j = &judged{why: "it stores nothing that a newer message changes, or that is not known"}
			bySite[site] = j
			out = append(out, j)
		}
		j.ways = append(j.ways, way)
		return j
	}
	var seen []sighting
	write := &written{e, r.w.To(f, n)}
	for _, way := range write.ways {
		if r.w.IgnoresPayload(&way) {
			j := at((&story{way: way, level: len(way.Path) - 1}).site(), way)
			j.why = "the handler asks its message nothing: it looks for itself what is to do"
			continue
		}
		if r.w.EventLogReader(&way).OK() {
			j := at((&story{way: way, level: len(way.Path) - 1}).site(), way)
			j.why, j.guarded = "it is made from a log of events, whose order is that of the changes", true
			continue
		}
		es, level, data := way.Statements(e)
		for i := range es {
			s := &story{way: way, level: level, write: write, table: es[i].Table}
			o, _ := store.StateOverwrite(&es[i], data)
			if o == nil {
				at(s.site(), way)
				continue
			}
			for _, set := range o.Sets {
				seen = append(seen, sighting{s, set, ends(o)})
			}
			r.add(at, s, o)
		}
	}
	return append(out, r.arrivals(seen)...)
}

// add judges one way.
func (r *rule) add(at func(site any, way paths.Chain) *judged, s *story, o *store.Overwrite) {
	set, why := r.pick(s, o)
	if set == nil {
		if j := at(s.site(), s.way); j.story == nil && !j.guarded {
			j.why = cmp.Or(why, "nothing that it sets is taken from the message and changes later: "+setsOf(o))
		}
		return
	}
	s.set, s.field = *set, set.At != nil && !set.At.Initializes
	s.optimistic = slices.ContainsFunc(o.Compared, func(c sqltext.Column) bool { return c.Op == "=" && heuristic.VersionColumn.Matches(c.Name) })
	j := at(s.site(), s.way)
	if j.guarded {
		return
	}
	if why := r.w.OrderingGuard(&s.way, o, s.table).String(); why != "" {
		j.guarded, j.why, j.story = true, why, nil
		return
	}
	if j.story == nil {
		j.story, j.why = s, ""
	}
}

// site identifies the place that the story is told of at.
func (s *story) site() any {
	if s.atField() {
		return s.set.At
	}
	return s.call().Node
}

// atField: it is told of at the assignment of a field.
func (s *story) atField() bool { return s.field && !s.arrival }

// call is the call that the story is told of at, unless it is told of at a field.
func (s *story) call() paths.Frame {
	if s.arrival && s.clock >= 0 {
		return s.way.Path[s.clock]
	}
	return s.way.Site(s.level)
}

// pick is the assignment that matters most: a state first, then a time that tells of one. Where
// there is none but for one that is settled, it says why that is.
func (r *rule) pick(s *story, o *store.Overwrite) (best *valueflow.Assignment, why string) {
	if why = r.ownWork(s, o); why != "" {
		return nil, why
	}
	var found, since, flag *valueflow.Assignment
	again := r.happens(s)
	for i := range o.Sets {
		set := &o.Sets[i]
		state := isState(set)
		matters := state && (told(set) && again != onlyOnce && again != made || !told(set) && (!o.Upsert || o.Loaded) && again != made && r.changes(s, set)) ||
			found == nil && !state && told(set) && (again == moreThanOnce || again == unsaid && (!o.Upsert || o.Loaded))
		if isKey(set, o) || !matters || set.At != nil && set.At.Conditional {
			continue
		}
		if kept := r.w.OrderedByBroker(&s.way, s.home(), s.table, set).String(); kept != "" {
			why = kept
			continue
		}
		switch {
		case state && slices.Equal(set.Consts, []string{"true"}):
			flag = cmp.Or(flag, set)
		case state && !strings.HasSuffix(heuristic.NormalizeColumn(set.Name), "at"):
			return set, ""
		case state:
			since = cmp.Or(since, set)
		default:
			found = set
		}
	}
	return cmp.Or(flag, since, found), why
}

// isState tells by the name of a column or field, or of the field's type.
func isState(set *valueflow.Assignment) bool {
	return heuristic.StateColumn.Matches(set.Name) || set.At != nil && heuristic.StateColumn.Matches(set.At.Type)
}

// changes: a state is set to one of several constants, which the message chooses, or to one
// beside others that some code sets.
func (r *rule) changes(s *story, set *valueflow.Assignment) bool {
	if set.From != ir.FromConst || len(set.Consts) == 0 || slices.ContainsFunc(set.Consts, isNote) {
		return false
	}
	if len(set.Consts) > 1 {
		return r.chosen(s, set)
	}
	owner := s.table
	if set.At != nil && set.At.Owner != "" {
		owner = set.At.Owner
	}
	if set.At != nil && set.At.Const == "true" && r.values().Contradicted(owner, set.Func, heuristic.StateColumn.Matches) {
		return true
	}
	value := set.Consts[0]
	if value == "true" { // an aggregate's flag may be taken back where that of its copy isn't
		return slices.ContainsFunc(r.w.CompetingWrites(s.home(), s.table, set), func(x guard.ColumnWrite) bool { return x.Differs(set) || len(x.Set.Consts) == 0 })
	}
	others := r.values().Others(owner, set.Name[strings.LastIndexByte(set.Name, '.')+1:], set.Consts)
	for _, x := range r.w.CompetingWrites(s.home(), s.table, set) {
		others = append(others, slices.DeleteFunc(slices.Clone(x.Set.Consts), func(c string) bool { return slices.Contains(set.Consts, c) })...)
	}
	others = slices.DeleteFunc(others, func(x string) bool { return isFalse(x) && isFalse(value) })
	return len(others) > 0 && stageOf(value) != reversed && (!isLast(value) || slices.ContainsFunc(others, isLast) || isRefusal(value) && slices.ContainsFunc(others, isOutcome))
}

// isRefusal and isOutcome tell by their names states that contradict each other, whatever may
// follow the second: an attempt that failed is told of after the one that was paid.
func isRefusal(value string) bool {
	return namesAny(value, []string{"cancel", "fail", "reject", "declin", "expire"})
}

func isOutcome(value string) bool {
	return namesAny(value, []string{"paid", "confirm", "approve", "capture", "ship", "succe", "complete"})
}

// isLast tells by its name a state that none follows. One that replaces it is no newer one
// than the others, unless these have a last state too.
func isLast(value string) bool {
	return isFalse(value) || namesAny(value, []string{"cancel", "delet", "void", "revoke", "expire", "archive", "close", "terminat", "refund", "complete", "done", "deliver", "finish", "succe", "fail", "reject", "final", "settle", "inactive", "remove", "abort", "declin", "processed", "sold", "sent"})
}

// isFalse: PostgreSQL's literals have two spellings.
func isFalse(value string) bool { return value == "false" || value == "f" }

// told: the value is what the message says, and not computed from what is stored or asked
// of another service.
func told(set *valueflow.Assignment) bool {
	return set.From.Has(ir.FromMessage) && set.From&(ir.FromStored|ir.FromRemote) == 0
}

// isKey: what a row is found by, when it was written, and how often something was tried.
func isKey(set *valueflow.Assignment, o *store.Overwrite) bool {
	l := strings.ToLower(strings.ReplaceAll(set.Name, "_", ""))
	if l == "id" || strings.HasSuffix(l, "id") && !isState(set) || strings.HasSuffix(l, "ids") || strings.HasSuffix(l, "key") || strings.HasSuffix(l, "uuid") || heuristic.VersionColumn.Matches(set.Name) || heuristic.WriteTimeColumn.Matches(set.Name) {
		return true
	}
	for _, word := range []string{"retr", "attempt", "error", "message", "hash", "checksum", "seen", "lastused", "lastlogin", "lastaccess", "heartbeat", "callback", "notif", "reason", "remark", "feedback"} {
		if strings.Contains(l, word) {
			return true
		}
	}
	at := len(l) > 4 && (strings.HasSuffix(set.Name, "At") || strings.HasSuffix(set.Name, "_at"))
	if !isState(set) && (at || strings.HasSuffix(l, "time") || strings.HasSuffix(l, "date")) {
		return true
	}
	for _, c := range o.Compared {
		if c.Name == set.Name && c.Op == "=" {
			return true
		}
	}
	return false
}

// isNote: a text for people says how far something is, and is no state.
func isNote(value string) bool {
	last := value[strings.LastIndexByte(value, ' ')+1:]
	return len(last) < len(value) && last != "" && strings.ToLower(last[:1]) == last[:1]
}

// chosen: the function that assigns one of several constants, or hands it on, doesn't ask what is
// stored which, or asks the message too; how much has come so far is no such question.
func (r *rule) chosen(s *story, set *valueflow.Assignment) bool {
	f := set.Func
	if f == nil || !slices.ContainsFunc(f.Blocks, func(b ir.Block) bool { return b.Branch != nil }) {
		f = s.call().Func
	}
	return !r.w.BranchesOnTotal(&s.way, f) && (r.w.BranchesOn(&s.way, f, ir.FromMessage) || !r.w.BranchesOn(&s.way, f, ir.FromStored))
}

// each calls do with the writes that handlers reach, but for events of one's own.
func (r *rule) each(do func(f *ir.Func, n *ir.Node, e *ir.Effect)) {
	r.w.EachWrite(func(f *ir.Func, n *ir.Node, e *ir.Effect) {
		if e.Kind != catalog.OutboxWrite || e.SQLParam != nil {
			do(f, n, e)
		}
	})
}
