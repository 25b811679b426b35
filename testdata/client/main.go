// This program uses the public API from a module of its own.
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	"golang.org/x/tools/go/analysis"

	"github.com/deliverylint/deliverylint"
)

func main() {
	report, err := deliverylint.Run(context.Background(), deliverylint.Config{Dir: os.Args[1]})
	if err != nil {
		log.Fatal(err)
	}
	for _, f := range report.Findings {
		fmt.Println(f.Name(), f.Tier == deliverylint.TierWarning, f.NoFix != nil)
	}
	for _, s := range report.Sites {
		fmt.Println(s.Callee, s.Kind == deliverylint.SitePublish, s.Verdict == deliverylint.VerdictUnsafe)
	}
	list, err := deliverylint.Analyzers(deliverylint.AnalyzerConfig{Dir: os.Args[1], Enable: []string{"earlyack"}})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(list, analysis.Validate(list))
}
