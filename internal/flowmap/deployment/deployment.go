// Package deployment looks up the settings of a program in the files of its
// repository: YAML and JSON configuration, env files, Compose files and Kubernetes
// manifests.
//
// Keys are compared without case and punctuation, so KAFKA_TOPIC matches kafka.topic.
// A Compose service applies only to the program that it builds or runs, if that can be
// determined. Otherwise the files nearest to the main package win.
package deployment

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/goccy/go-yaml/ast"

	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/base/yamlfile"
)

// A Key identifies a setting.
type Key struct {
	// Path leads from the root of the configuration to the setting.
	Path []string
	// Env is an environment variable that also sets it, or "".
	Env string
}

// A Value is the value of a setting in one file.
type Value struct{ Text, File string }

type entry struct {
	Value
	// program is the directory of the only main package to which the entry applies, or "".
	program string
	// prefixed reports whether the key has further words before those that index the entry.
	prefixed bool
}

// Files holds the settings of a repository. They are read on first use.
type Files struct {
	root    string
	once    sync.Once
	entries map[string][]entry
}

// New returns the settings in the files below root.
func New(root string) *Files { return &Files{root: root, entries: map[string][]entry{}} }

// Lookup returns the values of key for the main package in dir.
func (f *Files) Lookup(dir string, key Key) []Value {
	f.once.Do(f.read)
	var best []Value
	var bestRank []int
	for i, name := range []string{key.Env, strings.Join(key.Path, "")} {
		for _, e := range f.entries[strings.Join(words(name), "")] {
			if e.program != "" && e.program != dir {
				continue
			}
			rank := []int{1, len(e.program), proximity(dir, e.File), i}
			if e.program != "" {
				rank[2] = 0 // each service that runs the program is one of its deployments
			}
			if e.prefixed {
				rank[0] = 0
			}
			switch slices.Compare(rank, bestRank) {
			case 1:
				best, bestRank = []Value{e.Value}, rank
			case 0:
				best = append(best, e.Value)
			}
		}
	}
	return best
}

// proximity counts the leading elements that two paths share.
func proximity(dir, file string) int {
	a, b := strings.Split(dir, string(filepath.Separator)), strings.Split(file, string(filepath.Separator))
	n := 0
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	return n
}

// SplitList splits a comma-separated value.
func SplitList(value string) []string {
	return strings.FieldsFunc(value, func(r rune) bool { return r == ',' || r == ' ' })
}

func words(key string) []string {
	return strings.FieldsFunc(strings.ToLower(key), func(r rune) bool { return r == '_' || r == '.' || r == '-' })
}

var search = textfile.Search{
	Include:  []string{"*.yml", "*.yaml", "*conf*.json", "*settings*.json", "*.env", ".env.*", "env.example"},
	Exclude:  []string{"*[._-]test.*", "test.*", "*.test", "*swagger*", "*openapi*", "*lock.*"},
	FileSize: textfile.MiB / 4, TotalSize: 16 * textfile.MiB, Files: 2000, Dirs: 50000,
}

// read skips the files that it cannot parse, such as templates. Their settings stay unresolved.
func (f *Files) read() {
	new(textfile.Reader).Walk(f.root, search, func(path, text string) {
		at := entry{Value: Value{File: path}}
		if ext := filepath.Ext(path); ext != ".yml" && ext != ".yaml" && ext != ".json" {
			for line := range strings.Lines(text) {
				f.addAssignment(at, line)
			}
			return
		}
		documents, _ := yamlfile.Parse([]byte(text))
		for _, doc := range documents {
			f.addNode(at, "", doc)
		}
	})
}

var (
	assignment   = regexp.MustCompile(`^\s*(?:export\s+)?([\w.]+)\s*=\s*(?:"([^"]*)"|'([^']*)'|([^\s#]*))`)
	withDefault  = regexp.MustCompile(`\$\{\w+:?[-:]([^}]*)\}`)
	userPassword = regexp.MustCompile(`://[^/]*@`)
)

func (f *Files) addAssignment(at entry, line string) bool {
	m := assignment.FindStringSubmatch(line)
	if m != nil {
		f.add(at, m[1], cmp.Or(m[2:]...))
	}
	return m != nil
}

func (f *Files) add(e entry, key, value string) {
	e.Text = userPassword.ReplaceAllString(withDefault.ReplaceAllString(value, "$1"), "://")
	if e.Text == "" || strings.Contains(e.Text, "${") || strings.Contains(e.Text, "{{") {
		return
	}
	// A program may add a prefix to its variables, or decode only one section.
	for parts := words(key); len(parts) > 1 || len(parts) == 1 && !e.prefixed; parts, e.prefixed = parts[1:], true {
		name := strings.Join(parts, "")
		f.entries[name] = append(f.entries[name], e)
	}
}

func (f *Files) addNode(at entry, key string, node ast.Node) {
	switch n := node.(type) {
	case *ast.AnchorNode:
		f.addNode(at, key, n.Value)
	case *ast.StringNode:
		if key != "" || !f.addAssignment(at, n.Value) {
			f.add(at, key, n.Value)
		}
	case *ast.SequenceNode:
		for _, item := range n.Values {
			f.addNode(at, key, item)
		}
	case *ast.MappingNode:
		if name := scalar(child(n, "name")); name != "" && child(n, "value") != nil { // a variable of a container
			f.add(at, name, scalar(child(n, "value")))
			return
		}
		for _, pair := range n.Values {
			switch name := scalar(pair.Key); {
			case name == "environment":
				service := at
				service.program = programOf(n, filepath.Dir(at.File))
				f.addNode(service, "", pair.Value)
			case name == "data" && scalar(child(n, "kind")) == "ConfigMap":
				f.addNode(at, "", pair.Value)
			case scalar(child(n, "kind")) != "Secret":
				f.addNode(at, key+"."+name, pair.Value)
			}
		}
	}
}

func child(node ast.Node, name string) ast.Node {
	if m, ok := node.(*ast.MappingNode); ok {
		for _, pair := range m.Values {
			if scalar(pair.Key) == name {
				return pair.Value
			}
		}
	}
	return nil
}

func scalar(node ast.Node) string {
	if s, ok := node.(*ast.StringNode); ok {
		return s.Value
	}
	return ""
}

var goCommand = regexp.MustCompile(`\bgo (?:build|run|install)\b[^\n&;]*`)

// programOf returns the directory of the only package that the command or Dockerfile of
// a Compose service compiles, or "".
func programOf(service ast.Node, dir string) string {
	build := child(service, "build")
	dir = filepath.Join(dir, cmp.Or(scalar(build), scalar(child(build, "context"))))
	script := scalar(child(service, "command"))
	if build != nil && !goCommand.MatchString(script) {
		data, _ := new(textfile.Reader).ReadFile(filepath.Join(dir, cmp.Or(scalar(child(build, "dockerfile")), "Dockerfile")), textfile.MiB)
		script = strings.ReplaceAll(string(data), "\\\n", " ")
	}
	var found []string
	for _, command := range goCommand.FindAllString(script, -1) {
		args := strings.Fields(command)
		target := filepath.Join(dir, args[len(args)-1])
		if filepath.Ext(target) == ".go" {
			target = filepath.Dir(target)
		}
		if files, _ := os.ReadDir(target); slices.ContainsFunc(files, func(f os.DirEntry) bool { return filepath.Ext(f.Name()) == ".go" }) {
			found = append(found, target)
		}
	}
	if len(found) != 1 {
		return ""
	}
	return found[0]
}
