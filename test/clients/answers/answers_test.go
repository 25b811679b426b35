package answers

import (
	"bytes"
	"context"
	"database/sql"
	"database/sql/driver"
	"encoding/json"
	"errors"
	"flag"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/aws/aws-lambda-go/events"
	"github.com/aws/aws-lambda-go/lambda"
	"github.com/gin-gonic/gin"
	"github.com/gofiber/fiber/v2/middleware/adaptor"
)

var linter = flag.String("linter", os.Getenv("DELIVERYLINT"), "check this build of deliverylint instead of the repository's")

// undecided lists the rows whose verdict is unknown.
var undecided = []string{"ginNoteAnswered", "batchRestListed", "batchTailListed"}

// TestAnswers checks that a row is reported if it acknowledges a message whose write fails, and is safe otherwise.
func TestAnswers(t *testing.T) {
	if *linter == "" {
		*linter = filepath.Join(t.TempDir(), "deliverylint")
		if out, err := exec.Command("go", "build", "-C", "../../..", "-o", *linter, "./cmd/deliverylint").CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	verdicts := lint(t, "gin.go", "fiber.go", "echo.go", "typed.go", "lambda.go")
	maps.Copy(verdicts, lint(t, "apart.go"))

	database := new(outage)
	db = sql.OpenDB(database)
	for name, loses := range rows() {
		t.Run(name, func(t *testing.T) {
			database.struck = false
			want := "safe"
			if loses(t) {
				want = "unsafe"
			} else if slices.Contains(undecided, name) {
				want = "unknown"
			}
			if !database.struck {
				t.Fatal("the row did not get to its write")
			}
			if verdicts[name] != want {
				t.Errorf("the verdict is %q, want %s", verdicts[name], want)
			}
		})
	}
}

// rows returns a function for each row that executes it, and reports whether it has acknowledged a message.
func rows() map[string]func(*testing.T) bool {
	all := map[string]func(*testing.T) bool{}
	serve := func(h http.Handler, paths ...string) {
		for _, path := range paths {
			all[path[1:]] = func(*testing.T) bool { return post(h, path)/100 == 2 }
		}
	}
	gin.SetMode(gin.ReleaseMode)
	for _, router := range []*gin.Engine{GinRouter(), AnsweringRouter()} {
		for _, route := range router.Routes() {
			serve(router, route.Path)
		}
	}
	for _, route := range FiberApp().GetRoutes(true) {
		serve(adaptor.FiberApp(FiberApp()), route.Path)
	}
	for _, route := range EchoRouter().Routes() {
		serve(EchoRouter(), route.Path)
	}
	serve(TypedRouter(), "/humaLogged", "/humaError", "/humaAccepted", "/humaRefused", "/humaNil", "/connectReply", "/connectError")
	for name, function := range Functions() {
		all[name] = func(t *testing.T) bool { return invoke(t, name, function) }
	}
	return all
}

func post(h http.Handler, path string) (status int) {
	w, r := httptest.NewRecorder(), httptest.NewRequest("POST", path, strings.NewReader("{}"))
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("svix-id", "a")
	h.ServeHTTP(w, r)
	return w.Code
}

// invoke calls a Lambda function, and reads its answer as AWS documents for the trigger in its name.
func invoke(t *testing.T, name string, function lambda.Handler) (acknowledges bool) {
	const event = `{"id": "a", "headers": {"svix-id": "a"}, "Records": [{"messageId": "a"}, {"messageId": "b"}]}`
	out, err := function.Invoke(t.Context(), []byte(event))
	if err != nil || strings.HasPrefix(name, "event") {
		return err == nil
	}
	var answer struct {
		events.APIGatewayProxyResponse
		events.SQSEventResponse
	}
	check(t, json.Unmarshal(out, &answer))
	if strings.HasPrefix(name, "batch") {
		return len(answer.BatchItemFailures) < 2
	}
	return answer.StatusCode/100 == 2
}

// An outage is a database that refuses each connection.
type outage struct{ struck bool }

func (o *outage) Connect(context.Context) (driver.Conn, error) {
	o.struck = true
	return nil, errors.New("connection refused")
}

func (*outage) Driver() driver.Driver { return nil }

// lint returns the verdict of earlyack on each function of the files.
func lint(t *testing.T, files ...string) map[string]string {
	dir := t.TempDir()
	root, err := filepath.Abs("../../..")
	check(t, err)
	for _, name := range append(files, "answers.go", "../go.mod", "../go.sum") {
		text, err := os.ReadFile(name)
		check(t, err)
		text = bytes.Replace(text, []byte("=> ../../"), []byte("=> "+strconv.Quote(root)), 1)
		check(t, os.WriteFile(filepath.Join(dir, filepath.Base(name)), text, 0o666))
	}
	cmd := exec.Command(*linter, "-C", dir, "-f", "json", "-sites", "./...")
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	if err != nil && cmd.ProcessState.ExitCode() != 1 {
		t.Fatalf("%v\n%s", err, out)
	}
	var report struct {
		Sites []struct{ Rule, Function, Verdict string }
	}
	check(t, json.Unmarshal(out, &report))
	verdicts := map[string]string{}
	for _, s := range report.Sites {
		if s.Rule == "earlyack" {
			verdicts[s.Function] = max(verdicts[s.Function], s.Verdict) // safe < unknown < unsafe
		}
	}
	return verdicts
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
