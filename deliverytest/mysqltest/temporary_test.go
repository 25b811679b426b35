//go:build unix

package mysqltest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestMissingServer(t *testing.T) {
	defer func(usual []string) { installed = usual }(installed)
	dir := t.TempDir()
	installed = nil
	t.Setenv("PATH", dir)
	_, err := startTemporary()
	if err == nil || !strings.Contains(err.Error(), "neither mysqld nor mariadbd was found") || !strings.Contains(err.Error(), howToStart) {
		t.Errorf("without a server, the error is %v", err)
	}
	check(t, os.WriteFile(filepath.Join(dir, "mysqld"), []byte("#!/bin/sh\n[ $2 = --version ] || { echo the disk is full; exit 1; }\n"), 0o700))
	_, err = startTemporary()
	if err == nil || !strings.Contains(err.Error(), "the disk is full") || !strings.Contains(err.Error(), howToStart) {
		t.Errorf("with a server that fails, the error is %v", err)
	}
}
