package catalog

import (
	_ "embed"
	"iter"
	"maps"
	"strings"
	"sync"
)

// This file reads callbacks.yaml, which describes the library calls that take a function:
//
//	golang.org/x/sync/errgroup:
//	  - {runs: concurrently, result: group, funcs: [Group.Go]}
//	  - {waits: true, funcs: [Group.Wait]}

// A Callback says what a library does with a function that it is given, which is called its task.
// It also describes the calls that wait for tasks or start them. The zero value means that nothing is known.
type Callback struct {
	Runs   Timing
	Until  Stop
	Skips  Skipping
	Result Destination
	// Refusal is the qualified name of the error that the call returns instead of running the task, or "".
	Refusal string
	// Parallel reports whether the items of a call that runs [ForEach] have goroutines of their own.
	Parallel bool
	// Recovers reports whether the library catches a panic of the task.
	Recovers bool
	// Last reports whether the task is the last function among the arguments rather than the first.
	Last bool
	// Stored reports whether a constructor takes the task, and a method of its result runs it.
	Stored bool
	// Waits reports whether the call returns once the tasks of its receiver have, with their error.
	Waits bool
	// Starts reports whether the call starts a scheduler.
	Starts bool
	// ByName reports whether the description is a guess from the name of a function outside the catalog.
	ByName bool
}

// A Timing says when a task runs.
type Timing string

// The timings. With the first three, the task has ended when the call returns.
const (
	Once         Timing = "once"
	ForEach      Timing = "each"         // for each item of a collection
	UntilSuccess Timing = "retried"      // again after a failure, until the library gives up
	Concurrently Timing = "concurrently" // in another goroutine
	Periodically Timing = "periodically" // again and again, from now on
	OnSchedule   Timing = "scheduled"    // again and again, if the scheduler is started
	OnDemand     Timing = "on-demand"    // if a container needs its result
	Later        Timing = "later"        // when other code makes the library run it, if ever
)

// A Stop is the answer of a task after which a library skips the remaining items.
type Stop string

// The answers.
const (
	UntilAccepted Stop = "accepted" // true
	UntilRefused  Stop = "refused"  // false
)

// A Skipping says when a library does not run its task at all.
type Skipping string

// The causes of skipping.
const (
	SkipsWhenBusy   Skipping = "when-busy"   // the call then returns false or an error
	SkipsSameKey    Skipping = "same-key"    // while it runs another task with the same first argument
	SkipsAfterFirst Skipping = "after-first" // in all calls but the first
	SkipsSometimes  Skipping = "sometimes"   // for other reasons
)

// A Destination says where the error or bool result of a task goes.
// If it is empty, any result of the call may depend on that of the task.
type Destination string

// The destinations.
const (
	ToCaller Destination = "returned" // the call returns it
	ToGroup  Destination = "group"    // the wait for the receiver returns it
	ToTask   Destination = "task"     // the wait for the first result returns it
	ToJob    Destination = "job"      // the running job fails with it, whatever its handler returns
)

// InPlace reports whether the call runs its task before it returns.
func (c *Callback) InPlace() bool {
	return c.Runs == Once || c.Runs == ForEach || c.Runs == UntilSuccess
}

// RunsTask reports whether the call itself runs or starts its task.
func (c *Callback) RunsTask() bool { return c.InPlace() || c.Runs == Concurrently }

// Recurs reports whether the task runs again and again.
func (c *Callback) Recurs() bool { return c.Runs == Periodically || c.Runs == OnSchedule }

// CallbackOf returns the description of a function or method, which is zero if there is none.
func CallbackOf(fn Symbol) Callback {
	key := fn.Unversioned()
	key.Name = strings.TrimRight(key.Name, "0123456789") // the entry of lo.Try also covers lo.Try2
	c := callbacks()[key]
	if c.Refusal != "" {
		c.Refusal = fn.Package + "." + c.Refusal
	}
	return c
}

// CallbackSymbols yields the functions that have a description, as callbacks.yaml names them.
func CallbackSymbols() iter.Seq[Symbol] { return maps.Keys(callbacks()) }

//go:embed callbacks.yaml
var callbacksFile []byte

var callbacks = sync.OnceValue(func() map[Symbol]Callback {
	all, _ := readCallbacks() // a test checks the file
	return all
})

// readCallbacks parses callbacks.yaml, which maps each import path to a list of groups.
func readCallbacks() (map[Symbol]Callback, error) {
	p, all := &problems{file: "callbacks.yaml"}, map[Symbol]Callback{}
	for _, pkg := range p.mapping(p.parseDocument(callbacksFile), "the file") {
		for _, item := range p.items(pkg) {
			var group callbackGroup
			readFields(p, item, &group, callbackFields)
			for _, name := range group.funcs {
				fn, err := parseLocal(name)
				if err != nil {
					p.add(item.line, "%s: %v", name, err)
					continue
				}
				fn.Package = pkg.key
				if _, isListed := all[fn]; isListed {
					p.add(item.line, "%s is listed twice", name)
				}
				all[fn] = group.Callback
			}
		}
	}
	return all, p.err()
}

// A callbackGroup is an item of callbacks.yaml: a description, and the functions that share it.
type callbackGroup struct {
	Callback
	funcs []string
}

// callbackFields are the keys of a group. They have no help text, since users do not write them.
var callbackFields = []field[callbackGroup]{
	wordField("runs", "",
		spellings(Once, ForEach, UntilSuccess, Concurrently, Periodically, OnSchedule, OnDemand, Later),
		func(g *callbackGroup) *Timing { return &g.Runs }),
	wordField("until", "", spellings(UntilAccepted, UntilRefused), func(g *callbackGroup) *Stop { return &g.Until }),
	wordField("skips", "", spellings(SkipsWhenBusy, SkipsSameKey, SkipsAfterFirst, SkipsSometimes),
		func(g *callbackGroup) *Skipping { return &g.Skips }),
	wordField("result", "", spellings(ToCaller, ToGroup, ToTask, ToJob),
		func(g *callbackGroup) *Destination { return &g.Result }),
	textField("refusal", "", func(g *callbackGroup) *string { return &g.Refusal }),
	truthField("parallel", "", func(g *callbackGroup) *bool { return &g.Parallel }),
	truthField("recovers", "", func(g *callbackGroup) *bool { return &g.Recovers }),
	truthField("last", "", func(g *callbackGroup) *bool { return &g.Last }),
	truthField("stored", "", func(g *callbackGroup) *bool { return &g.Stored }),
	truthField("waits", "", func(g *callbackGroup) *bool { return &g.Waits }),
	truthField("starts", "", func(g *callbackGroup) *bool { return &g.Starts }),
	{key: "funcs", put: func(p *problems, g *callbackGroup, v pair) { g.funcs = p.texts(v) }},
}

// spellings returns the words that stand for the values in a file.
func spellings[S ~string](values ...S) []string {
	words := make([]string, len(values))
	for i, v := range values {
		words[i] = string(v)
	}
	return words
}
