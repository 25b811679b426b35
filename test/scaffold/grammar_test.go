package scaffold_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
)

// This file is the grammar of control flow for TestDifferential. It generates functions in which
// conditions, switches, loops, retries, deferred functions and early returns surround a write.

// A grammar maps each symbol to its alternatives. In an alternative, <symbol> stands for one of
// those, and <symbol:text> also replaces each @ in it by text. The macros of a dialect run on s.db,
// or on tx if they follow IN.
type grammar map[string][]string

// A family is the input for one fix that adds a transaction.
type family struct {
	name    string
	drivers []string
	// scaffolds holds the arguments of the scaffold commands that precede the fix.
	scaffolds []string
	// rules replace those of controlFlow. They must define <finish>.
	rules grammar
	// fixed matches the text of a function that the fix has edited.
	fixed string
	// handles is set if the functions are message handlers. A handler that returns an error may
	// store less than before, since it gets the message again.
	handles bool
}

var families = []family{
	{
		name: "claim", drivers: []string{"sql"}, scaffolds: []string{"inbox -dir inbox"},
		rules: grammar{"finish": {"<append>"}, "body": {"<work>"}, "insert": {`"INSERT INTO entries (id) VALUES (?)", id`}, "store": {"s.add"}},
		fixed: `inbox\.(Do|Once)\(`, handles: true,
	},
	{
		name: "stored", drivers: []string{"pgx"},
		rules: grammar{
			"body":   {"<work>"},
			"write":  slices.Concat(controlFlow["write"][2:], controlFlow["write"][3:5]),
			"steps":  {"", "", "<step>\n"},
			"finish": {"<publish>", controlFlow["publish"][0], controlFlow["publish"][2]},
			// On a shared subject, one declined function would rule out the fix of all others, whose messages it could overtake.
			"send": {`s.events.PublishTo(ctx, "orders.NAME", fmt.Sprint(id, "/", n))`},
		},
		fixed: `enqueue\w+\(`,
	},
	{
		name: "record", drivers: []string{"sql"},
		rules: grammar{
			"body": {"{\nvar seen bool\nif err := ROW(\"SELECT EXISTS (SELECT 1 FROM orders WHERE id = ?)\", id).Scan(&seen); err != nil {\n<fail:err>\n}\n" +
				"if seen {\n<success>\n}\nn := e.N\n<steps><append>\n<steps><finish>\n<success>\n}"},
			"steps":  {"", "", "<step>\n"},
			"finish": {"if EXEC(<insert>); err != nil {\n<fail:err>\n}"},
		},
		fixed: `tx\.ExecContext\(ctx, "INSERT INTO orders \(id\) VALUES \(\$1\)", id\)`, handles: true,
	},
}

