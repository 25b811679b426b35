package main

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"go/ast"
	"os"
	"path"
	"slices"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

// A candidate is a mutant that has not been type-checked. Those with the same ID are
// alternatives, of which the first that type-checks is used.
type candidate struct {
	mutant
	in *function
}

// propose adds a candidate that concerns the node at.
func (f *function) propose(fam family, kind string, at ast.Node, edits ...edit) {
	where := f.span(at)
	m := mutant{
		ID:     fmt.Sprintf("%.4x", sha256.Sum256(fmt.Append(nil, f.pkg.Path, where, kind))),
		Family: fam, Kind: kind, Breaking: fam != refactor, ExpectedRule: expectedRules[fam],
		Note:  fmt.Sprintf("%s:%d in %s", where.File, f.loaded.Fset.Position(at.Pos()).Line, f.decl.Name),
		Edits: edits,
		Focus: []span{where, f.span(f.decl)},
	}
	for _, caller := range f.callers {
		m.Focus = append(m.Focus, f.span(caller.decl))
	}
	f.candidates = append(f.candidates, candidate{m, f})
}

// applyOperators proposes all candidates of p.
func (p *program) applyOperators() {
	for _, f := range p.functions {
		if f.isDead() {
			continue
		}
		f.breakStatements() // also in generated code, which holds the queries of sqlc
		if !ast.IsGenerated(f.file) {
			f.breakTransaction()
			f.breakRelay()
			f.breakAck()
			f.breakChecks()
			f.refactor()
		}
	}
}

// generate returns a sample of the mutants of s. The findings only aim the harmless ones.
func (o *options) generate(s service, c clone, findings []build.Finding) ([]mutant, error) {
	p, err := loadProgram(c, o.cache)
	if err != nil {
		return nil, err
	}
	if errs := p.loaded.Errors; len(errs) > 0 {
		fmt.Fprintf(os.Stderr, "mutate: %s: skipping the code that does not load: %s\n", s.name(), errs[0].Message)
	}
	p.applyOperators()
	var breaking, atFinding, elsewhere []candidate
	for _, cand := range p.candidates {
		cand.service = s
		switch f := cand.in; {
		case o.excludes(cand.mutant):
		case cand.Breaking:
			breaking = append(breaking, cand)
		case f.hasFinding(findings):
			cand.Note += ", which has a finding"
			atFinding = append(atFinding, cand)
		case f.consumes || f.effects.has(publishes|storesEvent):
			elsewhere = append(elsewhere, cand)
		}
	}
	aimed := sample(atFinding, int(o.harmless+1)/2, o.seed)
	return slices.Concat(sample(breaking, int(o.breaking), o.seed), aimed, sample(elsewhere, int(o.harmless)-len(aimed), o.seed)), nil
}

func (f *function) hasFinding(findings []build.Finding) bool {
	s := f.span(f.decl)
	return slices.ContainsFunc(findings, func(x build.Finding) bool {
		return path.Join(f.clone.Path, x.File) == s.File && f.clone.linesOf(s, f.sources[s.File]).contain(x.Position)
	})
}

// sample draws up to n mutants that type-check. It prefers the kinds, and then the families,
// that it has drawn least, so that a frequent pattern does not crowd out the others.
func sample(candidates []candidate, n, seed int) (drawn []mutant) {
	rank := map[string]string{}
	for _, c := range candidates {
		rank[c.ID] = fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, seed, c.ID)))
	}
	ofFamily, ofKind := map[family]int{}, map[string]int{}
	for len(drawn) < n && len(candidates) > 0 {
		id := slices.MinFunc(candidates, func(a, b candidate) int {
			return cmp.Or(ofKind[a.Kind]-ofKind[b.Kind], ofFamily[a.Family]-ofFamily[b.Family], cmp.Compare(rank[a.ID], rank[b.ID]))
		}).ID
		for _, c := range filter(candidates, func(c candidate) bool { return c.ID == id }) {
			if c.Edits = c.in.complete(c.Edits); c.Edits != nil {
				drawn = append(drawn, c.mutant)
				ofFamily[c.Family]++
				ofKind[c.Kind]++
				break
			}
		}
		candidates = filter(candidates, func(c candidate) bool { return c.ID != id })
	}
	return drawn
}
