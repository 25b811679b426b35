package earlyack

import (
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

const stepDeclarations = `
func credit(id string) error { _, err := db.Exec("UPDATE wallets SET cents = cents + 5 WHERE id = $1", id); return err }
func drop(id string) error { _, err := db.Exec("DELETE FROM carts WHERE id = $1", id); return err }
type user struct{ name string }
func find(id string) (*user, error) {
	var u user
	if err := db.QueryRow("SELECT name FROM users WHERE id = $1", id).Scan(&u.name); err != nil { return nil, err }
	return &u, nil
}
func Mail(id string) error
`

// afterWork returns a handler that runs body after an effect has succeeded.
func afterWork(body string) string {
	return `func Setup() { Subscribe(func(id string) error { if err := save(id); err != nil { return err }; ` + body + `; return nil }) }`
}

// stepAnswers returns the case that exempts each step of src, or "lost" for a violation.
func stepAnswers(t *testing.T, src string) []string {
	program := enginetest.BuildWith(t, settings+"  p.Mail: {kind: side-effect}\n", declarations+stepDeclarations+src)
	c, _ := newChecker(check.NewPass(Name, program.Result))
	var cases []string
	for _, s := range c.findSteps() {
		if why := stepExemption(s); why.IsValid() {
			cases = append(cases, why.Case)
		} else {
			cases = append(cases, "lost")
		}
	}
	return cases
}

func TestLostSteps(t *testing.T) {
	for _, src := range []string{
		afterWork(`if err := credit(id); err != nil { <<println()~return err>> }`),
		afterWork(`if credit(id) != nil { <<println()~return ship(id)>> }`),
		afterWork(`if err := credit(id); err <<!= nil~== sql.ErrNoRows>> { println() }`),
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
		afterWork(`if err := Mail(id); err != nil { return err }; <<if err := credit(id); err != nil { return err }~>>; if ship(id) != nil { println() }`),
		afterWork(`if err := Mail(id); err != nil { return err }; if <<credit~ship>>(id) != nil { println() }`),
		`func Run() { in, _ := ch.Consume("in", "", true, false, false, false, nil); for m := range in { apply(m.MessageId) } }
			func apply(id string) <<error~>> { if credit(id) != nil { println() }; return <<nil~>> }`,
		consume(`if save(id) != nil { continue }; if credit(id) != nil { <<println()~continue>> }; m.Ack(false)`),
		`func Setup() { Subscribe(func(id string) error { <<~if err := save(id); err != nil { return err };>> if drop(id) != nil { println() }; _ = ship("all"); return nil }) }`,
		afterWork(`if ship(id) != nil { println() }; if _, err := db.Exec("UPDATE parcels SET <<note~sent>> = true WHERE id = $1", id); err != nil { return err }`),
	} {
		enginetest.NearMiss(t, "lost", src, stepAnswers)
	}
}

// Each exemption applies to its program, and the near miss of that program is a violation.
func TestStepExemptions(t *testing.T) {
	for name, src := range map[string]string{
		"loggingStep": afterWork(`if <<LogEvent~Reward>>(id) != nil { println() }`) + `
			func <<LogEvent~Reward>>(id string) error { return credit(id) }`,
		"preliminaryUpdate": `func Setup() { Subscribe(func(id string) error { if <<ship~credit>>(id) != nil { println() }; return save(id) }) }`,
		"triggeredStep":     `func Setup() { Subscribe(func(id string) error { u, err := find("all"); if err != nil { return err }; if credit(u.name<<~+id>>) != nil { println() }; return save("all") }) }`,
		"supersededStep":    afterWork(`if ship(id) != nil { println() }; if err := <<ship~credit>>(id); err != nil { return err }`),
		"recordOfCall":      afterWork(`if err := <<Mail~credit>>(id); err != nil { return err }; if ship(id) != nil { println() }`),
		"refusedStep": afterWork(`if ok, _ := charge(id); !ok { return <<sql.ErrNoRows~nil>> }`) + `
			func charge(id string) (bool, error) { _, err := db.Exec("UPDATE wallets SET cents = cents - 5 WHERE id = $1", id); return err == nil, err }`,
		"finalCleanup": afterWork(`if <<drop~credit>>(id) != nil { println() }`),
	} {
		name = "earlyack." + name
		enginetest.NearMiss(t, name, src, func(t *testing.T, src string) []string {
			got := stepAnswers(t, src)
			if !slices.Contains(got, name) && !slices.Contains(got, "lost") {
				t.Errorf("no violation among %q", got)
			}
			return got
		})
	}
}
