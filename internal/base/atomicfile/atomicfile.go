// Package atomicfile replaces files so that either all of them change or none does.
//
// The new contents are first written to temporary files in the target directories,
// which are then renamed. A failed rename undoes the earlier ones. SIGINT, SIGTERM and
// SIGHUP cancel the write before the first rename and are discarded after it, so
// writing should be a command's last step. SIGKILL or a power failure can leave some
// files replaced and temporary files behind, but no file partly written.
package atomicfile

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
)

// ErrInterrupted is returned when a signal cancels a write.
var ErrInterrupted = errors.New("interrupted; no file was changed")

// File is a file to create or replace. An existing file keeps its permissions.
type File struct {
	Name string
	Data []byte
	// Old, if not nil, is the content that the file must still have.
	Old []byte
	// NoFollow replaces a symbolic link itself instead of the file it points to.
	NoFollow bool
}

// WriteAll writes all of the files or, if it returns an error, none.
func WriteAll(files []File) error {
	signals := catchSignals()
	defer signal.Stop(signals)
	return writeAll(files, signals, os.Rename)
}

func catchSignals() chan os.Signal {
	signals := make(chan os.Signal, 1)
	for _, s := range []os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGHUP} {
		if !signal.Ignored(s) {
			signal.Notify(signals, s)
		}
	}
	return signals
}

func writeAll(files []File, signals <-chan os.Signal, rename func(from, to string) error) error {
	var list []*target
	defer func() {
		for _, t := range list {
			os.Remove(t.temp) // already gone if it was renamed
		}
	}()
	for _, f := range files {
		t, err := stage(f)
		if err != nil {
			return &fs.PathError{Op: "write", Path: f.Name, Err: cause(err)}
		}
		list = append(list, t)
		if len(signals) > 0 {
			return ErrInterrupted
		}
	}
	for i, t := range list {
		if err := rename(t.temp, t.path); err != nil {
			err = &fs.PathError{Op: "write", Path: files[i].Name, Err: cause(err)}
			for _, done := range list[:i] {
				if failed := done.restore(); failed != nil {
					err = fmt.Errorf("%w; %s could not be restored: %v", err, done.path, cause(failed))
				}
			}
			return err
		}
	}
	return nil
}

// WriteFile writes one file. A pipe or device is written to directly. The error does
// not name the file.
func WriteFile(name string, data []byte) error {
	if t, err := resolve(File{Name: name}); err == nil && t.isStream() {
		return cause(os.WriteFile(name, data, 0))
	}
	return cause(WriteAll([]File{{Name: name, Data: data}}))
}

// Check reports why [WriteFile] would fail, without changing the file.
func Check(name string) error {
	t, err := resolve(File{Name: name})
	if err != nil || t.isStream() {
		return cause(err)
	}
	signals := catchSignals()
	if err = t.writeTemp(nil); err == nil {
		err = os.Remove(t.temp)
	}
	if signal.Stop(signals); len(signals) > 0 {
		return ErrInterrupted
	}
	return cause(err)
}

// target is the directory entry that a write replaces.
type target struct {
	path string
	info fs.FileInfo // nil if the file does not exist
	old  []byte      // the content of a regular file
	link string      // the destination of a symbolic link
	temp string
}

func resolve(f File) (*target, error) {
	t := &target{path: f.Name}
	stat := os.Lstat
	if !f.NoFollow {
		stat = os.Stat
		if path, err := filepath.EvalSymlinks(f.Name); err == nil {
			t.path = path
		}
	}
	info, err := stat(t.path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return t, nil
	case err != nil:
		return nil, err
	case info.IsDir():
		return nil, errors.New("it is a folder")
	case info.Mode().Perm()&0o200 == 0:
		return nil, errors.New("it is read-only")
	}
	t.info = info
	return t, nil
}

func (t *target) isStream() bool {
	return t.info != nil && t.info.Mode().Type()&^fs.ModeSymlink != 0
}

// stage records the current state of f and writes its new content to a temporary file.
func stage(f File) (*target, error) {
	t, err := resolve(f)
	switch {
	case err != nil, t.info == nil:
	case t.isStream():
		err = errors.New("it is not a regular file")
	case t.info.Mode().IsRegular():
		t.old, err = os.ReadFile(t.path)
	default:
		t.link, err = os.Readlink(t.path)
	}
	if err != nil {
		return nil, err
	}
	if f.Old != nil && !bytes.Equal(t.old, f.Old) {
		return nil, errors.New("it has changed since it was read")
	}
	return t, t.writeTemp(f.Data)
}

func (t *target) writeTemp(data []byte) error {
	// Unlike os.CreateTemp, this gives a new file the permissions that the umask allows.
	t.temp = filepath.Join(filepath.Dir(t.path), ".deliverylint-"+rand.Text())
	f, err := os.OpenFile(t.temp, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o666)
	if errors.Is(err, fs.ErrNotExist) {
		return errors.New("its folder doesn't exist")
	} else if err != nil {
		return err
	}
	if t.info != nil && t.info.Mode().IsRegular() {
		err = f.Chmod(t.info.Mode().Perm())
	}
	if err == nil {
		_, err = f.Write(data)
	}
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		os.Remove(t.temp)
	}
	return err
}

// restore undoes the replacement of t.
func (t *target) restore() error {
	var err error
	switch {
	case t.info == nil:
		return os.Remove(t.path)
	case t.link != "":
		err = os.Symlink(t.link, t.temp)
	default:
		err = t.writeTemp(t.old)
	}
	if err != nil {
		return err
	}
	return os.Rename(t.temp, t.path)
}

// cause strips the file name, which may be a temporary one, from a file system error.
func cause(err error) error {
	if e, ok := errors.AsType[*fs.PathError](err); ok {
		return e.Err
	}
	if e, ok := errors.AsType[*os.LinkError](err); ok {
		return e.Err
	}
	return err
}
