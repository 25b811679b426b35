package facts_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
)

func TestStateOfPublisher(t *testing.T) {
	for change, want := range map[string]bool{
		`p.closed = true`: false, `p.unread = ""`: false, `_ = p.config.topic`: false,

		`p.muted = true`: true, `p.config = nil`: true, `p.config.topic = ""`: true, `*p.config = config{}`: true,
		`p.headers["a"] = ""`: true, `clear(p.headers)`: true, `db.QueryRow("SELECT 1").Scan(&p.muted)`: true,
	} {
		f := fixtest.Build(t, `
//deliverylint:publish
func send(string, map[string]string) error { return nil }

type config struct{ topic string }
type Publisher struct{ closed, muted bool; unread string; config *config; headers map[string]string }
func (p *Publisher) Publish() error {
	if p.closed { return errors.New("") }
	if p.muted { return nil }
	c := p.config
	return send(c.topic, p.headers)
}
func Place(p *Publisher) error { `+change+`; return p.Publish() }`)
		s := fixtest.Call(t, f, "p.Publish")
		if got := facts.SetsAny(f, s.Body(), facts.StateOfPublisher(s)); got != want {
			t.Errorf("%s: got %t", change, got)
		}
	}
}

func TestDecodesOffline(t *testing.T) {
	for body, want := range map[string]bool{
		``: true, `if len(b) == 0 { return errors.New("") }`: true,

		`if !ready { return errors.New("") }`: false, `_ = time.Now()`: false, `db.QueryRow("SELECT 1").Scan(&e.ID)`: false,
	} {
		f := fixtest.Build(t, `
var ready bool
type Event struct{ ID string }
func (e *Event) UnmarshalJSON(b []byte) error { `+body+`; return nil }
func Handle(b []byte) error { var batch struct{ Events []Event }; return decode(b, &batch) }
func decode([]byte, any) error { return nil }`)
		if got := facts.DecodesOffline(fixtest.Call(t, f, "decode")); got != want {
			t.Errorf("%s: got %t", body, got)
		}
	}
}
