package load

import (
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/repo"
)

// This file applies the model of package repo to the import graph: it finds the packages that the
// services of a repository share, and those of them that a run reports on.

// markShared finds the packages of the project's shared modules.
func (l *loader) markShared() {
	targeted, isLibrary := l.targetedModules(), map[string]bool{}
	for _, n := range l.nodes {
		if !n.isReplacedLocally() {
			continue
		}
		m := n.meta.Module
		r := repo.Replacement{Path: m.Path, Version: m.Version, Dir: m.Replace.Dir}
		if l.cfg.Shares == nil || !l.cfg.Shares(r, n.meta.PkgPath) { // one package of a library speaks for its module
			isLibrary[m.Path] = true
		}
	}
	for _, n := range l.nodes {
		if m := n.meta.Module; m != nil && !targeted[m.Path] {
			n.shared = n.main || n.isReplacedLocally() && !isLibrary[m.Path]
		}
	}
}

// scope returns the place of the targets in their repository. It is zero unless they are in one module.
func (l *loader) scope() (s repo.Scope) {
	modules, shared := map[string]bool{}, map[string]bool{}
	var mains []string
	for _, n := range l.nodes {
		switch m := n.meta.Module; {
		case m == nil:
		case n.shared:
			shared[m.Dir] = true
		case n.main:
			s.Home, modules[m.Dir] = m.Dir, true
			if n.meta.Name == "main" {
				mains = append(mains, n.meta.Dir)
			}
		}
	}
	if len(modules) != 1 {
		return repo.Scope{}
	}
	s.Services, s.Shared = repo.ServicesIn(s.Home, mains), slices.Sorted(maps.Keys(shared))
	targeted := map[string]bool{}
	for _, n := range l.nodes {
		if n.target {
			targeted[repo.Holder(s.Services, n.meta.Dir)] = true
		}
	}
	if dirs := slices.Collect(maps.Keys(targeted)); len(dirs) == 1 && dirs[0] != "" {
		s.Home = dirs[0]
	}
	return s
}

// markServices sets Service, Common and Included of each package, given the services inside the module.
func (l *loader) markServices(services []string) {
	members := map[string][]*node{} // "" stands for the module
	for _, n := range l.nodes {
		if n.pkg == nil || !n.main || n.shared || n.meta.ForTest != "" {
			continue
		}
		members[""] = append(members[""], n)
		if n.pkg.Service = repo.Holder(services, n.meta.Dir); n.pkg.Service != "" {
			members[n.pkg.Service] = append(members[n.pkg.Service], n)
		}
	}
	users, isWanted := map[*node]int{}, map[*node]bool{}
	for service, nodes := range members {
		isWhole := !slices.ContainsFunc(nodes, func(n *node) bool { return !n.target })
		for n := range withImports(nodes) {
			isWanted[n] = isWanted[n] || isWhole
			if service != "" {
				users[n]++
			}
		}
	}
	for _, n := range l.nodes {
		if p := n.pkg; p != nil {
			p.Common = n.shared || n.main && p.Service == "" && users[n] > 1
			p.Included = p.Common && !n.target && isWanted[n]
		}
	}
}