// controlFlow generates <body>, for a function with the variables s, ctx, e and id. Every <write>
// declares n and err.
var controlFlow = grammar{
	"body": {"<work>", "<work>", "<work>", "<work>", "<work>", "<each>", "<attempts>"},
	"work": {"<write>\n<steps><finish>\n<rest>"},
	"each": {"for _, id := range []string{id + \"a\", id + \"b\"} {\nn, err := <store>(ctx, id)\n<next>\n<finish in loop>\n}\n<success>"},
	"attempts": {
		"{\nvar err error\nfor range 3 {\nerr = <attempt>\nif <settled> {\nbreak\n}\n}\n<leave:err>\n}",
		"for range 3 {\nerr := <attempt>\nif <settled> {\n<leave:err>\n}\n}\n<fail:errConflict>",
		"for range 3 {\nerr := <attempt>\nif isConflict(err) {\ncontinue\n}\n<leave:err>\n}\n<fail:errConflict>",
	},
	"attempt": {"s.withTx(ctx, func(ctx context.Context) error {\nif err := s.placeInTx(ctx, id); <stops> {\nreturn err\n}\n" +
		"if e.B && s.firstAttempt(id) {\nreturn errConflict\n}\nreturn s.events.Publish(ctx, id)\n})"},
	"settled": {"!isConflict(err)", "!errors.Is(err, errConflict)", "err == nil || !isConflict(err)"},

	"insert": {`"INSERT INTO orders (id) VALUES (?)", id`},
	"store":  {"s.place"},
	"write": {
		"n, err := <store>(ctx, id)\n<check>",
		"n, err := <store>(ctx, id)\n<check>",
		"n := e.N\nif EXEC(<insert>); <stops> {\n<leave:err>\n}",
		"n := e.N\nif EXEC(<insert>); err != nil {\n<fail:err>\n}",
		"n := e.N\nBEGIN\n<plain check>\ndefer ROLLBACK\nif IN EXEC(<insert>); <stops> {\n<leave:err>\n}\nif err := COMMIT; err != nil {\n<fail:err>\n}",
		"n := e.N\nif err := s.inTx(ctx, func(tx TX) error {\nif IN EXEC(<insert>); <stops> {\nreturn err\n}\nif <cond> {\nreturn errSkip\n}\nreturn nil\n}); <stops> {\n<leave:err>\n}",
	},

	"cond":        {"e.A", "!e.B", "e.N == 1", "e.A && e.N > 0", "e.B || e.N == 2"},
	"stops":       {"err != nil", "err != nil", "err != nil || <cond>", "(<cond>) || err != nil", "!(err == nil && !(<cond>))"},
	"plain check": {"if err != nil {\n<fail:err>\n}", "if err != nil {\n<fail:fmt.Errorf(\"storing: %w\", err)>\n}"},
	"check": {
		"<plain check>", "<plain check>",
		"if <stops> {\n<leave:err>\n}",
		"switch {\ncase err != nil, <cond>:\n<leave:err>\n}",
		"switch {\ncase errors.Is(err, errSkip):\n<success>\ncase err != nil:\n<fail:err>\n}",
		"if err != nil && (<cond>) {\n<success>\n}\n<plain check>",
		"if err != nil {\n<note>\n<fail:err>\n}",
		"if err != nil {\nlog.Print(err)\n}",
	},
	"next": {
		"<plain check>",
		"if err != nil {\nlog.Print(err)\ncontinue\n}",
		"if err != nil {\nlog.Print(err)\ncontinue\n}\nif <cond> {\n<jump>\n}",
		"if <stops> {\n<jump>\n}",
	},
	"jump": {"continue", "continue", "break"},

	"steps": {"", "<step>\n", "<step>\n", "<step>\n<step>\n"},
	"step": {
		"if <cond> {\n<success>\n}",
		"if <cond> {\n<fail:<sentinel>>\n}",
		"switch e.N {\ncase 0:\n<success>\ncase 1:\n<fail:<sentinel>>\n}",
		"for i := range 3 {\nif i == e.N {\n<jump>\n}\nif i == 2 && e.A {\n<success>\n}\nn += i\n}",
		"if err := <lookup>; !errors.Is(err, NOROWS) {\n<leave:err>\n}",
		"if err := <lookup>; err != nil {\n<fail:err>\n}",
		"if err := <lookup>; errors.Is(err, NOROWS) {\n<success>\n} else if err != nil {\n<fail:err>\n}",
		"if err := s.<refusal>(ctx, id, <cond>); <stops> {\n<leave:err>\n}",
		"if err := s.<refusal>(ctx, id, <cond>); err != nil && !errors.Is(err, errSkip) {\n<fail:err>\n}",
		"<append>",
		"if EXEC(<duplicate>); err != nil {\nn++\n}",
		"defer func() { s.trace(id, n) }()",
		"<taken>",
	},
	// The key is always a duplicate, which a branch, a filter or a callee forgives.
	"taken": {
		"if EXEC(<duplicate>); err != nil {\n<leave:ignoreDuplicate(err)>\n}",
		"if EXEC(<duplicate>); err != nil {\nif isDuplicate(err) {\n<success>\n}\n<fail:err>\n}",
		"if err := ignoreDuplicate(s.take(ctx)); err != nil {\n<fail:err>\n}",
		"if err := s.<forgiver>(ctx); err != nil {\n<fail:err>\n}",
		"if err := s.<forgiver>(ctx); err != nil {\n<fail:err>\n}",
	},
	"duplicate": {`"INSERT INTO orders (id) VALUES ('taken')"`},
	"forgiver":  {"takeFiltered", "takeReassigned", "takeDeferred", "takeByPointer"},
	"sentinel":  {"errSkip", "errDenied", `errors.New("invalid")`},
	// The key is present for some inputs.
	"lookup":  {`ROW("SELECT id FROM orders WHERE id = ?", e.Key).Scan(new(string))`},
	"refusal": {"countAndRefuse", "abandon", "decline"},
	"append":  {"if EXEC(\"INSERT INTO entries (id) VALUES (?)\", id + \"/\" + names[n%3]); err != nil {\n<fail:err>\n}"},
	"note":    {`_ = s.note(ctx, id)`},

	"send": {`s.events.Publish(ctx, fmt.Sprint(id, "/", n))`},
	"publish": {
		"if err := <send>; err != nil {\n<fail:err>\n}",
		"if err := <send>; <stops> {\n<leave:err>\n}",
		"if err := <send>; err != nil {\nlog.Print(err)\n}",
		"if <cond> {\n<leave:<send>>\n}",
		"switch e.N {\ncase 0, 1:\nif err := <send>; err != nil {\n<fail:err>\n}\ncase 2:\n<success>\n}",
		"for range 3 {\nif err := <send>; !errors.Is(err, context.DeadlineExceeded) {\n<leave:err>\n}\n}",
	},
	"finish in loop": {"if err := <send>; err != nil {\nlog.Print(err)\ncontinue\n}", "<finish>"},
	"rest": {
		"<success>", "<success>",
		"s.trace(id, n)\n<success>",
		"<fail:<sentinel>>",
		"<leave:<lookup>>",
	},
}

