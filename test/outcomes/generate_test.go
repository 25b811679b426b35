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
	// mayProceedFirst reports whether the fault of its wrong programs is that they proceed before the work.
	mayProceedFirst bool
	updates         bool // it proceeds with an UPDATE, not with an ack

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

// taskRoles are the roles for tasks.txtar. They add a handler that may acknowledge first, and one that
// relies on a redelivery for a publish after its write.
var taskRoles = append(slices.Clone(roles),
	role{
		name: "early", parts: []string{"amqp", "save", "subscribe"}, analyzers: []string{"earlyack"},
		params: "d amqp.Delivery", args: "d", work: "s.save(d.MessageId)",
		proceed: "d.Ack(false)", reject: "d.Nack(false, true)", jump: "return", mayProceedFirst: true,
	},
	role{
		name: "announce", parts: []string{"announce", "subscribe"}, analyzers: []string{"publishoutsidetx"},
		params: "id string", args: "id", work: "s.send(id)",
		proceed: "return nil", jump: returnError, wrongJump: "return nil",
	},
)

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
	roles    []role
	depth    int // the most carriers in one program
	// nests makes each program use that many, and half of them write each carrier inside the next.
	nests bool
}

func newGenerator(t *testing.T, archive string, depth int) *generator {
	g := &generator{parts: make(map[string]string), roles: roles, depth: depth}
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
	r := g.roles[random.IntN(len(g.roles))]
	for outer.kind == settle && r.reject == "" {
		r = g.roles[random.IntN(len(g.roles))]
	}
	var chain []carrier
	inner := random.IntN(g.depth)
	if g.nests {
		inner = g.depth - 1
	}
	for len(chain) < inner {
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

	inlines := g.nests && random.IntN(2) == 0
	fault := -1 // the index of the wrong carrier, or len(chain) for the jump
	if p.wrong && !r.mayProceedFirst {
		places := len(chain)
		if r.wrongJump != "" && chain[len(chain)-1].kind != exit {
			places++
		}
		fault = random.IntN(places)
	}

	var decls []string
	work := r.work
	body := "if err := WORK; err != nil {\nlog.Print(err)\nREFUSE\n}\nPROCEED" // follows an outermost pass
	if p.wrong && r.mayProceedFirst {
		body = "PROCEED\nif err := WORK; err != nil {\nlog.Print(err)\n}"
	}
	for i, c := range chain {
		c = c.form(i == fault)
		p.carriers = append(p.carriers, c.name)
		fill := strings.NewReplacer("WORK", work, "#", strconv.Itoa(i+1)).Replace
		switch isOutermost := i == len(chain)-1; {
		case isOutermost && c.kind != pass:
			body = fill(c.body)
		case inlines && !isOutermost:
			work = fill("func() error {\n" + c.body + "\n}()")
		default:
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
	"amqp":         "github.com/rabbitmq/amqp091-go",
	"ants":         "github.com/panjf2000/ants/v2",
	"asynq":        "github.com/hibiken/asynq",
	"atomic":       "sync/atomic",
	"backoff":      "github.com/cenkalti/backoff/v5",
	"bytes":        "bytes",
	"cache":        "github.com/patrickmn/go-cache",
	"cmp":          "cmp",
	"concpool":     "github.com/sourcegraph/conc/pool",
	"context":      "context",
	"errgroup":     "golang.org/x/sync/errgroup",
	"errors":       "errors",
	"events":       "github.com/aws/aws-lambda-go/events",
	"fmt":          "fmt",
	"gobreaker":    "github.com/sony/gobreaker",
	"goretry":      "github.com/sethvargo/go-retry",
	"http":         "net/http",
	"io":           "io",
	"json":         "encoding/json",
	"kafka":        "github.com/segmentio/kafka-go",
	"lambda":       "github.com/aws/aws-lambda-go/lambda",
	"list":         "container/list",
	"lo":           "github.com/samber/lo",
	"log":          "log",
	"lru":          "github.com/hashicorp/golang-lru/v2",
	"maps":         "maps",
	"multierror":   "github.com/hashicorp/go-multierror",
	"nsq":          "github.com/nsqio/go-nsq",
	"pgx":          "github.com/jackc/pgx/v5",
	"pond":         "github.com/alitto/pond/v2",
	"rate":         "golang.org/x/time/rate",
	"reflect":      "reflect",
	"retry":        "github.com/avast/retry-go/v4",
	"runtime":      "runtime",
	"sarama":       "github.com/IBM/sarama",
	"semaphore":    "golang.org/x/sync/semaphore",
	"singleflight": "golang.org/x/sync/singleflight",
	"slices":       "slices",
	"sql":          "database/sql",
	"strings":      "strings",
	"subscription": "github.com/stripe/stripe-go/v82/subscription",
	"sync":         "sync",
	"time":         "time",
}

// imports returns the import specs that text needs.
func imports(text string) string {
	var specs []string
	for name, path := range packages {
		if strings.Contains(text, name+".") && regexp.MustCompile(`\b`+name+`\.[A-Z]`).MatchString(text) {
			specs = append(specs, fmt.Sprintf("%s %q", name, path))
		}
	}
	slices.Sort(specs)
	return strings.Join(specs, "\n")
}
