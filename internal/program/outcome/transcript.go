package outcome

import (
	"maps"
	"slices"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file carries answers from one revision of a program to the next. A run is determined by its
// question and the functions whose code it reads. While those are unchanged, its result is
// evaluated only if it is asked something that the transcript does not hold.

// A Transcript holds the answers of [Evaluator.After] and [Evaluator.Commits], each with the code
// that it depends on. It can be stored in the cache, and is valid for any program.
type Transcript struct {
	Entries map[hash]entryData
}

// An entryData holds what is known about the result of one question.
type entryData struct {
	// Inputs holds the bodies of the functions that its runs have read.
	Inputs []hash
	// Answers is keyed by [property].
	Answers map[hash]int
	// Reactions holds the calls that [Result.Reacts] looks at, if HasReactions is set.
	Reactions    []callID
	HasReactions bool
	// IsTooLong reports whether a run has exceeded [limit.OutcomeSteps].
	IsTooLong bool
}

// A callID names a call by the body of its function.
type callID struct {
	Func hash
	Node int
}

// A property is a method of [Result] whose answers are kept.
type property hash

const (
	isComplete property = iota
	isOutOfReach
	stepCount
	isExamined
	assignsOutside
	isVisible
	succeeds
	runsGoal
	runsGoalUnchanged
	commitsTx
	leavesTxOpen
)

// A journal writes the transcript of an evaluator.
type journal struct {
	earlier *Transcript
	digests map[*ir.Func]funcDigest
	byBody  map[hash]*ir.Func

	mu      sync.Mutex
	records map[hash]*journalEntry
}

// A journalEntry is the entry of a question that has been asked about this program.
type journalEntry struct {
	*journal

	mu   sync.Mutex
	data entryData
	// scopes holds those of the runs that were needed. They may still read further functions.
	scopes []*scope
}

// Transcribe makes e keep its further answers, and reuse those of earlier, which may be nil.
// No question may be in progress.
func (e *Evaluator) Transcribe(earlier *Transcript) {
	if earlier == nil {
		earlier = new(Transcript)
	}
	j := &journal{earlier: earlier, digests: e.digests(), byBody: map[hash]*ir.Func{}, records: map[hash]*journalEntry{}}
	for f, d := range j.digests {
		j.byBody[d.body] = f
	}
	e.journal = j
}

// Transcript returns the answers since [Evaluator.Transcribe], and the earlier ones that still hold.
// No question may be in progress.
func (e *Evaluator) Transcript() *Transcript {
	j, t := e.journal, &Transcript{Entries: map[hash]entryData{}}
	for key, data := range j.earlier.Entries {
		if j.holds(data) {
			t.Entries[key] = data
		}
	}
	for key, entry := range j.records {
		data := entry.data
		data.Inputs, data.Answers = slices.Clone(data.Inputs), maps.Clone(data.Answers)
		for _, s := range entry.scopes {
			data.IsTooLong = data.IsTooLong || s.isTooLong
			for _, f := range s.read {
				data.Inputs = append(data.Inputs, j.digests[f].body)
			}
		}
		slices.Sort(data.Inputs)
		data.Inputs = slices.Compact(data.Inputs)
		t.Entries[key] = data
	}
	return t
}

// Evaluated returns how many of the questions since [Evaluator.Transcribe] have needed a run.
// No question may be in progress.
func (e *Evaluator) Evaluated() (evaluated int) {
	for _, entry := range e.journal.records {
		evaluated += ir.Btoi(len(entry.scopes) > 0)
	}
	return evaluated
}

// holds reports whether the program has all the inputs of data.
func (j *journal) holds(data entryData) bool {
	return !slices.ContainsFunc(data.Inputs, func(body hash) bool { return j.byBody[body] == nil })
}

// recalled returns a result like that of ask, which it calls only for an answer that is not
// known. Together with path, question must determine that result.
func (e *Evaluator) recalled(path []ir.Call, question hash, ask func(path []ir.Call) *Result) *Result {
	if e.journal == nil || !e.journal.canName(path) {
		return ask(path)
	}
	path = slices.Clone(path)
	entry, isTooLong := e.journal.entryOf(path, question)
	if isTooLong {
		e.prog.Limits.Record(limit.OutcomeSteps, path[0].Func.Symbol)
	}
	return &Result{entry: entry, run: sync.OnceValue(func() *run {
		r := ask(path).run()
		entry.mu.Lock()
		defer entry.mu.Unlock()
		entry.scopes = append(entry.scopes, r.scope)
		return r
	})}
}

// canName reports whether path consists of calls that the program has.
func (j *journal) canName(path []ir.Call) bool {
	return len(path) > 0 && !slices.ContainsFunc(path, func(c ir.Call) bool {
		_, isKnown := j.digests[c.Func]
		return !isKnown || c.Node == nil || c.Func.Node(c.Node.ID) != c.Node
	})
}

// entryOf returns the entry of a question, and whether it was too long in the earlier transcript.
func (j *journal) entryOf(path []ir.Call, question hash) (_ *journalEntry, isTooLong bool) {
	var bodies []hash
	key := hash(0).mix(question)
	for _, c := range path {
		bodies = append(bodies, j.digests[c.Func].body)
		key = key.mix(j.digests[c.Func].body).at(c.Node.ID)
	}
	data, ok := j.earlier.Entries[key]
	if !ok || !j.holds(data) {
		data = entryData{Inputs: bodies}
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.records[key] == nil {
		data.Answers = maps.Collect(maps.All(data.Answers))
		j.records[key] = &journalEntry{journal: j, data: data}
	}
	return j.records[key], data.IsTooLong
}

// recall returns a property of r, which may be about the calls of goal. It calls compute unless the answer is known.
func recall[T Answer | int](r *Result, p property, goal []ir.Call, compute func() T) T {
	entry := r.entry
	if entry == nil || goal != nil && !entry.canName(goal) {
		return compute()
	}
	key := hash(0).mix(hash(p))
	for _, c := range goal { // a call matters only if a run has read its function
		key = key.mix(entry.digests[c.Func].header).at(c.Node.ID)
	}
	entry.mu.Lock()
	known, ok := entry.data.Answers[key]
	entry.mu.Unlock()
	if ok {
		return T(known)
	}
	answer := compute()
	entry.mu.Lock()
	defer entry.mu.Unlock()
	entry.data.Answers[key] = int(answer)
	return answer
}

// recallBool is like [recall].
func recallBool(r *Result, p property, compute func() bool) bool {
	return recall(r, p, nil, func() int { return ir.Btoi(compute()) }) != 0
}

// reactions returns the reactions of the entry, which find computes.
func (entry *journalEntry) reactions(find func() []ir.Call) (calls []ir.Call) {
	entry.mu.Lock()
	ids, isKnown := entry.data.Reactions, entry.data.HasReactions
	entry.mu.Unlock()
	if isKnown {
		for _, id := range ids {
			f := entry.byBody[id.Func]
			calls = append(calls, ir.Call{Func: f, Node: f.Node(id.Node)})
		}
		return calls
	}
	calls = find()
	for _, c := range calls {
		ids = append(ids, callID{entry.digests[c.Func].body, c.Node.ID})
	}
	entry.mu.Lock()
	defer entry.mu.Unlock()
	entry.data.Reactions, entry.data.HasReactions = ids, true
	return calls
}
