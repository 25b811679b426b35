package analyzers_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// numbered returns n copies of text, in which # is the number of the copy and @ that of the next.
func numbered(n int, text string) string {
	var src strings.Builder
	for i := range n {
		strings.NewReplacer("#", fmt.Sprint(i), "@", fmt.Sprint(i+1)).WriteString(&src, text+"\n")
	}
	return src.String()
}

// The searches allocate at each step, so allocations count their steps. Each program is ordinary
// code in which a search for each call, pair or path would grow faster than the program.
func TestWorkGrowsLinearly(t *testing.T) {
	for name, test := range map[string]struct {
		size    int
		program func(n int) string
	}{
		"a relay with many sends and marks": {35, func(n int) string {
			return numbered(n, `func send#(id string) { ch.Publish("", "k#", false, false, amqp.Publishing{Body: []byte(id)}) }
				func mark#(id string) { db.Exec("UPDATE outbox SET sent_at = now() WHERE id = $1", id) }`) +
				"func sendAll(id string) {" + numbered(n, "send#(id)") + "}\n" +
				"func markAll(id string) {" + numbered(n, "mark#(id)") + `}
				func Relay() {
					rows, _ := db.Query("SELECT id, body FROM outbox WHERE sent_at IS NULL")
					for rows.Next() { var id string; rows.Scan(&id); sendAll(id); markAll(id) }
				}`
		}},
		"decorators of a subscription": {2, func(n int) string {
			return `type Source interface{ Open() (<-chan amqp.Delivery, error) }
				type broker struct{}
				func (broker) Open() (<-chan amqp.Delivery, error) { return ch.Consume("q", "", false, false, false, false, nil) }
				var source Source = broker{}
				func Run() { for { in, _ := source.Open(); for d := range in { db.Exec("DELETE FROM carts WHERE id = $1", d.Body); d.Ack(false) } } }
				` + numbered(n, `type decorator# struct{ next Source }
				func (d decorator#) Open() (<-chan amqp.Delivery, error) { return d.next.Open() }
				func init() { source = decorator#{source} }`)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			steps := func(n int) float64 {
				src := test.program(n)
				return testing.AllocsPerRun(1, func() {
					p := enginetest.Build(t, src)
					for _, rule := range analyzers.All() {
						rule.Check(p.Result, nil)
					}
				})
			}
			if few, many := steps(test.size), steps(4*test.size); many > 5*few {
				t.Errorf("%.0f steps at size %d, and %.0f at four times that", few, test.size, many)
			}
		})
	}
}
