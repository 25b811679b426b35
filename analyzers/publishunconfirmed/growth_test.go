package publishunconfirmed_test

import (
	"fmt"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/publishunconfirmed"
	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// Each layer of wrappers doubles the paths to a publish whose answer is dropped. The evaluations
// stop at their bound, and no path is safe.
func TestPathsOfRejectionAreBounded(t *testing.T) {
	for layers, isBounded := range map[int]bool{3: false, 8: true} {
		src := `package main
import ("context"; "cloud.google.com/go/pubsub/v2")
var topic *pubsub.Publisher
func send0(ctx context.Context) error {
	if _, err := topic.Publish(ctx, &pubsub.Message{}).Get(ctx); err != nil { println(err) }
	return nil
}
`
		for i := range layers {
			src += fmt.Sprintf("func send%d(ctx context.Context) error { if ctx == nil { return send%d(ctx) }; return send%[2]d(ctx) }\n", i+1, i)
		}
		src += fmt.Sprintf("func main() { send%d(context.Background()) }\n", layers)
		pass := check.NewPass(publishunconfirmed.Name, enginetest.BuildModule(t, "", map[string]string{"app": src}))
		publishunconfirmed.Run(pass)
		reached := false
		for _, hit := range pass.Limits.Hits() {
			reached = reached || hit.Limit == limit.RejectionPaths
		}
		if reached != isBounded || len(pass.Results()) == 0 {
			t.Errorf("%d layers: %d sites, and the bound was reached: %v", layers, len(pass.Results()), reached)
		}
		for _, r := range pass.Results() {
			if r.Verdict == verdict.Safe {
				t.Errorf("%d layers: %v is safe", layers, r.Site)
			}
		}
	}
}
