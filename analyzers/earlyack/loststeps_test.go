package earlyack

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

const stepDeclarations = `
func credit(id string) error { _, err := db.Exec("UPDATE wallets SET cents = cents + 5 WHERE id = $1", id); return err }
type user struct{ name string }
func find(id string) (*user, error) {
	var u user
	if err := db.QueryRow("SELECT name FROM users WHERE id = $1", id).Scan(&u.name); err != nil { return nil, err }
	return &u, nil
}
`

// afterWork returns a handler that runs body after an effect has succeeded.
func afterWork(body string) string {
	return `func Setup() { Subscribe(func(id string) error { if err := save(id); err != nil { return err }; ` + body + `; return nil }) }`
}

// stepAnswers returns "lost" for each step of src that loses a write.
func stepAnswers(t *testing.T, src string) (answers []string) {
	c := newChecker(check.NewPass(Name, enginetest.BuildWith(t, settings, declarations+stepDeclarations+src).Result))
	for _, f := range c.redeliverable() {
		for _, w := range c.subjectsOf(f) {
			if s, ok := c.lostStep(w); ok && s.droppedWrite().Effect != nil {
				answers = append(answers, "lost")
			}
		}
	}
	return answers
}

func TestLostSteps(t *testing.T) {
	for _, src := range []string{
		afterWork(`if err := credit(id); err != nil { <<println()~return err>> }`),
		afterWork(`if credit(id) != nil { <<println()~return ship(id)>> }`),
		afterWork(`if err := credit(id); err == sql.ErrNoRows { println() } <<~else { return err }>>`),
		afterWork(`<<~go >>grant(id)`) + `
			func grant(id string) { if credit(id) != nil { println() } }`,
		afterWork(`u, err := find(id); if err != nil { return <<nil~err>> }; if err := credit(u.name); err != nil { return err }`),
		afterWork(`u, _ := find(id); if u <<==~!=>> nil { return nil }; if err := credit(id); err != nil { return err }`),
		afterWork(`if <<~_, >>err := run(id); err != nil { println() }`) + `
			var text func() string
			func run(id string) (<<~*user, >>error) { _, err := db.Exec(text(), id); return <<~nil, >>err }`,
		afterWork(`_ = credit(id); <<~return sql.ErrNoRows;>> println()`),
		afterWork(`<<~tx, _ := db.Begin();>> <<db~tx>>.Exec("UPDATE wallets SET cents = cents + 5 WHERE id = $1", id); <<~return tx.Commit()>>`),
		afterWork(`for range id { u, err := find(id); if err != nil { <<continue~return err>> }; if err := credit(u.name); err != nil { return err } }`),
		afterWork(`var err error; for range 3 { if err = credit(id); err == nil { break } }; if err != nil { <<println()~return err>> }`),
		afterWork(`var g errgroup.Group; g.Go(func() error { if credit(id) != nil { println() }; return nil }); <<g.Wait()~>>`),
		`func Run() { in, _ := ch.Consume("in", "", true, false, false, false, nil); for m := range in { apply(m.MessageId) } }
			func apply(id string) <<error~>> { if credit(id) != nil { println() }; return <<nil~>> }`,
		afterWork(`if ok, _ := charge(id); !ok { return <<nil~sql.ErrNoRows>> }`) + `
			func charge(id string) (bool, error) { _, err := db.Exec("UPDATE wallets SET cents = cents - 5 WHERE id = $1", id); return err == nil, err }`,
		consume(`if save(id) != nil { continue }; if credit(id) != nil { <<println()~continue>> }; m.Ack(false)`),
	} {
		enginetest.NearMiss(t, "lost", src, stepAnswers)
	}
}

// Each program has a finding. Its near miss has none, and gives the named reason instead.
func TestSideSteps(t *testing.T) {
	const (
		settle = `; m.Ack(false)`
		first  = `if save(id) != nil { continue };`
		call   = `if grant(id) != nil { continue }` + settle
		logged = `if credit(id) != nil { println() }`
		inTx   = `func grant(id string) error {
			tx, _ := db.Begin(); defer tx.Rollback()
			if _, err := tx.Exec("UPDATE wallets SET cents = 5 WHERE id = ?", id); err != nil { `
		commit = ` }; return tx.Commit() }; var _ = pq.CopyIn;`
	)
	for _, test := range []struct{ reason, settings, src string }{
		{"error-ignored", "<<topics: {in: {delivery: required, reason: r}}~>>", consume(first + logged + settle)},
		{"error-ignored", "", consume(first+`<<if grant(id) != nil { continue }~grant(id)>>`+settle) + `func grant(id string) error { ` + logged + `; return nil }`},
		{"error-ignored", "", consume(first+call) + `func grant(id string) error { if credit(id) != nil { <<return nil~println()>> }; return ship(id) }`},
		{"error-ignored", "", consume(first+call) + `func grant(id string) error {
			<<~if err := ship(id); err != nil { return err }>>; u, err := find(id); if err != nil { return nil }; return credit(u.name) }`},
		{"error-ignored", "", consume(first+call) + `func tell(id string) { _ = ship("all") }
			func grant(id string) error { ` + logged + `; <<tell(id); return nil~_, err := db.Exec("DELETE FROM holds WHERE id = $1", id); return err>> }`},
		{"error-ignored", "", consume(`if ch.Publish("", "q", false, false, amqp.Publishing{}) != nil { continue }; if <<stamp~ship>>(id) != nil { println() }`+settle) + `
			func stamp(id string) error { _, err := db.Exec("INSERT INTO holders (id) VALUES ($1)", id); return err }`},
		{"telemetry-name", "", consume(`if grant(id) != nil { println() }`+settle) + `func grant(id string) error {
			_, err := db.Exec("UPDATE <<runs~heartbeats>> SET state = 'done', heartbeat = 1 WHERE id = $1", id)
			return err }`},
		// A commit is never optional.
		{"ack-after-effects", "", consume(first+call) + `func grant(id string) error {
			tx, err := db.Begin(); if err != nil { return err }
			defer func() { if err != nil { tx.Rollback() } }()
			if _, err = tx.Exec("DELETE FROM holds WHERE id = $1", id); err != nil { return err }
			if err = tx.Commit(); err != nil { return <<nil~err>> }; return nil }`},
		// On PostgreSQL a failed statement fails the commit, if that is reached.
		{"ack-after-effects", "", consume(call) + inTx + `println()` + commit + `<<var _ mysql.Config~>>`},
		{"ack-after-effects", "", consume(call) + inTx + `<<return nil~println()>>` + commit},
	} {
		enginetest.NearMiss(t, "finding", test.settings+"\f"+test.src, func(t *testing.T, both string) (codes []string) {
			settings, src, _ := strings.Cut(both, "\f")
			pass := check.NewPass(Name, enginetest.BuildWith(t, settings, declarations+stepDeclarations+src).Result)
			Run(pass)
			for _, r := range pass.Results() {
				codes = append(codes, r.Reasons[0].ID())
			}
			if !slices.Contains(codes, "finding") && !slices.Contains(codes, test.reason) {
				t.Errorf("got %q, want %s", codes, test.reason)
			}
			return codes
		})
	}
}
