package heuristic

import (
	"slices"
	"strings"
	"testing"
)

func TestTable(t *testing.T) {
	seen := map[string]bool{}
	for _, r := range table {
		t.Run(r.ID, func(t *testing.T) {
			if seen[r.ID] {
				t.Error("duplicate ID")
			}
			seen[r.ID] = true
			if r.ID == "" || r.examples == "" || r.counterexamples == "" {
				t.Error("a rule needs an ID, examples and counterexamples")
			}
			for name := range strings.FieldsSeq(r.examples) {
				if m := r.Find(name); m.Rule != r.ID || m.Name != name || m.Word == "" {
					t.Errorf("Find(%q) = %#v, want a match", name, m)
				}
			}
			for _, name := range append(strings.Fields(r.counterexamples), "") {
				if m := r.Find(name); m.OK() {
					t.Errorf("%v, want no match", m)
				}
			}
		})
	}
}

func TestFindReportsFirstMatchingName(t *testing.T) {
	if got, want := AuxiliaryTable.Find("orders", "DeliveryLogs", "audit").String(), `"DeliveryLogs" matches "log"`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if got := AuxiliaryTable.Find("orders").String(); got != "" {
		t.Errorf("no match is printed as %q", got)
	}
}

func TestWords(t *testing.T) {
	for name, want := range map[string][]string{
		"":            nil,
		"markOrderID": {"mark", "order", "id"},
		"order_v2.é":  {"order", "v", "é"},
	} {
		if got := Words(name); !slices.Equal(got, want) {
			t.Errorf("Words(%q) = %q, want %q", name, got, want)
		}
	}
}

func TestWholeWords(t *testing.T) {
	p := word("log ratelimit migrat*")
	for name, want := range map[string]string{
		"log": "log", "s.WriteLogs": "log", "HTTPLogEntry": "log", "AUDIT_LOG": "log", "log2": "log",
		"rate-limits": "ratelimit", "RateLimit": "ratelimit", "RunMigrations": "migrat",
		"catalog": "", "Login": "", "DIALOG": "", "diálog": "", "Immigration": "", "rate.limit": "", "": "",
	} {
		if got := p(name, name); got != want {
			t.Errorf("%q matches %q, want %q", name, got, want)
		}
	}
	if last := lastWord("log"); last("order_logs", "") == "" || last("log_orders", "") != "" {
		t.Error("lastWord must match only at the end")
	}
}
