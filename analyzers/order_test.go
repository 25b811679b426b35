package analyzers_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// consumerBodies share their helpers, and call them in different states.
var consumerBodies = []string{
	`d.Ack(false); s.add(string(d.Body))`,
	`if s.add(string(d.Body)) != nil { d.Nack(false, true); continue }; d.Ack(false)`,
	`s.add(string(d.Body)); announce(string(d.Body)); d.Ack(false)`,
	`if announce(string(d.Body)) != nil { d.Nack(false, true); continue }; d.Ack(false)`,
}

// buildConsumers returns a program with the selected consumerBodies.
func buildConsumers(t *testing.T, selected ...int) *enginetest.Program {
	src := `type stock struct{}
		var s stock
		func (stock) add(id string) error { _, err := db.Exec("UPDATE stock SET n = n + 1 WHERE id = $1", id); return err }
		func announce(id string) error { return ch.Publish("", "added", false, false, amqp.Publishing{Body: []byte(id)}) }
	`
	for _, i := range selected {
		src += fmt.Sprintf(`func Consume%d() { all, _ := ch.Consume("q%[1]d", "", false, false, false, false, nil); for d := range all { %s } }`+"\n", i, consumerBodies[i])
	}
	return enginetest.Build(t, src)
}

// consumerVerdicts lists the verdicts of all rules in the functions whose names have a prefix.
func consumerVerdicts(p *enginetest.Program, prefix string) (list []string) {
	for _, rule := range analyzers.All() {
		pass := check.NewPass(rule.Name, p.Result)
		rule.Run(pass)
		for _, r := range pass.Results() {
			if strings.HasPrefix(r.Function, prefix) {
				list = append(list, fmt.Sprintln(r.Rule, r.Function, r.Callee, r.Verdict, r.Category))
			}
		}
	}
	return list
}

func TestOtherRootsChangeNoVerdict(t *testing.T) {
	all, reversed := buildConsumers(t, 0, 1, 2, 3), buildConsumers(t, 0, 1, 2, 3)
	slices.Reverse(reversed.IR.Order)
	for i := range consumerBodies {
		name := fmt.Sprint("Consume", i)
		want := consumerVerdicts(all, name)
		if len(want) == 0 {
			t.Errorf("%s has no site", name)
		}
		if got := consumerVerdicts(reversed, name); !slices.Equal(got, want) {
			t.Errorf("in reverse order: got %v, want %v", got, want)
		}
		if got := consumerVerdicts(buildConsumers(t, i), name); !slices.Equal(got, want) {
			t.Errorf("alone: got %v, want %v", got, want)
		}
	}
}
