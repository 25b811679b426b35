package plan

import (
	"cmp"
	"go/types"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file describes the outboxes that a plan may use: the service's own, that of a recipe, or a generated one.

// An outboxUse holds the words for one kind of outbox.
type outboxUse struct {
	name string // "" for a new one
	// store is the imperative that stores the message, and code shows it.
	store, code string
	// create and relay are the steps before and after that, if it needs them.
	create, relay finding.PlanStep
	caution       string
}

// ownOutbox returns the outbox that the service has for a change, or nil.
func (p *planner) ownOutbox(change, send *facts.Operation) *outboxUse {
	if relay, writers, ok := p.flow.OwnOutbox(); ok {
		use := &outboxUse{name: relay.Table, store: "add a row to " + relay.Table}
		use.caution = "The relay at " + p.place(relay.Pos) + " must send the row to the same place in the same form, " +
			"and its table must be in the database of the write."
		if len(writers) > 0 {
			use.code = signature(writers[0])
		}
		if slices.ContainsFunc(writers, hasOrderedRelay) {
			use.caution += " If -fix has generated it, run deliverylint scaffold outbox first."
		}
		return use
	}
	switch { // These libraries can store a message in an SQL transaction.
	case !usesSQL(change):
	case p.pkg.Module.Imports("github.com/riverqueue/river") && len(send.OtherPublishes()) == 0: // its jobs keep no order
		return &outboxUse{name: "a job of River", store: "insert a job with InsertTx",
			relay: finding.PlanStep{Text: "Let the job's worker send the message, and return the broker's error. Jobs run in any order."}}
	case strings.HasPrefix(send.Library, "watermill"):
		return &outboxUse{name: "Watermill's SQL outbox", store: "publish through watermill-sql",
			relay: finding.PlanStep{Text: "Run Watermill's forwarder, which sends the stored messages with today's publisher."}}
	}
	return nil
}

// hasOrderedRelay reports whether the package of writer has Relay.RunInOrder. That is the only relay of
// the small outbox that -fix generates, which lacks headers until scaffold completes it.
func hasOrderedRelay(writer *types.Func) bool {
	relay := writer.Pkg().Scope().Lookup("Relay")
	return relay != nil && ssax.HasMember(relay.Type(), "RunInOrder")
}

// newOutbox returns an outbox to add to the store of a change.
func (p *planner) newOutbox(change *facts.Operation) *outboxUse {
	lib, use := catalog.TraitsOf(change.Library), &outboxUse{store: "store the message"}
	if !usesSQL(change) {
		use.create.Text = "Add an outbox to the store of the write."
		use.relay.Text = "Start one relay that sends the stored messages as today, oldest first, and removes each only after the broker has confirmed it. " +
			"A failed message must hold back the later ones with its key."
		use.caution = unconfirmedOutbox
		return use
	}
	if change.Library == gorm && !p.pkg.Module.Imports(gormV2) { // scaffold has no driver for the old gorm
		lib.Driver = ""
	}
	use.create = finding.PlanStep{Text: "Generate an outbox, and apply its migration:",
		Code: scaffoldCommand(p.pkg, finding.Outbox, " -broker custom -driver "+cmp.Or(lib.Driver, "sql"))}
	use.caution = when(lib.Driver == "", "The relay takes a pool of database/sql, and Enqueue a transaction of it. "+
		"If your library exposes none, run the INSERT of Enqueue in the library's transaction.")

	if databases := facts.Databases(p.pkg.Module); len(databases) > 1 {
		use.caution = strings.TrimSpace(use.caution + " The module has drivers for " + enumerate(databases) + ", but an outbox is generated for one. " +
			"If this write can run on another, generate one for each, with -db and -dir.")
	}
	use.code = "err = outbox.Enqueue(ctx, tx, outbox.Message{Topic: " + p.topic() + ", Key: <entity ID>, Payload: <body>})"

	mayFail := slices.Equal(facts.Databases(p.pkg.Module), []string{"sqlite"}) // its constructor has an error result
	use.relay = finding.PlanStep{Text: startInMain, Code: sendFunc("outbox") +
		"relay" + when(mayFail, ", err") + " := outbox.NewRelay(<the pool>, outbox.PublisherFunc(send))\n" +
		"go relay.Run(ctx) // first lower relay.Poll (250 ms) if the next request depends on a consumer's work"}
	return use
}

const startInMain = "Start the relay in main. Keep today's bytes, key and headers, and return the broker's error:"

// sendFunc returns the line that defines how the relay of an outbox package publishes.
func sendFunc(pkg string) string {
	return "send := func(ctx context.Context, m " + pkg + ".Message) error { return <send m.Payload to m.Topic> }\n"
}

// topic returns the topic of the finding's publish as a literal, or else a blank.
func (p *planner) topic() string {
	if p.f.Topic != "" && !strings.ContainsAny(p.f.Topic, "{/") && len(p.atFinding()) == 1 { // one constant, without an exchange
		return strconv.Quote(p.f.Topic)
	}
	return "<topic>"
}

const recipes = "https://github.com/deliverylint/deliverylint/blob/main/docs/recipes.md"

// recipeOutbox returns the outbox of the manual for the store of a change, or nil if it has none.
func (p *planner) recipeOutbox(change *facts.Operation) *outboxUse {
	store := catalog.TraitsOf(change.Library).Recipe
	if store == "" {
		return nil
	}
	pkg := either(change.Library == mongo, "mongooutbox", "dynamooutbox")
	message := pkg + ".Message{Topic: " + p.topic() + ", Key: <entity ID>, Version: <version>, Payload: <body>}"
	use := &outboxUse{store: "store the message"}
	use.create.Text = "Copy the package " + pkg + ", and set up its outbox as this page says: " + recipes + "#" + strings.ToLower(store)
	if change.Library == mongo {
		use.code = "err = box.Commit(ctx, func(ctx context.Context) (mongooutbox.Message, error) { // this is the transaction\n" +
			"\terr := <the writes, with this ctx>\n\treturn " + message + ", err\n})"
	} else {
		use.code = "err = box.Commit(ctx, " + message + ", <the writes, as items of the transaction>)"
		use.caution = unconfirmedOutbox
	}
	use.relay = finding.PlanStep{Text: startInMain, Code: sendFunc(pkg) +
		"go func() { for range time.Tick(<pause>) { if err := box.Drain(ctx, send); err != nil { log.Print(err) } } }()"}
	return use
}
