package dryrun

import (
	"errors"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/fix/wire"
	"github.com/deliverylint/deliverylint/internal/know/finding"
)

// This file builds the module as a scaffold command would leave it, without writing anything.

// A supposition is the result of a scaffold command: a module, or the reason why it refuses.
type supposition struct {
	module *fix.Module
	err    error
	// needsLines is set if the command leaves lines for the user to add.
	needsLines bool
}

// scaffoldDir returns the directory for a generated package: beside an existing package
// dbtx, which it shares, or else in the module's directory internal if there is one.
func (s *search) scaffoldDir(kind finding.Scaffold) (root, dir string) {
	target, _ := scaffold.Locate(filepath.Join(filepath.Dir(s.finding.Pos.Filename), string(kind)))
	root = target.Root // set even if that directory is taken
	isDir := func(elem ...string) bool {
		info, err := os.Stat(filepath.Join(root, filepath.Join(elem...)))
		return err == nil && info.IsDir()
	}
	if isDir("internal") && !isDir("dbtx") {
		return root, filepath.Join(root, "internal", string(kind))
	}
	return root, filepath.Join(root, string(kind))
}

// command returns the scaffold command that the dry run supposes.
func (s *search) command(kind finding.Scaffold) string {
	command := "deliverylint scaffold " + string(kind)
	if kind == finding.Outbox {
		command += " -wire"
	}
	if root, dir := s.scaffoldDir(kind); filepath.Dir(dir) != root {
		command += " -dir internal/" + string(kind)
	}
	return command
}

var scaffoldCommand = regexp.MustCompile("deliverylint scaffold [^`]*")

// suppose returns the module with a generated package.
func (s *search) suppose(kind finding.Scaffold) supposition {
	root, dir := s.scaffoldDir(kind)
	known, ok := s.supposed[dir]
	switch {
	case ok:
	case root == "":
		known.err = errors.New("it is in no module")
	case kind == finding.Inbox:
		known.module, known.err = s.withScaffold(scaffold.Options{Spec: scaffold.Spec{Kind: string(kind)}, Dir: dir})
	default:
		known = s.withOutbox(dir)
	}
	s.supposed[dir] = known
	return known
}

var errNoScaffold = errors.New("none can be generated for this module")

// withOutbox returns the module as scaffold outbox -wire would leave it, except that the
// client calls are only known to be wrapped.
func (s *search) withOutbox(dir string) supposition {
	target, err := scaffold.Locate(dir)
	if entries, _ := os.ReadDir(dir); err != nil || len(entries) > 0 {
		return supposition{err: errors.New("the directory for a generated one is taken")}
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
	if err != nil {
		return supposition{err: errors.New("the module has a relay for another table, beside which none is generated")}
	}
	// A fixer uses only the part of the package that is the same for all clients.
	o := scaffold.Options{Spec: scaffold.Spec{Kind: "outbox", DB: plan.DB, Driver: plan.Driver, Parts: plan.Parts}, Dir: dir, Clients: []scaffold.Client{{Name: scaffold.CoreNATS}}}
	module, err := s.withScaffold(o)
	if err != nil {
		return supposition{err: err}
	}
	module.Wiring = plan.Calls
	return supposition{module: module, needsLines: plan.NeedsLines}
}

// withScaffold returns the module with the declarations of the packages that o generates.
func (s *search) withScaffold(o scaffold.Options) (*fix.Module, error) {
	o.Complete, o.Migrations = true, "none"
	target, err := scaffold.Locate(o.Dir)
	if err != nil {
		return nil, errNoScaffold
	}
	plan, err := scaffold.NewPlan(o)
	if err != nil {
		return nil, errNoScaffold
	}
	sources := map[string][][]byte{}
	for _, file := range plan.Files {
		if strings.HasSuffix(file.Name, ".go") && !strings.HasSuffix(file.Name, "_test.go") {
			importPath := path.Join(path.Dir(target.ImportPath), filepath.Base(filepath.Dir(file.Name)))
			sources[importPath] = append(sources[importPath], file.Data)
		}
	}
	var added []fix.Source
	for _, importPath := range slices.Sorted(maps.Keys(sources)) { // dbtx before the package that imports it
		added = append(added, fix.Source{Path: importPath, Files: sources[importPath]})
	}
	return s.pkg.Extended(added), nil
}
