package plan

import (
	"path/filepath"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file builds the module as a scaffold command would leave it, without writing anything.

// scaffoldWith returns the command that generates a package where a fix in pkg would put it.
func scaffoldWith(pkg *edit.Package, kind finding.Scaffold, flags ...string) hint.Command {
	args := append([]string{string(kind)}, flags...)
	root, dir := pkg.GeneratedDir(kind)
	if filepath.Dir(dir) != root {
		args = append(args, "-dir", "internal/"+string(kind))
	}
	return hint.Scaffold.With(args...).In(root)
}

// withInbox returns the module with a generated inbox, or nil if the command would refuse.
func (s *search) withInbox() *edit.Module {
	root, dir := s.pkg.GeneratedDir(finding.Inbox)
	if root == "" {
		return nil
	}
	return memo.Get(&s.inboxes, dir, func(string) *edit.Module {
		sources, err := edit.Render(scaffold.Options{Spec: scaffold.Spec{Kind: string(finding.Inbox)}, Dir: dir})
		if err != nil {
			return nil
		}
		return s.pkg.Extended(sources)
	})
}
