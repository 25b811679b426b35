package fix

import (
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

func TestUnhelpfulBlamesThePackageOfAMovedFinding(t *testing.T) {
	at := func(rule, pkg string) finding.Finding {
		return finding.Finding{Rule: rule, Package: pkg, Function: rule, Fingerprint: pkg}
	}
	fixed := []finding.Finding{at("missinginbox", "billing"), at("missinginbox", "spam")}
	before := append(slices.Clone(fixed), at("earlyack", "spam"))
	bad := Unhelpful(fixed, before, []finding.Finding{at("earlyack", "consumer")})
	if len(bad) != 1 || !bad["spam"] {
		t.Errorf("blamed %v, want only spam", bad)
	}
}

func TestUnhelpfulSparesOtherPackages(t *testing.T) {
	fixed := []finding.Finding{
		{Rule: "missinginbox", Package: "credits", Function: "apply", Fingerprint: "near"},
		{Rule: "earlyack", Package: "orders", Function: "Run", Fingerprint: "far"},
	}
	bad := Unhelpful(fixed, fixed, []finding.Finding{{Rule: "earlyack", Package: "credits", Function: "Run"}})
	if len(bad) != 1 || !bad["near"] {
		t.Errorf("blamed %v, want only near", bad)
	}
}

func TestHidden(t *testing.T) {
	const inbox, ack = "missinginbox", "earlyack"
	at := func(rule, function, callee string) finding.Finding {
		return finding.Finding{Rule: rule, Function: function, Callee: callee, Fingerprint: rule + callee}
	}
	site := func(rule, function string, v verdict.Verdict) []verdict.Result {
		return []verdict.Result{{Rule: rule, Function: function, Callee: "Add", Verdict: v}}
	}
	for _, c := range []struct {
		name, rule string
		after      Analysis
		hidden     bool
	}{
		{"still reported", ack, Analysis{Findings: []finding.Finding{at(ack, "Handle$1", "AddContext")}}, false},
		{"safe", inbox, Analysis{Sites: site(inbox, "Handle$1", verdict.Safe)}, false},
		{"unknown", inbox, Analysis{Sites: site(inbox, "Handle$1", verdict.Unknown)}, true},
		{"no site", inbox, Analysis{Sites: site(inbox, "Other", verdict.Safe)}, true},
		{"another rule", ack, Analysis{Sites: site(ack, "Handle", verdict.Safe)}, true},
	} {
		fixed, other := at(inbox, "Handle", "Insert"), at(c.rule, "Handle", "Add")
		before := Analysis{[]finding.Finding{fixed, other}, site(c.rule, "Handle", verdict.Unsafe)}
		got := Hidden([]finding.Finding{fixed}, before, c.after)
		if (len(got) > 0) != c.hidden || c.hidden && got[0].Fingerprint != other.Fingerprint {
			t.Errorf("%s: got %v, want hidden = %t", c.name, got, c.hidden)
		}
	}
}

func TestUnhelpful(t *testing.T) {
	at := func(function, callee, print string) finding.Finding {
		return finding.Finding{Rule: "r", Category: "c", Package: "p", Function: function, Callee: callee, Fingerprint: print}
	}
	one, two, three := at("f", "x", "1"), at("f", "x", "2"), at("g", "y", "3")
	before := []finding.Finding{one, two, three}
	for _, test := range []struct {
		fixed, after []finding.Finding
		want         int
	}{
		{[]finding.Finding{one}, []finding.Finding{two, three}, 0},
		{[]finding.Finding{one}, []finding.Finding{one, three}, 0}, // the other of two alike
		{[]finding.Finding{one, three}, []finding.Finding{two, three}, 1},
		{[]finding.Finding{one, three}, []finding.Finding{two, at("h", "z", "4")}, 2},
		{[]finding.Finding{one}, []finding.Finding{two, three, at("f", "z", "4")}, 1},
	} {
		if got := Unhelpful(test.fixed, before, test.after); len(got) != test.want {
			t.Errorf("%v: %v", test, got)
		}
	}
}
