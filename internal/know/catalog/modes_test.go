package catalog

import (
	"reflect"
	"strings"
	"testing"
)

const receivers = head + "functions:\n  A.Read: {kind: receive}\n  B.Read: {kind: receive}\n"

func TestModes(t *testing.T) {
	c := mustRead(t, receivers+`modes:
  A.Read:
    - {when: ["#0=true", Group, "!Manual"], ack: auto, early: true}
  Read:
    - {ack: unknown}
`)
	auto := Mode{When: []Condition{{OptionEquals, "#0", "true"}, {OptionSet, "Group", ""}, {OptionAbsent, "Manual", ""}}, Ack: "auto", Early: true}
	for typ, want := range map[string][]Mode{"A": {auto, {Ack: Undetermined}}, "B": {{Ack: Undetermined}}} {
		if e, _ := c.Function(Symbol{"example.org/x", typ, "Read"}); !reflect.DeepEqual(e.Modes, want) {
			t.Errorf("%s.Read has modes %+v, want %+v", typ, e.Modes, want)
		}
	}
}

func TestInvalidModes(t *testing.T) {
	for text, want := range map[string]string{
		"modes: {Write: [{ack: auto}]}":     "Write is not among the functions",
		"modes: {Read: [{acks: auto}]}":     "unknown key acks",
		`modes: {Read: [{when: ["!A=1"]}]}`: "is not Name, !Name or Name=value",
		"errors: {Stop: publish}":           `unknown value "publish"`,
	} {
		if _, err := readFiles(receivers + text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error %v, want %q", text, err, want)
		}
	}
}
