package example

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file chooses the repair in the database that fits the cause of a finding.

// A repair is the first part of the name of a store half.
type repair string

const (
	noRepair repair = ""
	// newOutbox stores the message in a generated outbox, and ownOutbox in a table of the service.
	newOutbox repair = "outbox"
	ownOutbox repair = "row"
	// wiredOutbox has a wrapped client store it.
	wiredOutbox repair = "wired"
	relay       repair = "relay"
	claim       repair = "claim"
	condition   repair = "condition"
	uniqueKey   repair = "key"
	byVersion   repair = "version"
	byStates    repair = "states"
	byTime      repair = "time"
)

// premise completes the title of r, or is "".
func (r repair) premise() string {
	switch r {
	case byVersion, byVersion.asUpsert():
		return ", if the message carries a version"
	case byTime, byTime.asUpsert():
		return ", if the sender's time is fine enough to differ between any two changes, which whole seconds are not"
	case byStates, byStates.asUpsert():
		return ", if the message has no version to compare and no state recurs"
	}
	return ""
}

// sequel returns what the example of r for f leaves out, if following it blindly would do harm.
func (r repair) sequel(f *finding.Finding, st store) []Part {
	switch r {
	case byVersion, byVersion.asUpsert(), byStates, byStates.asUpsert(), byTime, byTime.asUpsert():
		return []Part{{Text: "No work follows that write. If yours then publishes or caches the state, do that only if the write has changed a row."}}
	case condition:
		if st.isMongo() {
			return []Part{{Text: "That needs a review: the check does not see that the $set replaces the state which the filter requires, and calls the fix not verified."}}
		}
	case claim:
		if f.Category == category.ClaimIgnored {
			return []Part{{Text: "That skips a duplicate. If different messages share the row, as in \"update if found, else insert\", skip none of them: " +
				"add a unique key, and let the insert that conflicts make the update."}}
		}
	}
	return nil
}

// asUpsert returns the form of a guard that also creates its row.
func (r repair) asUpsert() repair { return r + "-upsert" }

// repairFor returns the repair that fits f in a service with the given kind of outbox.
func repairFor(f *finding.Finding, outbox Outbox) repair {
	switch f.Category {
	case category.AfterCommit, category.DualWrite, category.InsideTx, category.BeforeWrite:
		switch {
		case f.IsDatabaseJob: // its queue can join the transaction
		case outbox == OwnOutbox:
			return ownOutbox
		case outbox == WiredOutbox:
			return wiredOutbox
		case outbox != OutboxOfCalls:
			return newOutbox
		}
	case category.OutboxOutsideTx:
		switch outbox {
		case GeneratedOutbox:
			return newOutbox
		case WiredOutbox:
			return wiredOutbox
		case NoOutbox, OwnOutbox:
			return ownOutbox
		}
	case category.MarkBeforeConfirm, category.LockEndsEarly:
		if f.Mark.Store != "" { // not the worker of a job
			return relay
		}
	case category.NoDedupe:
		switch {
		case f.Retried, f.Remedy != "": // no redelivery repeats the write, or the producer must change
			return noRepair
		case f.AddsRow: // the row can be its own record
			return uniqueKey
		}
		return claim
	case category.UnstableKey:
		if !f.Retried && f.Remedy == "" {
			return uniqueKey
		}
	case category.CheckOutsideTx, category.RecordOutsideTx, category.MarkBeforeEffect, category.VolatileStore:
		return repairOfCheck(f.Check)
	case category.ClaimIgnored:
		if f.Check == nil && f.Remedy == "" { // the result of an insert is not tested
			return claim
		}
		return repairOfCheck(f.Check)
	case category.Unguarded, category.Unvalidated:
		switch {
		case f.InMemory:
			return noRepair
		case hasOnlyStates(f):
			return guardFor(f, byStates)
		case isTime(f.OrderedBy):
			return guardFor(f, byTime)
		}
		return guardFor(f, byVersion)
	case category.ArrivalTime:
		return guardFor(f, byTime)
	}
	return noRepair
}

// guardFor returns the repair that adds a guard to the write of f. An update cannot replace an upsert.
func guardFor(f *finding.Finding, guard repair) repair {
	if f.Upserts {
		return guard.asUpsert()
	}
	return guard
}

// isTime reports whether the field that orders the messages is named like a time.
func isTime(field string) bool {
	name := heuristic.Unqualified(field)
	return heuristic.EventTimeField.Matches(name) || heuristic.ModificationTime.Matches(name)
}

// hasOnlyStates reports whether f overwrites the stage of a life cycle, and no version was seen.
func hasOnlyStates(f *finding.Finding) bool {
	write := f.Overwrite
	return f.OrderedBy == "" && write != nil && write.HoldsStates() && !slices.ContainsFunc(write.Copied, heuristic.VersionColumn.Matches)
}

// repairOfCheck returns the repair that keeps the kind of record that a duplicate check has.
func repairOfCheck(check *finding.DuplicateCheck) repair {
	switch {
	case check == nil, check.IsOutsideDatabase(), check.Record == finding.StoredMessage:
		return noRepair
	case check.Record == finding.Status, check.Record == finding.Outcome:
		return condition
	}
	return claim
}
