package plan

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/fix/wire"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file builds the module as a scaffold command would leave it, without writing anything.

// A supposition is the result of a scaffold command.
type supposition struct {
	module *edit.Module // nil if the command would refuse
	// needsLines is set if the command leaves lines for the user to add.
	needsLines bool
}

// scaffoldCommand returns the command that generates the package which a fix in pkg needs.
func scaffoldCommand(pkg *edit.Package, kind finding.Scaffold) hint.Command {
	if kind == finding.Outbox {
		return scaffoldWith(pkg, kind, "-wire")
	}
	return scaffoldWith(pkg, kind)
}

// scaffoldWith returns the command that generates a package where a fix in pkg would put it.
func scaffoldWith(pkg *edit.Package, kind finding.Scaffold, flags ...string) hint.Command {
	args := append([]string{string(kind)}, flags...)
	root, dir := pkg.GeneratedDir(kind)
	if filepath.Dir(dir) != root {
		args = append(args, "-dir", "internal/"+string(kind))
	}
	return hint.Scaffold.With(args...).In(root)
}

// suppose returns the module with a generated package.
func (s *search) suppose(kind finding.Scaffold) supposition {
	root, dir := s.pkg.GeneratedDir(kind)
	known, ok := s.supposed[dir]
	switch {
	case ok, root == "":
	case kind == finding.Inbox:
		if sources, err := edit.Render(scaffold.Options{Spec: scaffold.Spec{Kind: string(kind)}, Dir: dir}); err == nil {
			known.module = s.pkg.Extended(sources)
		}
	default:
		known = s.withOutbox(dir)
	}
	s.supposed[dir] = known
	return known
}

// withOutbox returns the module as scaffold outbox -wire would leave it, except that the
// client calls are only known to be wrapped.
func (s *search) withOutbox(dir string) supposition {
	target, err := scaffold.Locate(dir)
	if entries, _ := os.ReadDir(dir); err != nil || len(entries) > 0 {
		return supposition{}
	}
	in := wire.Input{Siblings: s.pkg.Module.Siblings, Program: s.program.Program, Outbox: target}
	for _, p := range s.pkg.Module.Packages {
		if len(p.Files) > 0 && strings.HasPrefix(p.Fset.File(p.Files[0].FileStart).Name(), target.Root+string(filepath.Separator)) {
			in.Packages = append(in.Packages, p)
		}
	}
	for _, relay := range s.program.Recovery.OutboxRelays() {
		in.Relays = append(in.Relays, relay.Func.Pos.Start())
	}
	in.Findings = s.publishes
	plan, err := wire.Survey(in)
	if err != nil { // the module has a relay already
		return supposition{}
	}
	// A fixer uses only the part of the package that is the same for all clients.
	o := scaffold.Options{Spec: scaffold.Spec{Kind: "outbox", DB: plan.DB, Driver: plan.Driver, Parts: plan.Parts}, Dir: dir, Clients: []scaffold.Client{{Name: scaffold.CoreNATS}}}
	sources, err := edit.Render(o)
	if err != nil {
		return supposition{}
	}
	module := s.pkg.Extended(sources)
	module.Wiring = plan.Calls
	return supposition{module: module, needsLines: plan.NeedsLines}
}
