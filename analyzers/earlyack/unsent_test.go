package earlyack_test

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/earlyack"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

const jobProgram = `package main

import (
	"context"
	"database/sql"
	"net/http"
	"os"

	"github.com/hibiken/asynq"
)

var (
	db     *sql.DB
	client *asynq.Client
	_      = os.Args
)

func enqueue(kind string) { client.Enqueue(asynq.NewTask(kind, nil)) }

func unused() { enqueue("car:dry") }

type dryer struct{}

func newDryer() *dryer { return &dryer{} }

func (*dryer) ProcessTask(_ context.Context, t *asynq.Task) error {
	if _, err := db.Exec("UPDATE cars SET dry = true WHERE id = $1", t.Payload()); err != nil {
		println(err)
	}
	return nil
}

func main() {
	AT_START
	http.HandleFunc("/cars", func(http.ResponseWriter, *http.Request) { IN_REQUEST })
	mux := asynq.NewServeMux()
	mux.Handle("car:dry", newDryer())
	asynq.NewServer(asynq.RedisClientOpt{}, asynq.Config{}).Run(mux)
}
`

// A handler is reported unless its module creates other jobs for requests, and nothing may create its own.
func TestSlowUnsentJob(t *testing.T) {
	const unanalyzed = "//go:build ignore\n\npackage main\n\nimport _ \"github.com/hibiken/asynq\"\n"
	for name, test := range map[string]struct {
		atStart, inRequest, otherFile string
		want                          verdict.Verdict
	}{
		"other kind":     {inRequest: `enqueue("car:wash")`, want: verdict.Unknown},
		"longer kind":    {inRequest: `enqueue("car:wash"); enqueue("car:dry:fast")`, want: verdict.Unsafe},
		"any kind":       {inRequest: `enqueue("car:wash"); enqueue(os.Args[1])`, want: verdict.Unsafe},
		"only a worker":  {atStart: `enqueue("car:wash")`, want: verdict.Unsafe},
		"other producer": {inRequest: `enqueue("car:wash")`, otherFile: unanalyzed, want: verdict.Unsafe},
	} {
		programs := map[string]string{"p": strings.NewReplacer("AT_START", test.atStart, "IN_REQUEST", test.inRequest).Replace(jobProgram)}
		if test.otherFile != "" {
			programs["api"] = test.otherFile
		}
		pass := check.NewPass(earlyack.Name, enginetest.BuildModule(t, "", programs))
		earlyack.Run(pass)
		var worst verdict.Result
		for _, r := range pass.Results() {
			worst.Add(r.Reasons[0])
		}
		if worst.Verdict != test.want {
			t.Errorf("%s: got %v %v, want %v", name, worst.Verdict, worst.Reasons, test.want)
		}
	}
}
