package catalog

import (
	_ "embed"
	"sync"
)

// This file reads jobs.yaml, which describes the job queues that give each job a new ID.

//go:embed jobs.yaml
var jobsFile []byte

// A jobItem is an item of one of the file's lists. A package or bare name is held as a Name.
type jobItem struct {
	list string
	Symbol
}

var jobItems = sync.OnceValue(func() map[jobItem]bool {
	p, items := &problems{file: "jobs.yaml"}, map[jobItem]bool{}
	for _, list := range p.mapping(p.parseDocument(jobsFile), "the file") {
		for _, text := range p.texts(list) {
			symbol, err := ParseSymbol(text)
			if err != nil {
				symbol = Symbol{Name: text}
			}
			items[jobItem{list.key, symbol}] = true
		}
	}
	return items
})

func inJobList(list string, s Symbol) bool { return jobItems()[jobItem{list, s}] }

// IsJobID reports whether a field, function or method yields the ID that a queue has generated
// for the running job.
func IsJobID(s Symbol) bool { return inJobList("ids", s) }

// AddsJob reports whether e enqueues a job under a new ID, unless an option prevents duplicates.
func (e *Entry) AddsJob() bool {
	return inJobList("enqueues", e.Symbol) || (e.Kind == Publish || e.Kind == OutboxWrite) && inJobList("queues", Symbol{Name: e.Symbol.Package})
}

// MakesJobUnique reports whether a field or function makes a queue reject a duplicate job.
func MakesJobUnique(name string) bool { return inJobList("unique", Symbol{Name: name}) }

// CreatesJob reports whether a function takes the kind of a job first and its options last.
func CreatesJob(s Symbol) bool { return inJobList("constructors", s) }

// JobArgsField and JobOptionsField are the fields of an item of River's InsertMany. The arguments
// of a job may also have a method named like the latter.
const JobArgsField, JobOptionsField = "Args", "InsertOpts"

// IsTypedJob reports whether a generic type is a job whose type argument is its kind.
func IsTypedJob(s Symbol) bool { return inJobList("typed", s) }
