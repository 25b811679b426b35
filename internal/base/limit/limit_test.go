package limit

import (
	"slices"
	"testing"
)

func TestTableIsComplete(t *testing.T) {
	seen := map[string]bool{}
	for _, l := range All() {
		if l.String() == "" || l.Max() <= 0 || l.Unit() == "" || seen[l.String()] {
			t.Errorf("limit %d (%s) is incomplete or has a duplicate name", l, l)
		}
		seen[l.String()] = true
	}
}

func TestLog(t *testing.T) {
	var log Log
	if log.Exceeds(CallDepth, CallDepth.Max(), "c") || !log.Exceeds(PathStates, PathStates.Max()+1, "b") {
		t.Error("Exceeds is wrong at the boundary")
	}
	log.Record(CallDepth, "b")
	log.Record(CallDepth, "b")
	log.Record(SmallCallTree, "a")
	want := []Hit{{SmallCallTree, "a"}, {CallDepth, "b"}, {PathStates, "b"}}
	if got := log.Hits(); !slices.Equal(got, want) {
		t.Errorf("Hits() = %v, want %v", got, want)
	}
	if l, _ := log.Find("b", SkipsCode); l != CallDepth {
		t.Errorf("Find(b) = %v, want %v", l, CallDepth)
	}
	if l, ok := log.Find("a", SkipsCode); ok {
		t.Errorf("Find(a) = %v, want none", l)
	}
}

func TestNilLogEnforcesLimits(t *testing.T) {
	var log *Log
	if !log.Exceeds(CallDepth, CallDepth.Max()+1, "f") || log.Hits() != nil {
		t.Error("a nil log must enforce limits and record nothing")
	}
}
