package missinginbox_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/missinginbox"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/result/category"
)

func TestWhatHandlersReach(t *testing.T) {
	test := func(name, src string) {
		enginetest.Broken(t, name, category.NoDedupe, src, missinginbox.Name, missinginbox.Run)
	}

	test("route beside the loop", `package main
		import ("context"; "database/sql"; "net/http"; "github.com/segmentio/kafka-go")
		var db *sql.DB
		func count(id string) { db.Exec("UPDATE items SET n = n + 1 WHERE id = $1", id) }
		func main() {
			http.HandleFunc("/count", func(w http.ResponseWriter, r *http.Request) { count(r.FormValue("id")) })
			r := kafka.NewReader(kafka.ReaderConfig{GroupID: "g", Topic: "t"})
			for {
				m, err := r.FetchMessage(context.Background())
				if err != nil { return }
				<<println~count>>(string(m.Key))
				r.CommitMessages(context.Background(), m)
			}
		}`)

	test("curried registration", `package main;
		type Bus struct{ handlers []func(string) error }
		func (b *Bus) On(h func(string) error) { b.handlers = append(b.handlers, h) }
		func count(id string) error { _, err := db.Exec("UPDATE items SET n = <<1~n + 1>> WHERE id = $1", id); return err }
		func install(*sql.DB) func(func(func(string) error)) { return func(on func(func(string) error)) { on(count) } }
		func main() {
			bus := new(Bus)
			install(db)(bus.On)
			in, _ := ch.Consume("q", "", false, false, false, false, nil)
			for d := range in { for _, h := range bus.handlers { h(string(d.Body)) }; d.Ack(false) }
		}`)

	test("instances of a generic type", `package main;
		type Stage[T any] struct{ run func(string) error }
		func (s *Stage[T]) Do(id string) error { return s.run(id) }
		func count(id string) error { _, err := db.Exec("UPDATE items SET n = n + 1 WHERE id = $1", id); return err }
		var counting, idle = &Stage[int]{run: count}, &Stage[bool]{run: func(string) error { return nil }}
		func main() {
			counting.Do("start")
			in, _ := ch.Consume("q", "", false, false, false, false, nil)
			for d := range in { <<idle~counting>>.Do(string(d.Body)); d.Ack(false) }
		}`)
}
