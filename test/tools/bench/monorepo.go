package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

var (
	modulePath = regexp.MustCompile(`(?m)^module (\S+)`)
	tableName  = regexp.MustCompile(`\b(TABLE|FROM|UPDATE|INTO|REFERENCES) ([a-z_]+)`)
)

// generate replaces dir with one module of about the given number of Go lines. It
// consists of copies of service, each with its own executable, tables and main topic.
func generate(dir string, service fs.FS, lines int) (copies int, err error) {
	tree, copied := map[string]string{}, map[string]string{}
	serviceLines := 0
	err = fs.WalkDir(service, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := fs.ReadFile(service, name)
		switch filepath.Ext(name) {
		case ".go":
			serviceLines += strings.Count(string(data), "\n")
			copied[name] = string(data)
		case ".sql":
			copied[name] = string(data)
		default:
			tree[name] = string(data)
		}
		return err
	})
	if err != nil {
		return 0, err
	}
	module := modulePath.FindStringSubmatch(tree["go.mod"])
	if module == nil || serviceLines == 0 {
		return 0, fmt.Errorf("%v is not a Go module", service)
	}
	for ; copies*serviceLines < lines; copies++ {
		prefix := fmt.Sprintf("s%d", copies)
		for name, text := range copied {
			text = strings.ReplaceAll(text, module[1], module[1]+"/"+prefix)
			text = strings.ReplaceAll(text, strconv.Quote(path.Base(module[1])), strconv.Quote(prefix)) // the topic
			tree[prefix+"/"+name] = tableName.ReplaceAllString(text, "$1 "+prefix+"_$2")
		}
	}
	if err := os.RemoveAll(dir); err != nil {
		return 0, err
	}
	for name, text := range tree {
		name = filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o777), os.WriteFile(name, []byte(text), 0o666)); err != nil {
			return 0, err
		}
	}
	return copies, nil
}
