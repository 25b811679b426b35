package compare

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/result/example/exampletest"
	"golang.org/x/tools/txtar"
)

// This file checks the examples of plans in handlers that first look something up, as most do.
// The crash tests run the same examples, but in handlers that do nothing else.

// importPaths holds the packages that the programs below may use.
var importPaths = map[string]string{
	"cmp": "cmp", "context": "context", "errors": "errors", "fmt": "fmt", "http": "net/http", "io": "io", "json": "encoding/json",
	"log": "log", "sql": "database/sql", "time": "time",
	"amqp091":   "github.com/rabbitmq/amqp091-go",
	"bson":      "go.mongodb.org/mongo-driver/v2/bson",
	"clause":    "gorm.io/gorm/clause",
	"gorm":      "gorm.io/gorm",
	"jetstream": "github.com/nats-io/nats.go/jetstream",
	"kafka":     "github.com/segmentio/kafka-go",
	"kgo":       "github.com/twmb/franz-go/pkg/kgo",
	"mongo":     "go.mongodb.org/mongo-driver/v2/mongo",
	"options":   "go.mongodb.org/mongo-driver/v2/mongo/options",
	"pgx":       "github.com/jackc/pgx/v5",
	"pgxpool":   "github.com/jackc/pgx/v5/pgxpool",
	"redis":     "github.com/redis/go-redis/v9",
	"sarama":    "github.com/IBM/sarama",
	"uuid":      "github.com/google/uuid",
}

var qualifier = regexp.MustCompile(`[^\w."/]([a-z]\w*)\.[A-Z]`)

// withImports makes a file of declarations.
func withImports(decls string) string {
	var lines []string
	for _, m := range qualifier.FindAllStringSubmatch(regexp.MustCompile(`// .*`).ReplaceAllString(decls, ""), -1) {
		if path, ok := importPaths[m[1]]; ok {
			lines = append(lines, fmt.Sprintf("import %s %q\n", m[1], path))
		}
	}
	slices.Sort(lines)
	return "package @\n" + strings.Join(slices.Compact(lines), "") + decls
}

// lookups holds, for each driver, a block that returns unless the sender of a message is known.
var lookups = map[string]string{
	"sql": "{ var n int\nif err := s.db.QueryRowContext(ctx, `SELECT count(*) FROM tenants WHERE id = $1`, KEY).Scan(&n); err != nil { return err }\nif n == 0 { return nil } }\n",
	"pgx": "{ var n int\nif err := s.db.QueryRow(ctx, `SELECT count(*) FROM tenants WHERE id = $1`, KEY).Scan(&n); err != nil { return err }\nif n == 0 { return nil } }\n",
	"gorm": "{ var n int64\nif err := s.db.WithContext(ctx).Table(`tenants`).Where(`id = ?`, KEY).Count(&n).Error; err != nil { return err }\n" +
		"if n == 0 { return nil } }\n",
	"mongo2": "{ n, err := s.db.Collection(`tenants`).CountDocuments(ctx, bson.M{`_id`: KEY})\nif err != nil { return err }\nif n == 0 { return nil } }\n",
}

// constructors holds, for each driver, the body of a function that gives a Service its pool.
var constructors = map[string]string{
	"sql":    "db, _ := sql.Open(`pgx`, ``); return &Service{db: db}",
	"pgx":    "db, _ := pgxpool.New(context.Background(), ``); return &Service{db: db}",
	"gorm":   "db, _ := gorm.Open(nil); return &Service{db: db}",
	"mongo2": "client, _ := mongo.Connect(); return &Service{db: client.Database(`shop`)}",
}

