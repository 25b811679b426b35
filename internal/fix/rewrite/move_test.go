package rewrite_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
)

func TestMove(t *testing.T) {
	const leaves, depends, effect = "leaves the block", "runs after the change", "must follow the commit"
	for over, want := range map[string]string{
		``:        "moves 0, passes 0",
		`look(o)`: "moves 0, passes 1",
		`for range o.Tags { if n > 0 { break } }`:     "moves 0, passes 1",
		`m := n + 1; db.Exec("DELETE FROM t"); n = m`: "moves 2, passes 1",
		`if n < 0 { n = 0 }`:                          "moves 1, passes 0",

		`if n == 0 { return }`:                    leaves,
		`if n == 0 { continue }`:                  leaves,
		`switch n { case 0: panic("") }`:          leaves,
		`if n == 0 { n = 1; return }`:             "could skip the commit",
		`n++`:                                     depends,
		`o.ship()`:                                depends,
		`alias := o; alias.State = "new"`:         depends,
		`o.Tags["a"] = 1`:                         depends,
		`delete(o.Tags, "a")`:                     depends,
		`set(&n)`:                                 depends,
		`bump()`:                                  depends,
		`look(o); o.State = "sent"`:               depends,
		`db.QueryRow("SELECT n FROM t").Scan(&n)`: depends,
		`n = count(db)`:                           effect,
		`n = <-make(chan int)`:                    effect,
		`const n = 1`:                             "not in scope",
	} {
		f := fixtest.Build(t, `
type Order struct{ State string; Tags map[string]int }
func (o *Order) ship() { o.State = "shipped" }
func look(o *Order) { println(o.State) }
func set(p *int) { *p = 1 }
func count(db *sql.DB) (n int) { db.QueryRow("SELECT n FROM t").Scan(&n); return n }

//deliverylint:publish
func publish(*Order, int) {}

func Place(db *sql.DB, tx *sql.Tx, o *Order, n int) {
	bump := func() { n++ }
	for bump(); ; {
		tx.Commit()
		`+over+`
		publish(o, n)
	}
}`)
		s := fixtest.Call(t, f, "publish(")
		list, i := s.Block()
		m, err := rewrite.Move(s, list[i:], list[1:i], list[0].Pos())
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprintf("moves %d, passes %d", len(m.Needs), len(m.Stays))
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", over, got, want)
		}
	}
}
