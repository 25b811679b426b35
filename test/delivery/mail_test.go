package delivery

import (
	"context"
	"database/sql"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/natstest"
	"github.com/deliverylint/deliverylint/deliverytest/smtptest"
	"github.com/deliverylint/deliverylint/test/delivery/receipts"
)

// This file tests smtptest, with the service in receipts. Each flaw has the call of Accept that its right
// twin prints, and must still fail.

const (
	acceptsCopy = "crash, failure, outage, late answer: copies of smtp"
	acceptsLoss = "crash, late answer: missing publish:smtp"

	emailTwice = `the topic smtp gets a second copy of`
	emailLost  = `the topic smtp never gets`
)

func mailCases() []testCase {
	return append(mailFlaws(), mailLibraries()...)
}

func mailFlaws() []testCase {
	const library, server = "gomail", "smtp.example:587"
	consumer := func(variant string) func(*testing.T) { return mailConsumer(variant, library, server, nil, acceptsCopy) }
	return []testCase{
		{name: "mail consumer", only: unlessLong("^message_1$/^(duplicate|crash_at_COMMIT)"), test: consumer("right")},
		{"mail consumer no-inbox", consumer("no-inbox"), "^message_1$/^duplicate$", emailTwice + ".*explain missinginbox"},
		{"mail consumer no-lock", consumer("no-lock"), "^message_1$/^duplicate_race", emailTwice},
		{"mail consumer swallows-errors", consumer("swallows-errors"), "^message_1$/^failure_at_publish", emailLost + ".*451"},
		{"mail consumer before-commit", consumer("before-commit"), "^message_1$/^failure_at_COMMIT", "the topic smtp gets the extra message"},

		{name: "mail at least once", only: unlessLong("^message_1$/^duplicate"), test: mailHandler("right", "smtp", receipts.Service.AtLeastOnce, acceptsCopy)},
		{name: "mail at least once, no Accept", only: unlessLong("^message_1$"), test: mailHandler("right", "smtp", receipts.Service.AtLeastOnce), fails: printsOnly(acceptsCopy) + ".*exactly once"},
		{name: "mail at most once", only: unlessLong("^message_1$/_at_publish"), test: mailHandler("right", "smtp", receipts.Service.AtMostOnce, acceptsLoss)},
		{name: "mail at most once, no Accept", only: unlessLong("^message_1$"), test: mailHandler("right", "smtp", receipts.Service.AtMostOnce), fails: printsOnly(acceptsLoss)},
		{"mail at most once swallows-errors", mailHandler("swallows-errors", "smtp", receipts.Service.AtMostOnce, acceptsLoss), "^message_1$/^failure_at_publish", emailLost},

		{name: "mail relay", only: unlessLong("^request_1$/^failure"), test: mailRelay("right", acceptsCopy)},
		{name: "mail relay, no Accept", only: unlessLong("^request_1$"), test: mailRelay("right"), fails: printsOnly(acceptsCopy)},
		{"mail relay before-commit", mailRelay("before-commit", acceptsCopy), "^request_1$/^failure_at_COMMIT", "is not atomic.*publish:smtp without orders"},
		{"mail relay swallows-errors", mailRelay("swallows-errors", acceptsCopy), "^request_1$/^failure_at_relay_publish", emailLost},

		{"mail in process, mandatory TLS", mailHandler("right", "go-mail", receipts.Service.AtLeastOnce), "", "without any fault.*TLSOpportunistic"},
	}
}

// printsOnly returns a pattern for the output of a test with one failure, which the given argument of Accept covers.
func printsOnly(what string) string {
	return `Failure 1 of 1.*Accept\("` + regexp.QuoteMeta(what) + `"`
}

// mailLibraries send the same emails in different ways. Each meets the two faults of the mail server.
func mailLibraries() []testCase {
	const only = "^(recorded|message_1)$/^(failure|late_answer)_at_publish"
	program := func(library, server string, routed ...string) testCase {
		return testCase{name: "mail by " + library + " to " + server, only: only, test: mailConsumer("right", library, server, routed, acceptsCopy)}
	}
	inProcess := func(library string) testCase {
		return testCase{name: "mail by " + library + " in process", only: only, test: mailHandler("right", library, receipts.Service.AtLeastOnce, acceptsCopy)}
	}
	return []testCase{
		program("smtp", "smtp.example:25"),
		program("gomail", "smtp.example:465"),
		program("mail.v2", "localhost:1025"),
		program("go-mail", "localhost:2525"),
		program("go-mail", "smtp.example:26", "smtp.example:26"),
		program("go-mail-ssl", "smtp.example:465", "smtp.example"),
		inProcess("smtp"), inProcess("gomail"), inProcess("mail.v2"), inProcess("go-mail-opportunistic"),
	}
}

