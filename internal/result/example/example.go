// Package example chooses the worked example that a plan prints.
//
// An example has a store half, for the client and the database of the finding's write, and may have a
// broker half, for the client of its publish. Each half is an excerpt of a program in test/proof, which
// the tests run against real servers. "make docs" copies the excerpts here. Readers follow an example even
// where it does not fit, so a finding gets none if its store, client or cause is not that of a program.
// Its plan then shows the general example of its rule.
package example

import (
	"cmp"
	_ "embed"
	"slices"
	"strings"
	"sync"

	"golang.org/x/tools/txtar"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// A Part is a sentence, and the code or command that it introduces.
type Part struct {
	// Text ends with a colon if something follows.
	Text string
	// Code is indented with tabs, and has no final newline.
	Code string
	// Scaffold, if not "", is the package that a command generates with Flags.
	Scaffold finding.Scaffold
	Flags    []string
}

// A Service describes the code that a finding is in.
type Service struct {
	// Imports reports whether it imports a package whose path has the given prefix.
	Imports func(prefix string) bool
	// ProgramImports is like Imports, but leaves out the commands that do not contain the finding.
	ProgramImports func(prefix string) bool
	// IsOlder reports whether it requires a package at a version before the given one.
	IsOlder func(pkg, version string) bool
	// Databases holds those that the finding's write may go to, such as "postgres". It is empty if none is known.
	Databases []string
	// WritesWithSqlx reports whether the package of the write imports sqlx, whose types embed those of database/sql.
	WritesWithSqlx bool
	Outbox         Outbox
	// OutboxDriver is the value of -driver with which an outbox for SQL has been generated, or "".
	OutboxDriver string
}

// An Outbox is the kind of outbox that a service has.
type Outbox uint8

// The kinds.
const (
	NoOutbox Outbox = iota
	OwnOutbox
	// GeneratedOutbox has a function that stores a message.
	GeneratedOutbox
	// OutboxOfCalls is that of a fix. It stores only the calls of the publisher that the fix has edited.
	OutboxOfCalls
	// WiredOutbox stores the calls of a wrapped client whose context carries a transaction.
	WiredOutbox
)

// For returns the example for f. If none fits, it names what else may help, if anything.
func For(f *finding.Finding, s Service) []Part {
	switch f.Category {
	case category.AutoAck, category.OnFailure, category.GivenUp:
		if f.Remedy != "" { // the cause is an option or another step, which the example would not show
			return nil
		}
		return ackFor(f, s)
	case category.BeforeEffect, category.OutOfOrder:
		return ackFor(f, s)
	}
	r, write := repairFor(f, s.Outbox), WriteOf(f)
	if r == wiredOutbox {
		return []Part{{Text: inWiredOutbox}}
	}
	if r == noRepair && s.Outbox == OutboxOfCalls && f.Rule == rulename.PublishOutsideTx && !f.IsDatabaseJob {
		return []Part{{Text: inOutboxOfCalls}}
	}
	if r == noRepair || write.Store == "" {
		return nil
	}
	st := storeOf(write, s)
	code, ok := st.excerpt(r)
	switch {
	case !ok:
		return withoutExample(r, st, brokerOf(f, s), s.Outbox)
	case r == newOutbox && s.Outbox == NoOutbox:
		return withNewOutbox(st, brokerOf(f, s))
	case r == newOutbox && !st.suitsOutboxFor(s.OutboxDriver):
		return []Part{{Text: "The generated outbox is for the transactions of another client, so this write cannot use it as it is."}}
	case r == newOutbox:
		return []Part{{Text: "For example, with " + st.title() + ", in the generated outbox:", Code: code}}
	case r == relay && f.Category == category.LockEndsEarly:
		return []Part{{Text: "For example, with " + st.title() + ", run the query, your publish s.send and the mark in one transaction:", Code: code}}
	case r == relay:
		return []Part{{Text: "For example, with " + st.title() + ":", Code: code}, brokerOf(f, s).send()}
	}
	return append([]Part{{Text: "For example, with " + st.title() + r.premise() + ":", Code: code}}, r.sequel(f, st)...)
}

// WriteOf returns the write that decides the store half of f. Unless f is about a relay, that is
// the last one on its chains, which is the work. It is zero if there is none.
func WriteOf(f *finding.Finding) finding.Call {
	if f.Mark.Store != "" {
		return f.Mark
	}
	for _, call := range slices.Backward(slices.Concat(f.Chains...)) {
		if call.Store != "" && call.Store == cmp.Or(f.Store, call.Store) {
			return call
		}
	}
	return finding.Call{Store: f.Store, StorePackage: f.StorePackage} // the chains may show only the commit
}

// withNewOutbox returns the example that generates an outbox, stores a message in it, and starts its relay.
func withNewOutbox(st store, b choice) []Part {
	enqueue, _ := st.excerpt(newOutbox)
	start := Part{Text: "Run the relay in a goroutine that main starts:", Code: excerpts()[st.name("start", st.databases[0])]}
	parts := []Part{
		{Text: b.whyCustom(st) + "For example, with " + st.title() + ", generate an outbox, and follow the steps that this prints:", Scaffold: finding.Outbox, Flags: st.outboxFlags(b.broker)},
		{Text: "Store the message in the transaction of the change:", Code: enqueue},
	}
	if st.isMongo() { // its outbox has no publishers
		return append(parts, start, b.send())
	}
	if st.scaffoldDriver == "sqlx" {
		parts[1].Text = "Store the message in the transaction of the change. With sqlx, tx comes from BeginTxx:"
		start.Text = "Run the relay in a goroutine that main starts. With sqlx, pass it s.db.DB:"
	}
	return append(parts, b.publisher(), start)
}

// inWiredOutbox names the functions that a repair needs in a service with a wired outbox.
const inWiredOutbox = "The service has a wired outbox. A wrapped client stores its message only if the context that is passed to outbox.Wrap... " +
	"carries the transaction of the change. That context comes from outbox.WithTx(ctx, tx), or from outbox.Do, " +
	"which runs a function in one transaction with the statements that go through package dbtx."

// inOutboxOfCalls warns that the relay of a fix does not send a row that is stored by hand.
const inOutboxOfCalls = "The service has the outbox of a fix, whose relay sends only the calls that relay.go lists. " +
	"Store this event through an enqueue function of that file, or add one with its send, and do not call outbox.Enqueue directly."

// withoutExample names the command or recipe that helps if st has no program for r. It returns nil if there is none.
func withoutExample(r repair, st store, b choice, outbox Outbox) []Part {
	text := "There is no example for " + st.library + "."
	switch {
	case st.driver == "", len(st.databases) == 1 && st.hasOnlyKnownDatabases():
	case len(st.databases) == 0:
		text = "The service's database is not known."
	default:
		text = "This write may go to " + st.databaseNames() + "."
	}
	canScaffold := st.suitsScaffold()
	chooseDB := ""
	if len(st.databases) != 1 {
		chooseDB = ", if you add -db with your database"
	}
	switch recipe := catalog.TraitsOf(st.library).Recipe; {
	case r == newOutbox && outbox != NoOutbox: // the command would replace it
	case r == newOutbox && canScaffold:
		return []Part{{Text: text + " " + b.whyCustom(st) + "This generates an outbox" + chooseDB + ":", Scaffold: finding.Outbox, Flags: st.outboxFlags(b.broker)}}
	case r == newOutbox && recipe != "":
		return []Part{{Text: "The recipe for " + recipe + " in deliverylint's docs/linter/other-outboxes.md is an outbox to copy."}}
	case (r == claim || r == uniqueKey) && canScaffold:
		return []Part{{Text: text + " This generates an inbox" + chooseDB + ":", Scaffold: finding.Inbox, Flags: st.flags()}}
	}
	return nil
}

//go:embed excerpts.txtar
var archive []byte

// excerpts holds the code of each half by name.
var excerpts = sync.OnceValue(func() map[string]string {
	byName := map[string]string{}
	for _, f := range txtar.Parse(archive).Files {
		byName[f.Name] = strings.TrimSuffix(string(f.Data), "\n")
	}
	return byName
})