// A signature is a way to report the outcome of a function. Its rules define <success>, <fail> for an
// error that is not nil, <leave> for one that may be, and the <prologue>.
type signature struct {
	results string
	rules   grammar
	// call returns the outcome of NAME as a string.
	call string
}

const clearsSkip = "defer func() {\nif errors.Is(err, errSkip) {\nerr = nil\n}\n}()\n"

// The first three signatures are those of handlers.
var signatures = []signature{
	{"error", grammar{
		"success": {"return nil"}, "fail": {"return @"}, "leave": {"return @"},
		"prologue": {"", "", "s.mu.Lock()\ndefer s.mu.Unlock()\n"},
	}, "fmt.Sprint(s.NAME(ctx, e))"},
	{"(err error)", grammar{
		"success": {"return nil"}, "fail": {"return @"}, "leave": {"return @"},
		"prologue": {"", clearsSkip, clearsSkip},
	}, "fmt.Sprint(s.NAME(ctx, e))"},
	{"(err error)", grammar{
		"success": {"return nil"}, "fail": {"return @"}, "leave": {"return @"},
		"prologue": {"defer clearDuplicate(&err)\n"},
		"step":     {"if err := s.take(ctx); err != nil {\nreturn err\n}", "if EXEC(<duplicate>); err != nil {\nreturn err\n}", "<append>"},
	}, "fmt.Sprint(s.NAME(ctx, e))"},
	{"(int, error)", grammar{
		"success": {"return e.N, nil", "return 0, nil"}, "fail": {"return 0, @", "return -1, @"}, "leave": {"return e.N, @", "return 0, @"},
		"prologue": {""},
	}, "fmt.Sprint(s.NAME(ctx, e))"},
	{"(total int, err error)", grammar{
		"success": {"return e.N, nil", "return total, nil"}, "fail": {"return total, @"}, "leave": {"return e.N, @"},
		"prologue": {"total = 7\n", clearsSkip},
	}, "fmt.Sprint(s.NAME(ctx, e))"},
	{"", grammar{
		"success":  {"return", "e.W.WriteHeader(http.StatusAccepted)\nreturn"},
		"fail":     {"http.Error(e.W, (@).Error(), http.StatusConflict)\nreturn", "http.Error(e.W, (@).Error(), http.StatusConflict)\nreturn", "log.Print(@)\nreturn"},
		"leave":    {"if err := @; err != nil {\nhttp.Error(e.W, err.Error(), http.StatusConflict)\n}\nreturn"},
		"prologue": {""},
	}, "reply(func(w http.ResponseWriter) {\ne.W = w\ns.NAME(ctx, e)\n})"},
}

// symbol matches a use of a symbol whose argument has been expanded.
var symbol = regexp.MustCompile(`<([a-z ]+)(?::([^<>]*))?>`)

// expand replaces the symbols in text. The first grammar that has a symbol defines it.
func expand(r *rand.Rand, text string, grammars ...grammar) string {
	for symbol.MatchString(text) {
		text = symbol.ReplaceAllStringFunc(text, func(use string) string {
			match := symbol.FindStringSubmatch(use)
			for _, g := range grammars {
				if alternatives := g[match[1]]; alternatives != nil {
					return strings.ReplaceAll(alternatives[r.IntN(len(alternatives))], "@", match[2])
				}
			}
			panic("no rule for " + use)
		})
	}
	return text
}

