package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"slices"
)

// A family is the kind of protection that a mutant breaks.
type family string

const (
	producer   family = "producer"
	duplicates family = "duplicates"
	ordering   family = "ordering"
	ack        family = "ack"
	refactor   family = "refactor" // breaks none
)

var families = []family{producer, duplicates, ordering, ack, refactor}

var expectedRules = map[family]string{
	producer:   "publishoutsidetx|outboxrelay|publishunconfirmed",
	duplicates: "missinginbox|checkthenact",
	ordering:   "assignstate|checkthenact|missinginbox", // a test of the state also stops duplicates
	ack:        "earlyack",
}

// A mutant is one change to a service, and a line of the files of -read and -write.
type mutant struct {
	service
	ID       string `json:"id"`
	Family   family `json:"family"`
	Kind     string `json:"kind"` // the operator, or any label for a written change
	Breaking bool   `json:"breaking"`
	// ExpectedRule lists the rules that may report a break, separated by "|".
	ExpectedRule string `json:"expected_rule,omitempty"`
	Note         string `json:"note,omitempty"`
	Edits        []edit `json:"edits"`
	// Focus is the code whose verdicts explain a survival, most specific first.
	// The default is the declarations around the edits.
	Focus []span `json:"focus,omitempty"`

	// Diff and Results are ignored on input.
	Diff    string   `json:"diff,omitempty"`
	Results []result `json:"results,omitempty"` // of the new build, then of the old
}

func (m mutant) String() string { return fmt.Sprintf("%s %s %s %s", m.Repo, m.ID, m.Family, m.Kind) }

// A span is the bytes [Start, End) of an unchanged file, named relative to the repository.
type span struct {
	File  string `json:"file"`
	Start int    `json:"start"`
	End   int    `json:"end"`
}

// An edit replaces a span. The file is created if it does not exist.
type edit struct {
	span
	Text   string `json:"text"`
	Copy   [2]int `json:"copy,omitzero"`     // a range of the same file, appended to Text
	MoveTo string `json:"move_to,omitempty"` // the file's new name
}

func (s span) replace(text string) edit { return edit{span: s, Text: text} }
func (s span) remove() edit             { return edit{span: s} }
func (s span) prepend(text string) edit { return span{s.File, s.Start, s.Start}.replace(text) }
func (s span) append(text string) edit  { return span{s.File, s.End, s.End}.replace(text) }

// slice returns the part of s between two offsets from its start.
func (s span) slice(start, end int) span { return span{s.File, s.Start + start, s.Start + end} }

func (e edit) growth() int { return len(e.Text) + e.Copy[1] - e.Copy[0] - (e.End - e.Start) }

// A patch is the edits of one file, in order.
type patch []edit

func byFile(edits []edit) map[string]patch {
	patches := map[string]patch{}
	for _, e := range slices.SortedStableFunc(slices.Values(edits), func(a, b edit) int { return cmp.Or(a.Start-b.Start, a.End-b.End) }) {
		patches[e.File] = append(patches[e.File], e)
	}
	return patches
}

func (p patch) apply(old []byte) ([]byte, error) {
	out, at := []byte{}, 0
	for _, e := range p {
		if !slices.IsSorted([]int{at, e.Start, e.End, len(old)}) || !slices.IsSorted([]int{0, e.Copy[0], e.Copy[1], len(old)}) {
			return nil, fmt.Errorf("%s: invalid offsets in the edit at %d", e.File, e.Start)
		}
		out = slices.Concat(out, old[at:e.Start], []byte(e.Text), old[e.Copy[0]:e.Copy[1]])
		at = e.End
	}
	return append(out, old[at:]...), nil
}

// newOffset returns where the byte at offset is after the patch, or what replaced it.
func (p patch) newOffset(offset int) int {
	growth := 0
	for _, e := range p {
		if e.End > offset {
			return min(offset, e.Start) + growth
		}
		growth += e.growth()
	}
	return offset + growth
}

// oldOffset is the inverse of newOffset. It fails for inserted text.
func (p patch) oldOffset(offset int) (int, bool) {
	for _, e := range p {
		if offset < e.Start {
			break
		}
		if offset -= e.growth(); offset < e.End {
			return 0, false
		}
	}
	return offset, true
}

func readLines[T service | mutant](file string) ([]T, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var values []T
	for i, line := range bytes.Split(data, []byte("\n")) {
		if len(bytes.TrimSpace(line)) == 0 {
			continue
		}
		var v T
		if err := json.Unmarshal(line, &v); err != nil {
			return nil, fmt.Errorf("%s:%d: %w", file, i+1, err)
		}
		values = append(values, v)
	}
	return values, nil
}

func writeMutants(file string, mutants []mutant) error {
	var out bytes.Buffer
	for _, m := range mutants {
		if err := json.NewEncoder(&out).Encode(m); err != nil {
			return err
		}
	}
	return os.WriteFile(file, out.Bytes(), 0o666)
}
