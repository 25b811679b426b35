package checkthenact

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

const factSettings = `functions:
  p.Work: {kind: handler, broker: river, func: 0, ack: return, on-error: redeliver}
  p.Listen: {kind: handler, broker: nats, func: 0, ack: return, on-error: redeliver}`

const factDeclarations = `
func Work(handle func(string) error)
func Listen(handle func(string) error)
func add(id string) error { _, err := db.Exec("UPDATE totals SET n = n + 1 WHERE id = $1", id); return err }
func finish(id string) error { _, err := db.Exec("UPDATE exports SET state = 'done' WHERE id = $1", id); return err }
func load(id string) (state string) { db.QueryRow("SELECT state FROM exports WHERE id = $1", id).Scan(&state); return state }
`

func TestFacts(t *testing.T) {
	const (
		work   = `if err := add(id); err != nil { return err }; return finish(id) }` + "\n"
		handle = `func handle(id string) error { if load(id) == "done" { return nil }; ` + work
		create = `func Create(id string) { db.Exec("INSERT INTO exports (id) VALUES ($1)", id) }` + "\n"
	)
	for name, src := range map[string]string{
		"other use in a job": handle + `<<~` + create + `>>func Setup() { Work(handle) }`,
		"broker or job":      handle + create + `func Setup() { <<Listen~Work>>(handle) }`,
		"key":                `func handle(id string) error { if load(<<id~"all">>) == "done" { return nil }; ` + work + `func Setup() { Listen(handle) }`,
		"returned value": `func Setup() { Work(func(id string) error { _, err := quote(id); return err }) }
			func quote(id string) (string, error) {
				state := load(id)
				if state == "done" { return <<""~state>>, nil }
				if err := add(id); err != nil { return "", err }
				return "", finish(id)
			}`,
	} {
		enginetest.Fact(t, name, factSettings, factDeclarations+src, Name, Run)
	}
}
