package deliverylint_test

import (
	"context"
	"fmt"
	"log"
	"path/filepath"

	"github.com/deliverylint/deliverylint"
)

func ExampleRun() {
	report, err := deliverylint.Run(context.Background(), deliverylint.Config{Dir: "testdata/pay"})
	if err != nil {
		log.Fatal(err)
	}
	for _, e := range report.Errors {
		fmt.Println("not analyzed:", e)
	}
	for _, f := range report.Findings {
		fmt.Printf("%s:%d: %s in %s\n", filepath.Base(f.Pos.Filename), f.Pos.Line, f.Name(), f.Function)
	}
	fmt.Println(deliverylint.Count(report.Sites))
	// Output:
	// pay.go:11: publishoutsidetx/dual-write in Pay
	// 1 safe, 1 unsafe, 0 unknown
}
