package plan

import (
	"cmp"
	"embed"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// examples has a file for each library. The go command ignores the directory, so that the linter
// does not depend on those libraries; TestRepairExamples in package analysistest checks it.
//
//go:embed _examples
var examples embed.FS

// A store says which examples fit a library.
type store struct {
	// example names their file. For an SQL library it is also the value of scaffold's -driver flag.
	example string
	isNoSQL bool
}

// stores is keyed by the names of the catalog.
var stores = map[string]store{
	"database/sql":  {example: "sql"},
	"sqlx":          {example: "sql"},
	"pgx":           {example: "pgx"},
	"gorm":          {example: "gorm"},
	"gorm-gen":      {example: "gorm"},
	"bun":           {example: "bun"},
	"mongo-driver":  {example: "mongo", isNoSQL: true},
	"dynamodb":      {example: "dynamodb", isNoSQL: true},
	"guregu-dynamo": {example: "dynamodb", isNoSQL: true},
	"ddb":           {example: "dynamodb", isNoSQL: true},
	"go-redis":      {isNoSQL: true},
}

// store returns the store of the finding's write, which is zero for a library that stores lacks.
func (p *planner) store() store {
	library := p.f.Store
	for _, c := range slices.Concat(p.f.Chains...) {
		isEffect := p.f.Check != nil && c.Pos == p.f.Check.Effect // rather than its record, which may be in a cache
		if c.Store != "" && (library == "" || isEffect) {
			library = c.Store
		}
	}
	return stores[library]
}

// showExample adds the example that fits the finding best.
func (p *planner) showExample() {
	switch rule := p.f.Rule; {
	case rule == rulename.PublishOutsideTx:
		p.showOutbox()
	case p.f.ClaimsByStatus() && !p.store().isNoSQL:
		p.showForStore("Its first statement replaces the handler's other changes of the status, including one to a state such as processing.", "settle")
	case p.needsClaim():
		p.showClaim()
	case rule == rulename.AssignState:
		remark := "If the message has no version or time, exclude the states that can only come later instead."
		if !p.store().isNoSQL {
			remark += " Such a condition is `status NOT IN ('shipped', 'refunded')`. In an upsert, it goes in a WHERE after DO UPDATE SET."
		}
		p.showForStore(remark, "setStatus")
	case rule == rulename.EarlyAck && p.f.Category != category.OutOfOrder:
		p.show("An example, for a consumer that has no way to retry yet.", p.broker(), "consume")
	default:
		p.showRulePage()
	}
}

func (p *planner) showOutbox() {
	s, lib := p.store(), p.outboxLibrary()
	switch {
	case !p.needsOutbox(), len(p.ownOutboxes()) > 0:
		p.showForStore("The call of the outbox stands for that of yours.", "placeOrder")
	case lib != nil:
		p.show("An example.", lib.example, "placeOrder", "relay")
	case s.isNoSQL:
		p.showForStore("The outbox must be in the store of the write.", "placeOrder", "relay")
	default:
		p.step("For an SQL database, generate an outbox and apply its migration. A module has only one, so if the plan of another finding generates a wired outbox, follow that plan first.",
			"deliverylint scaffold outbox -broker custom -driver "+cmp.Or(s.example, "sql")+"\ngo mod tidy")
		p.showForStore("Here send is your publisher, which must wait for the broker and return its error. Pass on any headers and options that it sends today. "+
			"Delete the direct publish, and any code that undoes the write if it fails.", "placeOrder", "relay")
	}
}

func (p *planner) showClaim() {
	remark := "Here e.MessageID is the ID that the sender gave the event. If there is none, use the ID of the thing that must happen only once, such as a payment."
	if p.f.Rule == rulename.CheckThenAct {
		remark += " The claim replaces today's check and mark. If those have a table of their own, keep using it, since it knows the earlier messages."
	}
	if p.f.Check != nil && p.f.Check.Record == finding.Row && p.f.Check.Table == "" {
		remark += " If the mark is a status or flag, no new table is needed: claim with an update that sets it on condition of its previous value."
	}
	p.showForStore(remark, "credit")
	if !p.store().isNoSQL {
		schema, _ := examples.ReadFile("_examples/schema.sql")
		p.step("If the claim is an insert and its table lacks the unique key, add a migration. Any .sql file in the repository is read. The example's is:", strings.TrimSpace(string(schema)))
	}
}

// broker returns the broker of the finding's handler, or "".
func (p *planner) broker() (name string) {
	for _, c := range slices.Concat(p.f.Chains...) {
		name = cmp.Or(name, c.Broker)
	}
	return name
}

// showForStore is like show for the store of the finding.
func (p *planner) showForStore(remark string, funcs ...string) {
	switch s := p.store(); {
	case s.isNoSQL:
		p.show("An example. "+remark, s.example, funcs...)
	case s.example == "":
		p.show("There is no example for the library of this write; this one is for database/sql. "+remark, "sql", funcs...)
	default:
		p.show("An example, for PostgreSQL. "+remark, s.example, funcs...)
	}
}

// show adds a step that quotes functions of an example file, or else refers to the rule's page.
// Blank lines occur in those files only between declarations.
func (p *planner) show(text, file string, funcs ...string) {
	source, _ := examples.ReadFile("_examples/" + file + ".go")
	var quoted []string
	for decl := range strings.SplitSeq(strings.TrimSpace(string(source)), "\n\n") {
		if slices.ContainsFunc(funcs, func(name string) bool { return strings.Contains(decl, "func "+name+"(") }) {
			quoted = append(quoted, decl)
		}
	}
	if len(quoted) == 0 {
		p.showRulePage()
		return
	}
	p.step(text, strings.Join(quoted, "\n\n"))
}

func (p *planner) showRulePage() {
	p.step("The rule's page has tested examples.", "deliverylint explain "+p.f.Rule)
}
