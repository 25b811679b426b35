package catalog

import (
	_ "embed"
	"slices"
	"sync"
)

// This file reads jobs.yaml, which describes the job queues that give each job a new ID.

//go:embed jobs.yaml
var jobsFile []byte

// jobLists holds the lists of the file by key.
var jobLists = sync.OnceValue(func() map[string][]string {
	p, lists := &problems{file: "jobs.yaml"}, map[string][]string{}
	for _, list := range p.mapping(p.parseDocument(jobsFile), "the file") {
		lists[list.key] = p.texts(list)
	}
	return lists
})

func inJobList(key, name string) bool { return slices.Contains(jobLists()[key], name) }

// IsJobID reports whether a field, function or method yields the ID that a queue has generated
// for the running job.
func IsJobID(s Symbol) bool { return inJobList("ids", s.String()) }

// AddsJob reports whether e enqueues a job under a new ID, unless an option prevents duplicates.
func (e *Entry) AddsJob() bool {
	return inJobList("enqueues", e.Symbol.String()) || (e.Kind == Publish || e.Kind == OutboxWrite) && inJobList("queues", e.Symbol.Package)
}

// MakesJobUnique reports whether a field or function makes a queue reject a duplicate job.
func MakesJobUnique(name string) bool { return inJobList("unique", name) }

// CreatesJob reports whether a function takes the kind of a job first and its options last.
func CreatesJob(s Symbol) bool { return inJobList("constructors", s.String()) }

// JobArgsField and JobOptionsField are the fields of an item of River's InsertMany. The arguments
// of a job may also have a method named like the latter.
const JobArgsField, JobOptionsField = "Args", "InsertOpts"

// IsTypedJob reports whether a generic type is a job whose type argument is its kind.
func IsTypedJob(s Symbol) bool { return inJobList("typed", s.String()) }