// storeService returns a form of v as one package, in which each operation starts with a lookup. It leaves
// out the operation that needs a generated outbox.
func storeService(t *testing.T, v exampletest.Variant, form exampletest.Form) string {
	files, err := v.Render(filepath.Join("..", "proof", "variants"), form)
	if err != nil {
		t.Fatal(err)
	}
	code := "func New() *Service { " + constructors[v.Driver] + " }" + `
type broker struct{ js jetstream.JetStream }
func (b *broker) send(ctx context.Context, id, topic, key string, body []byte) error {
	_, err := b.js.Publish(ctx, topic, body, jetstream.WithMsgID(id))
	return err
}
func main() {
	s := New()
	go s.runRelay(context.Background())
	http.HandleFunc("POST /orders", func(w http.ResponseWriter, r *http.Request) {
		if s.payWithRow(r.Context(), r.FormValue("id")) != nil { w.WriteHeader(500) }
	})
	http.ListenAndServe("", nil)
}
`
	for _, name := range []string{"main.go", "store.go"} {
		src := files[name]
		file, err := parser.ParseFile(token.NewFileSet(), name, src, 0)
		if err != nil {
			t.Fatal(err)
		}
		text := func(from, to token.Pos) string { return src[from-file.FileStart : to-file.FileStart] }
		for _, decl := range file.Decls[1:] { // after the imports
			f, isFunc := decl.(*ast.FuncDecl)
			if !isFunc {
				code += text(decl.Pos(), decl.End()) + "\n"
				continue
			}
			head, body := text(f.Pos(), f.Body.Lbrace+1)+"\n", text(f.Body.Lbrace+1, f.End())+"\n"
			switch {
			case f.Recv == nil, f.Name.Name == "pay", f.Name.Name == "runOutbox":
			case strings.Contains(head, "data []byte"):
				code += handler + head + strings.ReplaceAll(lookups[v.Driver], "KEY", "string(data)") + body
			case f.Name.Name == "payWithRow":
				code += head + strings.ReplaceAll(lookups[v.Driver], "KEY", "id") + body
			default:
				code += head + body
			}
		}
	}
	if v.Mongo() {
		return withImports(code)
	}
	return withImports(code) + "SCHEMA\n" + files["schema.sql"]
}

// TestSlowStoreExamples checks the examples for a database.
func TestSlowStoreExamples(t *testing.T) {
	operations := []string{
		"payWithRow", "sendNext", "credit", "creditOnce", "addPayment",
		"trackShipment", "trackHaul", "trackTicket", "trackDocket", "trackMeter", "trackThermostat",
	}
	for _, v := range exampletest.Variants() {
		if lookups[v.Driver] == "" || !v.Postgres() && !v.Mongo() { // the module lacks the other drivers
			continue
		}
		t.Run(v.Store(), func(t *testing.T) {
			dir := moduleWithLibraries(t)
			writeService(t, dir, "shop", storeService(t, v, exampletest.Wrong))
			commitAll(t, dir)
			before := run(t, deliverylint.Config{Dir: dir}).Findings
			writeService(t, dir, "shop", storeService(t, v, exampletest.Right))
			report := run(t, deliverylint.Config{Dir: dir, Compare: "HEAD", SkipPlans: true})
			checkNoFinding(t, report)
			for _, name := range operations {
				gone := slices.DeleteFunc(slices.Clone(report.Gone), func(g deliverylint.GoneFinding) bool { return !strings.HasSuffix(g.Function, "."+name) })
				checkExample(t, name, gone, before, v.Mongo() && name == "creditOnce")
			}
		})
	}
}