func TestMailFlaws(t *testing.T) {
	t.Parallel()
	_, postgres := server(t)
	runCases(t, mailFlaws(), isLong, postgres, moduleSetting(t))
}

func TestMailLibraries(t *testing.T) {
	t.Parallel()
	_, postgres := server(t)
	for _, c := range mailLibraries() {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			output := child{name: c.name, only: c.only, dir: dir, env: []string{record, postgres, moduleSetting(t)}}.expect(t, "", "-test.v")
			for _, fault := range []string{"failure", "late_answer"} {
				if !strings.Contains(output, "--- PASS: TestChild/message_1/"+fault+"_at_publish_smtp") {
					t.Errorf("the fault %s is not tried", fault)
				}
			}
			golden, err := os.ReadFile(filepath.Join(dir, "testdata", "deliverytest", "TestChild.Messages.json"))
			if err != nil || !strings.Contains(string(golden), storedEmail) {
				t.Errorf("the golden file lacks %s: %v\n%s", storedEmail, err, golden)
			}
			if strings.Contains(output+string(golden), receipts.Password) {
				t.Error("the password is shown")
			}
		})
	}
}

// storedEmail is the first email in the golden file, whichever library has sent it.
const storedEmail = `{"attachments.0.content": "No refunds.\n", "attachments.0.name": "terms.txt", "from": "Shop <shop@example.org>", ` +
	`"html": "<p>Thanks!</p>", "recipients": "ann@example.org, archive@example.org", "subject": "Größe: order o1", ` +
	`"text": "Your code is <new orders.code#1>.\nIt costs 5 €.", "to": "ann@example.org"}`

func mailService[M any](accepted []string, start func(*deliverytest.Process) (deliverytest.Handler[M], error)) deliverytest.Service[M] {
	s := deliverytest.Service[M]{Start: start, Setup: func(db *sql.DB, _ string) error {
		_, err := db.Exec(receipts.Schema)
		return err
	}}
	for _, what := range accepted {
		s = s.Accept(what, "no email is sent exactly once")
	}
	return s
}

// mailConsumer returns an end-to-end test of a program that dials the given server. Each address in routed gets a route to smtptest.
func mailConsumer(variant, library, server string, routed []string, accepted ...string) func(*testing.T) {
	s := mailService(accepted, func(p *deliverytest.Process) (deliverytest.Handler[natstest.Message], error) {
		addr, routes := smtptest.Addr(p), map[string]string{}
		for _, from := range routed {
			routes[from] = addr
		}
		return natstest.Sender(p), p.Run(deliverytest.Program{
			Path: filepath.Join(os.Getenv(moduleVariable), "receipts", "cmd"), Routes: routes,
			Args: []string{variant, library, server, p.URL(), natstest.URL(p)},
		})
	})
	return func(t *testing.T) {
		s.Messages(t,
			natstest.Message{Subject: "orders", Body: `{"ID": "o1", "Email": "ann@example.org"}`},
			natstest.Message{Subject: "orders", Body: `{"ID": "o2", "Email": "ann@example.org"}`})
	}
}

var mailOrders = []receipts.Order{{ID: "o1", Email: "ann@example.org"}, {ID: "o2", Email: "ann@example.org"}}

func openReceipts(p *deliverytest.Process, variant, library string) (receipts.Service, error) {
	db, err := sql.Open("postgres", p.URL())
	if err == nil {
		p.Cleanup(func() { db.Close() })
	}
	return receipts.Service{Variant: variant, DB: db, Send: receipts.NewMailer(library, smtptest.Addr(p))}, err
}

// mailHandler returns an in-process test of messages.
func mailHandler(variant, library string, handle func(receipts.Service, receipts.Order) error, accepted ...string) func(*testing.T) {
	s := mailService(accepted, func(p *deliverytest.Process) (deliverytest.Handler[receipts.Order], error) {
		service, err := openReceipts(p, variant, library)
		return func(_ context.Context, o receipts.Order) error { return handle(service, o) }, err
	})
	return func(t *testing.T) { s.Messages(t, mailOrders...) }
}

// mailRelay returns an in-process test of requests, whose emails a relay sends.
func mailRelay(variant string, accepted ...string) func(*testing.T) {
	s := mailService(accepted, func(p *deliverytest.Process) (deliverytest.Handler[receipts.Order], error) {
		service, err := openReceipts(p, variant, "mail.v2")
		p.Relay(service.SendPending)
		return func(_ context.Context, o receipts.Order) error { return service.Store(o) }, err
	})
	return func(t *testing.T) { s.Requests(t, mailOrders...) }
}
