package outcomes

import (
	"fmt"
	"go/format"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"
)

// A kind says what a carrier does with a failure, and so where it can stand.
type kind int

const (
	pass   kind = iota // returns an error
	branch             // chooses between REFUSE, which jumps away, and PROCEED, its last statement
	exit               // ends the process before PROCEED; outermost only
	settle             // calls ACCEPT or REJECT from another function; outermost only
)

var kinds = map[string]kind{"pass": pass, "branch": branch, "exit": exit, "settle": settle}

// A carrier is a section of testdata/carriers.txtar or corners.txtar.
type carrier struct {
	name        string
	kind        kind
	body, decls string
}

// A role is a handler, relay or inbox with a hole for carriers.
type role struct {
	name      string
	parts     []string // sections of testdata/roles.txtar
	analyzers []string // those that judge it
	updates   bool     // it proceeds with an UPDATE, not with an ack

	params, args, work, proceed string
	reject                      string // the call that declines a message; empty if only a jump can
	jump                        string // the statement that skips proceed
	wrongJump                   string // optional: a jump after which the message is lost all the same
}

var roles = []role{
	{
		name: "amqp", parts: []string{"amqp", "save", "subscribe"}, analyzers: []string{"earlyack"},
		params: "d amqp.Delivery", args: "d", work: "s.save(d.MessageId)",
		proceed: "d.Ack(false)", reject: "d.Nack(false, true)", jump: "return",
	},
	{
		name: "kafka", parts: []string{"kafka", "save"}, analyzers: []string{"earlyack"},
		params: "m kafka.Message", args: "m", work: "s.save(string(m.Value))",
		proceed: "if err := r.CommitMessages(ctx, m); err != nil {\nreturn err\n}",
		jump:    returnError, wrongJump: "continue",
	},
	{
		name: "nsq", parts: []string{"nsq", "save"}, analyzers: []string{"earlyack"},
		params: "m *nsq.Message", args: "m", work: "s.save(string(m.Body))",
		proceed: "return nil", jump: returnError, wrongJump: "return nil",
	},
	{
		name: "middleware", parts: []string{"middleware", "save"}, analyzers: []string{"earlyack"},
		params: "inner handler, id string", args: "inner, id", work: "inner(id)",
		proceed: "return nil", jump: returnError, wrongJump: "return nil",
	},
	{
		name: "relay", parts: []string{"relay", "outbox"}, analyzers: []string{"outboxrelay"}, updates: true,
		params: "e event", args: "e", work: "s.send(e)",
		proceed: "s.mark(e)", reject: `log.Print("not sent")`, jump: "return",
	},
	{
		name: "batch", parts: []string{"batch", "outbox"}, analyzers: []string{"outboxrelay"}, updates: true,
		params: "e event", args: "e", work: "s.send(e)",
		proceed: "sent = append(sent, e.id)", jump: "continue",
	},
	{
		name: "inbox", parts: []string{"inbox", "subscribe"},
		analyzers: []string{"missinginbox", "checkthenact"}, updates: true,
		params: "tx *sql.Tx, id string", args: "tx, id", work: "claim(tx, id)",
		proceed: "credit(tx, id)", reject: `log.Print("not claimed")`, jump: "return",
	},
}

const returnError = `return errors.New("not done")`

// A program is a generated package.
type program struct {
	name     string
	role     role
	carriers []string // from the work outwards
	wrong    bool     // it was meant to proceed after a failure
	source   []byte
}

func (p program) String() string {
	return fmt.Sprintf("%s (%s: %s)", p.name, p.role.name, strings.Join(p.carriers, " > "))
}

// A generator composes programs.
type generator struct {
	carriers []carrier
	parts    map[string]string
	depth    int // the most carriers in one program
}

func newGenerator(t *testing.T, archive string, depth int) *generator {
	g := &generator{parts: make(map[string]string), depth: depth}
	for _, f := range readArchive(t, "roles") {
		g.parts[f.Name] = string(f.Data)
	}
	for _, f := range readArchive(t, archive) {
		prefix, name, _ := strings.Cut(f.Name, "/")
		k, ok := kinds[prefix]
		if !ok {
			t.Fatalf("carrier %s has an unknown kind", f.Name)
		}
		body, decls, _ := strings.Cut(strings.TrimSpace(string(f.Data)), "\n\n")
		g.carriers = append(g.carriers, carrier{name, k, body, decls})
	}
	return g
}

func readArchive(t *testing.T, name string) []txtar.File {
	archive, err := txtar.ParseFile("testdata/" + name + ".txtar")
	if err != nil {
		t.Fatal(err)
	}
	return archive.Files
}

