package runner

import (
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// completeGroups limits each group to its module, and gives one to the findings about comments.
func completeGroups(res *load.Result, list []finding.Finding) {
	modules := map[string]string{}
	for _, p := range res.Packages {
		modules[p.Path] = p.Module
	}
	for i := range list {
		f := &list[i]
		if f.Group.Kind == "" {
			f.Group = finding.Group{Kind: finding.ByFunction, Subject: f.Package + "." + f.Function, Problem: f.Name()}
		}
		f.Group.Module = modules[f.Package]
	}
}
