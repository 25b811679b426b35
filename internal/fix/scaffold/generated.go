package scaffold

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/front/generated"
)

// This file decides which files are the user's. The runtime, which is a wired outbox and package
// dbtx, is marked as generated, and each run replaces it. An unmarked file is replaced only with
// -force, and the settings are only added to.

const settingsFile = "settings.go"

// isMarked reports whether the named file exists and is marked as generated.
func isMarked(name string) bool { return strings.HasPrefix(readText(name), generated.OwnHeader) }

// IsMarked reports whether t holds a wired outbox that each run replaces.
func (t Target) IsMarked() bool { return isMarked(filepath.Join(t.Dir, "outbox.go")) }

// isRuntime reports whether f is part of the runtime.
func (p *Plan) isRuntime(f File) bool {
	if filepath.Ext(f.Name) != ".go" {
		return false
	}
	if filepath.Dir(f.Name) != p.target.Dir {
		return filepath.Base(filepath.Dir(f.Name)) == "dbtx"
	}
	return p.wired && filepath.Base(f.Name) != settingsFile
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

// KeepExisting removes the user's files from p. It fails if the package is not a marked one,
// and there is something to add to it.
func (p *Plan) KeepExisting() error {
	const regenerate = "regenerate it with -force, which replaces your edits; put your settings into " + settingsFile + " afterwards"
	switch {
	case p.previous == "":
	case strings.HasPrefix(p.previous, generated.OwnHeader):
		p.Files = slices.DeleteFunc(p.Files, func(f File) bool {
			isUsers := readText(f.Name) != "" && !isMarked(f.Name)
			if isUsers && p.isRuntime(f) {
				p.note("Warning: " + f.Name + " is not marked as generated, so only -force replaces it.")
			}
			return isUsers
		})
	case !p.target.IsWired():
		return errors.New("nothing was written, because " + p.target.Dir + " already holds an outbox that is not wired: " + regenerate)
	case len(p.Edits) > 0:
		return errors.New("nothing was written, because " + p.target.Dir + " holds the relay of an earlier version: " + regenerate)
	default:
		p.Files = nil
		p.note("Warning: " + p.target.Dir + " holds the relay of an earlier version, which one bad message can stop: " + regenerate + ".")
	}
	p.Obsolete = nil
	return nil
}