// draw chooses a role and its carriers, from the work outwards.
// The pairs take turns at the outermost carrier, so that a small sample has them all.
func (g *generator) draw(random *rand.Rand, pair int) (role, []carrier) {
	outer := g.carriers[pair%len(g.carriers)]
	r := roles[random.IntN(len(roles))]
	for outer.kind == settle && r.reject == "" {
		r = roles[random.IntN(len(roles))]
	}
	var chain []carrier
	for inner := random.IntN(g.depth); len(chain) < inner; {
		if c := g.carriers[random.IntN(len(g.carriers))]; c.kind == pass || c.kind == branch {
			chain = append(chain, c)
		}
	}
	return r, append(chain, outer)
}

// program returns program n of a seed. Programs come in pairs: the even one is
// correct, and the odd one differs from it in one carrier or in the role's jump.
//
// Each inner carrier becomes a method that returns an error, and a call of that
// method is the work of the next. The outermost carrier fills the hole of the role.
func (g *generator) program(t *testing.T, seed uint64, n int) program {
	random := rand.New(rand.NewPCG(seed, uint64(n/2)))
	r, chain := g.draw(random, n/2)
	p := program{name: fmt.Sprintf("p%d", n), role: r, wrong: n%2 == 1}

	fault := -1 // the index of the wrong carrier, or len(chain) for the jump
	if p.wrong {
		places := len(chain)
		if r.wrongJump != "" && chain[len(chain)-1].kind != exit {
			places++
		}
		fault = random.IntN(places)
	}

	var decls []string
	work := r.work
	body := "if err := WORK; err != nil {\nlog.Print(err)\nREFUSE\n}\nPROCEED" // follows an outermost pass
	for i, c := range chain {
		c = c.form(i == fault)
		p.carriers = append(p.carriers, c.name)
		fill := strings.NewReplacer("WORK", work, "#", strconv.Itoa(i+1)).Replace
		if i == len(chain)-1 && c.kind != pass {
			body = fill(c.body)
		} else {
			statements := strings.NewReplacer("REFUSE", returnError, "PROCEED", "return nil").Replace(c.body)
			decls = append(decls, fill("func (s *service) step#(PARAMS) error {\n"+statements+"\n}"))
			work = fill("s.step#(ARGS)")
		}
		decls = append(decls, fill(c.decls))
	}
	if fault == len(chain) {
		r.jump = r.wrongJump
		p.carriers = append(p.carriers, "WRONG "+r.jump)
	}
	for _, part := range r.parts {
		decls = append(decls, strings.ReplaceAll(g.parts[part], "BODY", strings.ReplaceAll(body, "WORK", work)))
	}
	text := strings.NewReplacer(
		"#", strconv.Itoa(n), "PARAMS", r.params, "ARGS", r.args,
		"PROCEED", r.proceed, "REFUSE", strings.TrimSpace(r.reject+"\n"+r.jump),
		"ACCEPT", r.proceed, "REJECT", r.reject,
	).Replace(strings.Join(decls, "\n\n"))

	var err error
	p.source, err = format.Source(fmt.Appendf(nil, "package %s\nimport (\n%s\n)\n%s", p.name, imports(text), text))
	if err != nil {
		t.Fatalf("%s: %v\n%s", p, err, text)
	}
	return p
}

var alternatives = regexp.MustCompile(`\{\{(.*?)\|\|\|(.*?)\}\}`)

// form returns the correct or the wrong form of c.
func (c carrier) form(wrong bool) carrier {
	choice := "$1"
	if wrong {
		choice, c.name = "$2", "WRONG "+c.name
	}
	c.body = alternatives.ReplaceAllString(c.body, choice)
	c.decls = alternatives.ReplaceAllString(c.decls, choice)
	return c
}

// packages are those that a program may use, by name.
var packages = map[string]string{
	"amqp":     "github.com/rabbitmq/amqp091-go",
	"asynq":    "github.com/hibiken/asynq",
	"atomic":   "sync/atomic",
	"bytes":    "bytes",
	"cmp":      "cmp",
	"context":  "context",
	"errgroup": "golang.org/x/sync/errgroup",
	"errors":   "errors",
	"events":   "github.com/aws/aws-lambda-go/events",
	"fmt":      "fmt",
	"http":     "net/http",
	"io":       "io",
	"json":     "encoding/json",
	"kafka":    "github.com/segmentio/kafka-go",
	"lambda":   "github.com/aws/aws-lambda-go/lambda",
	"list":     "container/list",
	"log":      "log",
	"maps":     "maps",
	"nsq":      "github.com/nsqio/go-nsq",
	"pgx":      "github.com/jackc/pgx/v5",
	"reflect":  "reflect",
	"runtime":  "runtime",
	"sarama":   "github.com/IBM/sarama",
	"slices":   "slices",
	"sql":      "database/sql",
	"strings":  "strings",
	"sync":     "sync",
	"time":     "time",
}

// imports returns the import specs that text needs.
func imports(text string) string {
	var specs []string
	for name, path := range packages {
		if regexp.MustCompile(`\b` + name + `\.[A-Z]`).MatchString(text) {
			specs = append(specs, fmt.Sprintf("%s %q", name, path))
		}
	}
	slices.Sort(specs)
	return strings.Join(specs, "\n")
}
