package scaffold

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/front/generated"
)

// This file decides which files are the user's. The runtime, which is package dbtx, is marked as
// generated, and each run replaces it. An unmarked file is replaced only with -force.

// isMarked reports whether the named file exists and is marked as generated.
func isMarked(name string) bool { return strings.HasPrefix(readText(name), generated.OwnHeader) }

// isRuntime reports whether f is part of the runtime.
func (p *Plan) isRuntime(f File) bool {
	dir := filepath.Dir(f.Name)
	return filepath.Ext(f.Name) == ".go" && dir != p.target.Dir && filepath.Base(dir) == "dbtx"
}

// markRuntime marks the files of the runtime, and removes from p those that are up to date.
func (p *Plan) markRuntime() {
	for i, f := range p.Files {
		if p.isRuntime(f) {
			p.Files[i].Data = append([]byte(generated.OwnHeader+"\n\n"), f.Data...)
		}
	}
	p.Files = slices.DeleteFunc(p.Files, func(f File) bool {
		return p.isRuntime(f) && strings.ReplaceAll(readText(f.Name), "\r\n", "\n") == string(f.Data)
	})
}
