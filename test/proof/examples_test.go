package proof_test

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A repair replaces the file of a wrong form by that of a right form.
type repair struct {
	wrong, right string
	// categories are those of the findings that it removes.
	categories []string
}

func repairs() []repair {
	service := func(file, example string, categories ...string) repair {
		return repair{"services/" + file, "examples/" + example + "/right.go", categories}
	}
	pair := func(example string, categories ...string) repair {
		return repair{"examples/" + example + "/wrong.go", "examples/" + example + "/right.go", categories}
	}
	return []repair{
		service("aftercommit/orders.go", "enqueue", "after-commit"),
		service("dualwrite/orders.go", "enqueue", "dual-write"),
		service("insidetx/orders.go", "enqueue", "inside-tx"),
		service("beforewrite/orders.go", "enqueue", "before-write"),
		service("outboxoutside/orders.go", "enqueue", "outbox-outside-tx", "no-relay"),
		pair("startrelay"), // its finding is the no-relay above
		pair("relay", "mark-before-confirm", "not-locked"),

		service("recordoutside/credits.go", "claim", "record-outside-tx"),
		service("markbefore/credits.go", "claim", "mark-before-effect"),
		service("volatilestore/credits.go", "claim", "volatile-store"),
		service("claimignored/credits.go", "claim", "claim-ignored"),
		service("nodedupe/credits.go", "claim", "no-dedupe"),
		service("checkoutside/credits.go", "claim", "check-outside-tx"),
		service("unstablekey/credits.go", "key", "unstable-key"),

		service("unversioned/bookings.go", "version", "unguarded"),
		service("arrivaltime/meters.go", "eventtime", "arrival-time"),

		service("ackbefore/parcels.go", "ackjetstream", "before-effect"),
		service("autoack/parcels.go", "ackamqp", "auto-ack"),
		service("givenup/parcels.go", "ackamqp", "given-up"),
		service("outoforder/parcels.go", "ackoffset", "out-of-order"),
		pair("ackkafkago", "auto-ack"),
		pair("acksarama", "on-failure"),
		pair("returned", "on-failure"),
		pair("webhook", "on-failure"),
		pair("redislist", "auto-ack"),
		pair("redisleft", "auto-ack"),

		pair("acks", "no-acks"),
		{"producers/unconfirmed/orders.go", "producers/confirmed/orders.go", []string{"no-confirms"}},
		pair("partitionkey", "no-key", "per-message-key", "key-ignored"),
		pair("idempotencykey", "no-idempotency-key", "key-per-attempt"),
		pair("deliverylimit", "unbounded"),
		pair("poolwrite", "pool-write"),
	}
}

var upToPackageClause = regexp.MustCompile(`(?ms)\A.*?^package \w+$`)

