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

func TestSettingsDecideAnUnknownMode(t *testing.T) {
	builtin := mustRead(t, head+`functions:
  A.Read: {kind: receive, topic: 0, broker: mqtt}
modes:
  Read:
    - {when: ["#1=0"], ack: auto, on-error: drop}
    - {ack: unknown, on-error: unknown}
`)
	c, _, err := builtin.With("settings", []byte("functions:\n  (example.org/x.A).Read: {kind: receive, ack: explicit, on-error: skip}\n"))
	if err != nil {
		t.Fatal(err)
	}
	symbol := Symbol{"example.org/x", "A", "Read"}
	e, _ := c.Function(symbol)
	want := []Mode{{When: []Condition{{OptionEquals, "#1", "0"}}, Ack: "auto", OnError: "drop"}, {Ack: "explicit", OnError: "skip"}}
	if !reflect.DeepEqual(e.Modes, want) || e.Broker != "mqtt" || e.Topic != 0 {
		t.Errorf("got %+v", e)
	}
	if e, _ := builtin.Function(symbol); e.Modes[1].Ack != Undetermined {
		t.Errorf("the built-in modes became %+v", e.Modes)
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
