package rewrite_test

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
)

func TestFailWith(t *testing.T) {
	const program = `
type lock struct{}
func (lock) Unlock() {}
func (lock) Increment() { busy++ }
func login() { busy++ }
var (mu lock; slots chan int; busy int; release func(); _ = slog.Info)
func save() error { _, err := db.Exec("DELETE FROM holds"); return err }
func find() (*int, error) { return nil, save() }
func try() (bool, error) { return false, save() }
func handle(d amqp.Delivery, tx *sql.Tx) error {
%s
return nil
}`
	for _, c := range []struct{ name, body, call, want string }{
		{"discarded", `_ = save()`, "", `if err := save(); err != nil { return err }`},
		{"logged", `if err := save(); err != nil { slog.Info("") }`, "", `slog.Info("") return err }`},
		{"returns nil", `if err := save(); err != nil { return nil }`, "", `err != nil { return err }`},
		{"only a success is tested", `if err := save(); err == nil { slog.Info("") }`, "", `} else { return err }`},
		{"tested with its result", `n, err := find(); if err != nil || n == nil { return nil }`, "find", `{ if err != nil { return err } return nil }`},
		{"lock", `_ = save(); mu.Unlock()`, "", `{ mu.Unlock() return err }`},

		{"returned", `if err := save(); err != nil { return err }`, "", ""},
		{"flag", `if err := save(); err != nil { busy = 0 }`, "", ""},
		{"compensation", `if err := save(); err != nil { db.Exec("DELETE FROM carts") }`, "", ""},
		{"rejected", `if err := save(); err != nil { d.Nack(false, false) }`, "", ""},
		{"used later", `err := save(); if err != nil { slog.Info("") }; if busy > 0 { return err }`, "", ""},
		{"shared check", `var err error; if busy > 0 { err = save() } else { _, err = find() }; if err != nil { slog.Info("") }`, "", ""},
		{"acked before", `d.Ack(false); _ = save()`, "", ""},
		{"semaphore", `_ = save(); <-slots`, "", ""},
		{"send", `_ = save(); slots <- 1`, "", ""},
		{"counter", `_ = save(); busy--`, "", ""},
		{"counter named like a metric", `_ = save(); mu.Increment()`, "", ""},
		{"call named like a log", `_ = save(); login()`, "", ""},
		{"release", `_ = save(); release()`, "", ""},
		{"conditional unlock", `_ = save(); if busy > 0 { mu.Unlock() }`, "", ""},
		{"commit", `_ = save(); if err := tx.Commit(); err != nil { return err }`, "", ""},
		{"optional result", `n, _ := find(); slog.Info("", n)`, "find", ""},
		{"bool", `if again, err := try(); err != nil { slog.Info("", again) }`, "try", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			// The space tells the call in handle from those in the helpers.
			call := cmp.Or(c.call, "save")
			f := fixtest.Build(t, fmt.Sprintf(program, strings.NewReplacer(call+"()", call+"( )", "{ ", "{\n").Replace(c.body)))
			change := f.Change()
			_, err := rewrite.FailWith(change.In(f), fixtest.Call(t, f, call+"( )"), rewrite.Failure{Exit: func(err string) string { return "return " + err }})
			if (err != nil) != (c.want == "") {
				t.Fatalf("error %v, want the edit %q", err, c.want)
			}
			text, _ := edit.Apply(f.Text, change.Unsafe("")[0].Edits)
			got := strings.ReplaceAll(strings.Join(strings.Fields(string(text)), " "), "( )", "()")
			if !strings.Contains(got, c.want) || err != nil && !bytes.Equal(text, f.Text) {
				t.Errorf("got %s\nwant %q", text, c.want)
			}
		})
	}
}