// repairedExamples returns a repository whose HEAD has the wrong forms, and whose files have the right ones.
func repairedExamples(t *testing.T) string {
	t.Helper()
	dir := copyServices(t)
	succeed(t, ".", "cp", "-R", "examples", "producers", dir)
	succeed(t, dir, "mv", "examples/settings.yml", ".deliverylint.yml")
	succeed(t, dir, "find", "examples", "-name", "right.go", "-delete")
	succeed(t, dir, "git", "init", "-q")
	succeed(t, dir, "git", "add", ".")
	succeed(t, dir, "git", "-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false", "commit", "-qm", "wrong")

	for _, args := range []string{
		"inbox -driver sql",
		"outbox -driver sql -broker nats",
	} {
		succeed(t, dir, tool(t), strings.Fields("scaffold "+args+" -db postgres -migrations none")...)
	}
	for _, r := range repairs() {
		code, err := os.ReadFile(r.right)
		code = upToPackageClause.ReplaceAll(code, []byte("package "+path.Base(path.Dir(r.wrong))))
		if err := errors.Join(err, os.WriteFile(filepath.Join(dir, r.wrong), code, 0o666)); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestExamples(t *testing.T) {
	dir := repairedExamples(t)
	t.Run("listed", checkListed)
	t.Run("repaired", func(t *testing.T) { checkRepaired(t, dir) })
	t.Run("executed", func(t *testing.T) { executeExamples(t, dir) })
}

// checkListed checks that each file with an excerpt is part of a repair. Those of the wallets are tests, which TestPrintedTests runs.
func checkListed(t *testing.T) {
	for file := range strings.FieldsSeq(output(t, ".", "grep", "-rl", "--include=*.go", "--exclude-dir=wallets", "^\t*//example:begin", ".")) {
		file := path.Clean(file)
		if !slices.ContainsFunc(repairs(), func(r repair) bool { return r.wrong == file || r.right == file }) {
			t.Errorf("%s is in no repair", file)
		}
	}
}

// checkComparison checks that all findings of HEAD are repaired, and that none is new. It returns their categories by file.
// The repairs for the rules in unproven may also be beyond what the linter can confirm.
func checkComparison(t *testing.T, dir string, unproven ...string) map[string][]string {
	var report struct {
		Findings, Remaining, Errors []struct{ Rule, File, Message string }
		Gone                        []struct{ Rule, File, Status, Reason string }
	}
	if err := json.Unmarshal([]byte(output(t, dir, tool(t), "-compare", "HEAD", "-f", "json", "./...")), &report); err != nil {
		t.Fatal(err)
	}
	for _, f := range slices.Concat(report.Findings, report.Remaining, report.Errors) {
		t.Errorf("with the right forms: %+v", f)
	}
	gone := map[string][]string{}
	for _, f := range report.Gone {
		gone[f.File] = append(gone[f.File], path.Base(f.Rule))
		if f.Status != "repaired" && (f.Status != "not-proven" || !slices.Contains(unproven, path.Dir(f.Rule))) {
			t.Errorf("not repaired: %+v", f)
		}
	}
	return gone
}

// checkRepaired checks that each wrong form is reported, and that its right form is repaired and has no new finding.
func checkRepaired(t *testing.T, dir string) {
	gone := checkComparison(t, dir)
	for _, r := range repairs() {
		for _, category := range r.categories {
			if !slices.Contains(gone[r.wrong], category) {
				t.Errorf("%s: its repair removes %v, want %s", r.wrong, gone[r.wrong], category)
			}
		}
	}
}

// exampleStories returns the stories that examples/cmd/example runs.
func exampleStories() []story {
	return []story{
		{name: "ackkafkago", harm: lostInCrash, takes: kafka, message: parcel},
		{name: "acksarama", harm: lostInFailure, takes: kafka, message: parcel},
		{name: "returned", harm: lostInFailure, takes: jetStream, message: parcel, applied: kept},
		{name: "webhook", harm: lostInFailure, takes: jetStream, message: parcel, applied: kept},
		{name: "redislist", takes: redisList, message: parcel, applied: kept},
		{name: "redisleft", takes: redisList, pushesRight: true, message: parcel, applied: kept},
		{name: "relay", harm: eventLost, relay: "relay_" + idle},
	}
}

// executeExamples checks that each wrong form of a default category does harm, and that no right form does.
// The wrong forms among the services are left to TestProof.
func executeExamples(t *testing.T, dir string) {
	l, wrongDir, rightDir := newLab(t), t.TempDir(), t.TempDir()
	succeed(t, ".", "go", "build", "-o", wrongDir, "./examples/cmd/example")
	succeed(t, dir, "go", "build", "-o", rightDir, "./examples/cmd/example", "./services/cmd/service")
	wrong, right := filepath.Join(wrongDir, "example"), filepath.Join(rightDir, "example")
	schema := append(servicesSchema(t, dir), servicesRows(2))

	runRight := func(name string, st story, program string) {
		t.Run("right_"+name, func(t *testing.T) {
			t.Parallel()
			s := st.subject(schema, program)
			switch {
			case st.takes == redisList:
				if o := l.world(t, "right_"+name, &st, dir).underAllFaults(t, &st, program); !o.right() {
					t.Error(o)
				}
				return
			case st.takes == requests && st.relay == "":
				s.Commands = append(s.Commands, [2]string{right, idle})
			case st.takes == kafka, name == "ackjetstream": // these publish a dead letter
				s.Messages = slices.Insert(s.Messages, 1, poisonText)
				s.Accepted = map[string]string{
					"copies of " + deadLetterTopic:                         "each delivery of an invalid message is kept",
					"unreadable message: extra publish:" + deadLetterTopic: "a malformed message is kept",
				}
			case st.takes != requests: // the library needs an acknowledgement for each message
				l.world(t, "right_"+name, &st, dir).stands(t, &st, program, poisoned)
			}
			s.ask(t)
		})
	}
	isRun := map[string]bool{} // a right form may repair several services
	for _, r := range repairs() {
		i := slices.IndexFunc(stories(), func(st story) bool { return path.Dir(r.wrong) == "services/"+st.name })
		if i >= 0 && !isRun[r.right] {
			isRun[r.right] = true
			runRight(path.Base(path.Dir(r.right)), stories()[i], filepath.Join(rightDir, "service"))
		}
	}
	for _, st := range exampleStories() {
		runRight(st.name, st, right)
		t.Run("wrong_"+st.name, func(t *testing.T) {
			t.Parallel()
			if st.takes == redisList {
				l.world(t, "wrong_"+st.name, &st, dir).findHarm(t, &st, wrong)
			} else {
				st.subject(schema, wrong).showHarm(t, st.harm)
			}
		})
	}
	t.Run("acks", func(t *testing.T) {
		t.Parallel()
		checkAcks(t, wrong, right)
	})
}

// checkAcks checks that only the right form notices a broker that drops its message.
func checkAcks(t *testing.T, wrong, right string) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "parcels"))
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	broker := cluster.ListenAddrs()[0]
	succeed(t, ".", right, "acks", broker)
	cluster.ControlKey(int16(kmsg.Produce), func(kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		return nil, errors.New("the broker closes the connection"), true
	})
	succeed(t, ".", wrong, "acks", broker)
	if exec.Command(right, "acks", broker).Run() == nil {
		t.Error("the right form reports success for a lost message")
	}
}