var inTx = regexp.MustCompile(`IN (EXEC|ROW)\(("[^"]*"[^)]*)\)`)

// spellAll expands the macros of text for the pool, and those that follow IN for the transaction.
func (d dialect) spellAll(text string) string {
	text = inTx.ReplaceAllStringFunc(text, func(use string) string { return d.spell(strings.TrimPrefix(use, "IN "), "tx") })
	return d.spell(text, "s.db")
}

// generate returns n functions of the family, each of which registers itself.
func (f family) generate(r *rand.Rand, d dialect, n int) (flows []flow) {
	choices, doc := signatures, ""
	if f.handles {
		// Most handlers with the third signature must be declined, so it comes less often.
		choices, doc = slices.Concat(signatures[:2], signatures[:3]), "//deliverylint:handler broker=amqp ack=return on-error=redeliver message=1\n"
	}
	for i := range n {
		name, sig := fmt.Sprint("f", i), choices[i%len(choices)]
		code := doc + "func (s *Service) NAME(ctx context.Context, e Event) " + sig.results + " {\nid := e.ID\n<prologue><body>\n}\n\n" +
			"func init() {\nflows[\"NAME\"] = func(s *Service, ctx context.Context, e Event) string {\nreturn " + sig.call + "\n}\n}\n"
		code = strings.ReplaceAll(expand(r, code, f.rules, sig.rules, controlFlow), "NAME", name)
		flows = append(flows, flow{name: name, code: d.spellAll(code)})
	}
	return flows
}

// controlHelpers are the functions that the grammar calls.
const controlHelpers = `
func (s *Service) inTx(ctx context.Context, f func(TX) error) error {
` + begin + `if err := f(tx); err != nil {
return err
}
return COMMIT
}

type txKey struct{}

func (s *Service) withTx(ctx context.Context, f func(context.Context) error) error {
` + begin + `if err := f(context.WithValue(ctx, txKey{}, tx)); err != nil {
return err
}
return COMMIT
}

func (s *Service) placeInTx(ctx context.Context, id string) error {
tx := ctx.Value(txKey{}).(TX)
IN EXEC("INSERT INTO orders (id) VALUES (?)", id)
return err
}

func (s *Service) place(ctx context.Context, id string) (int, error) {
EXEC("INSERT INTO orders (id) VALUES (?)", id)
return len(id), err
}

func (s *Service) add(ctx context.Context, id string) (int, error) {
EXEC("INSERT INTO entries (id) VALUES (?)", id)
return len(id), err
}

func (s *Service) note(ctx context.Context, id string) error {
EXEC("INSERT INTO entries (id) VALUES (?)", id + "/noted")
return err
}

func (s *Service) take(ctx context.Context) error {
EXEC("INSERT INTO orders (id) VALUES ('taken')")
return err
}

func (s *Service) takeFiltered(ctx context.Context) error {
err := s.take(ctx)
return ignoreDuplicate(err)
}

func (s *Service) takeReassigned(ctx context.Context) error {
err := s.take(ctx)
err = ignoreDuplicate(err)
return err
}

func (s *Service) takeDeferred(ctx context.Context) (err error) {
defer func() { err = ignoreDuplicate(err) }()
return s.take(ctx)
}

func (s *Service) takeByPointer(ctx context.Context) (err error) {
defer clearDuplicate(&err)
return s.take(ctx)
}

// countAndRefuse keeps its write, even if it returns an error.
func (s *Service) countAndRefuse(ctx context.Context, id string, refuse bool) error {
if EXEC("INSERT INTO entries (id) VALUES (?)", id + "/counted"); err != nil {
return err
}
switch {
case refuse:
return errSkip
}
return nil
}

// abandon may roll its write back without an error.
func (s *Service) abandon(ctx context.Context, id string, refuse bool) error {
` + begin + `if IN EXEC("INSERT INTO entries (id) VALUES (?)", id + "/tried"); err != nil || refuse {
return err
}
return COMMIT
}

// decline may roll its write back with an error.
func (s *Service) decline(ctx context.Context, id string, refuse bool) error {
` + begin + `if IN EXEC("INSERT INTO entries (id) VALUES (?)", id + "/declined"); err != nil {
return err
}
if refuse {
return errSkip
}
return COMMIT
}
`
