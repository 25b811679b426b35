package baseline

import (
	"fmt"
	"testing"

	"github.com/deliverylint/deliverylint/internal/result/finding"
)

func inFunction(name string) *finding.Finding {
	return &finding.Finding{Rule: "earlyack", Category: "ack-before-work", Package: "example.com/m", Function: name, Callee: "Ack"}
}

func entryFor(f *finding.Finding, ordinal int) Entry {
	return Entry{Rule: f.Name(), Package: f.Package, Function: f.Function, Fingerprint: f.Identity().Fingerprint(ordinal)}
}

func TestMatcher(t *testing.T) {
	many, late := inFunction("many"), inFunction("late")
	file := &File{Entries: []Entry{entryFor(late, maxUnlisted)}}
	for ordinal := range 3 * maxUnlisted {
		file.Entries = append(file.Entries, entryFor(many, ordinal))
	}
	otherCall := *many
	otherCall.Callee = "Commit"
	m := NewMatcher(file)
	for i, e := range file.Entries {
		for _, f := range []*finding.Finding{many, late, &otherCall} {
			if got, want := m.Matches(e, f), f.Function == e.Function && f != &otherCall; got != want {
				t.Errorf("entry %d, %s in %s: got %t, want %t", i, f.Callee, f.Function, got, want)
			}
		}
	}
}

// The time for each entry must not grow with their number.
func BenchmarkMatcher(b *testing.B) {
	for _, n := range []int{1000, 4000, 16000} {
		file := new(File)
		for i := range n {
			file.Entries = append(file.Entries, entryFor(inFunction(fmt.Sprint("F", i)), 0))
		}
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			for b.Loop() {
				m := NewMatcher(file)
				for _, e := range file.Entries {
					m.Matches(e, inFunction(e.Function))
				}
			}
			b.ReportMetric(float64(b.Elapsed())/float64(b.N*n), "ns/entry")
		})
	}
}
