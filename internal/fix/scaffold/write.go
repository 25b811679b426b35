package scaffold

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/atomicfile"
)

// Existing returns the names of the files that already exist and are not marked as generated.
func Existing(files []File) ([]string, error) {
	var names []string
	for _, f := range files {
		info, err := os.Lstat(f.Name)
		switch {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			return nil, err
		case info.IsDir():
			return nil, fmt.Errorf("%s is a folder", f.Name)
		case !isMarked(f.Name):
			names = append(names, f.Name)
		}
	}
	return names, nil
}

// Write writes all of the files and edits or none, and creates their directories. It replaces
// the user's files only with force. A symbolic link is replaced, not followed.
func Write(files []File, force bool, edits ...atomicfile.File) error {
	existing, err := Existing(files)
	if err != nil {
		return err
	}
	if len(existing) > 0 && !force {
		dir, verb := filepath.Dir(existing[0]), "are"
		if len(existing) == 1 {
			verb = "is"
		}
		names := strings.ReplaceAll(strings.Join(existing, ", "), dir+string(filepath.Separator), "")
		return fmt.Errorf("%s: %s %s already there (-force replaces)", dir, names, verb)
	}
	var all []atomicfile.File
	for _, f := range files {
		if err := os.MkdirAll(filepath.Dir(f.Name), 0o777); err != nil {
			return err
		}
		all = append(all, atomicfile.File{Name: f.Name, Data: f.Data, NoFollow: true})
	}
	return atomicfile.WriteAll(append(all, edits...))
}

// Overlay returns the contents of the files that p creates or edits, by name.
func (p *Plan) Overlay() map[string][]byte {
	overlay := map[string][]byte{}
	for _, f := range p.Files {
		overlay[f.Name] = f.Data
	}
	for _, f := range p.Edits {
		overlay[f.Name] = f.Data
	}
	return overlay
}
