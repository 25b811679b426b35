package review

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

func TestAddSettings(t *testing.T) {
	cat, err := catalog.Builtin()
	if err != nil {
		t.Fatal(err)
	}
	const entry, other = `"a.*": {delivery: best-effort, reason: "x: \"y\""}`, "b: {ordered: true, reason: z}"
	added := settingsFor(&finding.Statement{Kind: finding.LossyTopic, Subjects: []string{"a.*"}}, `x: "y"`)
	for before, want := range map[string]string{
		"":                               "topics:\n  " + entry + "\n",
		"# c":                            "# c\ntopics:\n  " + entry + "\n",
		"topics:\r\ntables:\r\n":         "topics:\r\n  " + entry + "\r\ntables:\r\n",
		"topics: # c\n# d\n    " + other: "topics: # c\n    " + entry + "\n# d\n    " + other + "\n",
		"topics: {}\n":                   "topics: {" + entry + "}\n",
		"topics: {" + other + "}\n":      "topics: {" + entry + ", " + other + "}\n",
		"{topics: {" + other + "}}\n":    "", // an error
	} {
		if got, err := addSettings(cat, "s.yml", []byte(before), added); string(got) != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q, %v; want %q", before, got, err, want)
		}
	}
}
