package summary

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// JobTableBroker is the broker name of a job queue that the program keeps in its
// own table.
const JobTableBroker = "jobs"

// markJobTables finds the tables that are named like job queues and read with SKIP
// LOCKED. An insert into such a table, or into a related one such as
// task_dependencies, requests work as a message does.
func (tab *Table) markJobTables() {
	note := func(e *ir.Effect) {
		if word, family := jobFamily(e.Table); word != "" && e.SkipLocked {
			tab.jobs[word], tab.jobs[family] = true, true
		}
	}
	tab.EachEffect(note)
	for _, n := range tab.prog.Calls() { // and what is given to functions that run statements
		for _, a := range n.Args {
			if n.Entry == nil && a != nil && a.Kind == ir.ValueSQL && strings.Contains(strings.ToUpper(a.Name), "SKIP LOCKED") {
				for _, e := range classify.EffectsOfSQL(n, &ir.Effect{}, a.Name) {
					note(&e)
				}
			}
		}
	}
	if len(tab.jobs) > 0 {
		tab.EachEffect(tab.ClassifyJobInsert)
	}
}

// ClassifyJobInsert turns e into an outbox write if it inserts into a job table that is not declared to hold state.
func (tab *Table) ClassifyJobInsert(e *ir.Effect) {
	if e.Kind == catalog.Write && e.Op == catalog.Insert && tab.IsJobTable(e.Table) && tab.DeclaredTable(e).Role != catalog.RoleState {
		e.Kind, e.Broker = catalog.OutboxWrite, JobTableBroker
	}
}

// IsJobTable reports whether table is a job queue or is related to one by name.
func (tab *Table) IsJobTable(table string) bool {
	_, family := jobFamily(table)
	return tab.jobs[family]
}

// jobFamily returns the word that makes table a job queue, and the name up to and including
// that word. The family of mail_job_logs is mail_job, so it is unrelated to import_jobs.
func jobFamily(table string) (word, family string) {
	word = heuristic.JobTable.Find(table).Word
	if word == "" {
		return "", ""
	}
	qualifier, _, _ := strings.Cut(strings.ToLower(table[strings.LastIndexByte(table, '.')+1:]), word)
	return word, qualifier + word
}

// EachEffect visits the effects of every call.
func (tab *Table) EachEffect(visit func(*ir.Effect)) {
	for _, n := range tab.prog.Calls() {
		for i := range n.Effects {
			visit(&n.Effects[i])
		}
	}
}