// TestSlowAckExamples checks the examples for a broker around each kind of work.
func TestSlowAckExamples(t *testing.T) {
	excerpts, err := txtar.ParseFile(filepath.Join("..", "..", "internal", "result", "example", "excerpts.txtar"))
	if err != nil {
		t.Fatal(err)
	}
	parts := exampleParts(t)
	repaired, retriesInPlace := map[string]string{}, map[string]bool{}
	dir := moduleWithLibraries(t)
	for _, example := range excerpts.Files {
		if !strings.HasPrefix(example.Name, "ack/") {
			continue
		}
		if parts[example.Name] == "" {
			t.Fatalf("examples.txtar has no consumer for %s", example.Name)
		}
		for _, work := range []string{"skips", "transacts", "chooses"} {
			name := strings.NewReplacer("ack/", "", "-", "").Replace(example.Name) + work
			code := parts["shared"] + parts[work] + parts[example.Name]
			writeService(t, dir, name, withImports(inlineEdits.ReplaceAllString(code, "$1"))+parts["schema"])
			setup, body, hasSetup := strings.Cut(string(example.Data), "\n\n")
			if !hasSetup {
				body = setup
			}
			code = strings.NewReplacer("SETUP", setup, "EXAMPLE", body).Replace(inlineEdits.ReplaceAllString(code, "$2"))
			retriesInPlace[name] = regexp.MustCompile(`keepOrRefuse|keepWithRetries|retry in place`).Match(example.Data)
			repaired[name] = withImports(code) + parts["schema"]
		}
	}
	commitAll(t, dir)
	before := run(t, deliverylint.Config{Dir: dir}).Findings
	for name, code := range repaired {
		writeService(t, dir, name, code)
	}
	report := run(t, deliverylint.Config{Dir: dir, Compare: "HEAD", SkipPlans: true})
	checkNoFinding(t, report)
	for name := range repaired {
		gone := slices.DeleteFunc(slices.Clone(report.Gone), func(g deliverylint.GoneFinding) bool { return filepath.Base(filepath.Dir(g.Pos.Filename)) != name })
		checkExample(t, name, gone, before, retriesInPlace[name])
	}
}

func checkNoFinding(t *testing.T, report deliverylint.Report) {
	t.Helper()
	for _, f := range report.Findings {
		t.Errorf("new at %s: %s", f.Pos, f.Message)
	}
	for _, f := range report.Remaining {
		t.Errorf("still reported at %s: %s", f.Pos, f.Message)
	}
}

// checkExample checks that the findings of an example are repaired, or that both their plans and
// the comparison ask for a review. before holds the findings of the base.
func checkExample(t *testing.T, name string, gone []deliverylint.GoneFinding, before []deliverylint.Finding, mayNeedReview bool) {
	t.Helper()
	const review = "needs a review"
	if len(gone) == 0 {
		t.Errorf("%s: no finding is gone", name)
	}
	for _, g := range gone {
		warns := func(f deliverylint.Finding) bool {
			return f.Fingerprint == g.Fingerprint && f.Plan != nil && strings.Contains(fmt.Sprint(f.Plan.Steps), review)
		}
		switch {
		case g.Status == deliverylint.GoneRepaired:
		case g.Status != deliverylint.GoneNotProven, !mayNeedReview, !strings.Contains(g.Reason, review):
			t.Errorf("%s: %s is %s: %s", name, g.Name(), g.Status, g.Reason)
		case !slices.ContainsFunc(before, warns):
			t.Errorf("%s: the plan does not say that its repair needs a review", name)
		}
	}
}

// TestFlawedRetry checks that a retry after a lookup is not merely left to a review if it loses the message for another reason.
func TestFlawedRetry(t *testing.T) {
	parts := exampleParts(t)
	const gaveUp = "if err := p.keepWithRetries(ctx, string(data)); err != nil && len(data) > 9 { return err }\nreturn nil"
	dir := moduleWithLibraries(t)
	code := parts["shared"] + parts["transacts"] + parts["ack/result"]
	writeService(t, dir, "lossy", withImports(inlineEdits.ReplaceAllString(code, "$1"))+parts["schema"])
	commitAll(t, dir)
	writeService(t, dir, "lossy", withImports(strings.Replace(inlineEdits.ReplaceAllString(code, "$2"), "EXAMPLE", gaveUp, 1))+parts["schema"])
	report := run(t, deliverylint.Config{Dir: dir, Compare: "HEAD", SkipPlans: true})
	if len(report.Gone) != 1 || report.Gone[0].Status != deliverylint.GoneNotProven || strings.Contains(report.Gone[0].Reason, "lookup") {
		t.Errorf("got %v", report.Gone)
	}
}

// exampleParts returns the files of examples.txtar by name.
func exampleParts(t *testing.T) map[string]string {
	archive, err := txtar.ParseFile("testdata/examples.txtar")
	if err != nil {
		t.Fatal(err)
	}
	parts := map[string]string{}
	for _, f := range archive.Files {
		parts[f.Name] = string(f.Data)
	}
	return parts
}
