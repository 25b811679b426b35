package baseline

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"

	"github.com/deliverylint/deliverylint/internal/base/yamlfile"
)

// maxErrors is how many mistakes an error lists.
const maxErrors = 10

// Read reads a baseline. Every mistake in it is an error with its line, so that
// none makes a finding vanish or come back.
func Read(name string, data []byte) (*File, error) {
	r := reader{file: &File{Name: name}, seen: map[string]int{}}
	bodies, err := yamlfile.Parse(data)
	if err != nil {
		return nil, fmt.Errorf("%w%s", r.wrap(err, 1), yamlfile.OddSpaceHint(data))
	}
	for _, body := range bodies {
		r.document(body)
	}
	if !r.versioned && len(r.errs) == 0 {
		r.add(1, "version: 1 is missing")
	}
	if len(r.errs) > 0 {
		r.errs[0] = fmt.Errorf("%w%s", r.errs[0], yamlfile.OddSpaceHint(data))
	}
	if more := len(r.errs) - maxErrors; more > 0 {
		r.errs = append(r.errs[:maxErrors], fmt.Errorf("and %d more", more))
	}
	r.file.placeComments(yamlfile.Comments(data), r.keys, r.listLine)
	return r.file, errors.Join(r.errs...)
}

type reader struct {
	file      *File
	seen      map[string]int
	versioned bool
	errs      []error
	// keys are those of the entries, and listLine is the line of the key findings.
	keys     []keyLine
	listLine int
}

func (r *reader) add(line int, format string, args ...any) {
	r.errs = append(r.errs, fmt.Errorf("%s:%d: %s", r.file.Name, line, fmt.Sprintf(format, args...)))
}

// wrap adds the position to a YAML error.
func (r *reader) wrap(err error, defaultLine int) error {
	line, message := yamlfile.Locate(err, defaultLine)
	return fmt.Errorf("%s:%d: %s", r.file.Name, line, message)
}

func (r *reader) document(body ast.Node) {
	var pairs []*ast.MappingValueNode
	switch n := body.(type) {
	case *ast.MappingNode:
		pairs = n.Values
	case *ast.MappingValueNode:
		pairs = []*ast.MappingValueNode{n}
	default:
		r.add(yamlfile.Line(body), "version and findings are wanted")
	}
	for _, p := range pairs {
		switch key := p.Key.GetToken().Value; key {
		case "version":
			r.versioned = true
			if p.Value.GetToken().Value != "1" {
				r.add(yamlfile.Line(p.Key), "version %s is not known, only 1 is", p.Value)
			}
		case "findings":
			r.listLine = cmp.Or(r.listLine, yamlfile.Line(p.Key))
			r.findings(p.Value)
		default:
			r.add(yamlfile.Line(p.Key), "unknown key %s (known: version, findings)", key)
		}
	}
}

func (r *reader) findings(n ast.Node) {
	switch n := n.(type) {
	case *ast.NullNode:
	case *ast.SequenceNode:
		for _, item := range n.Values {
			r.entry(item)
		}
	default:
		r.add(yamlfile.Line(n), "findings: a list is wanted")
	}
}

func (r *reader) entry(item ast.Node) {
	e := Entry{Line: yamlfile.Line(item)}
	lines := map[string]int{}
	var keys []keyLine
	if m, ok := item.(*ast.MappingNode); ok && len(m.Values) > 0 {
		keys = keysOf(len(r.file.Entries), m)
		e.Line = yamlfile.Line(m.Values[0].Key)
		for _, p := range m.Values {
			lines[p.Key.GetToken().Value] = yamlfile.Line(p.Value)
		}
	}
	if err := yaml.NodeToValue(item, &e, yaml.Strict()); err != nil {
		err = r.wrap(err, e.Line)
		if strings.Contains(err.Error(), "unknown field") {
			err = fmt.Errorf("%w (known: rule, package, function, fingerprint, topic, table, call, config, state, reason)", err)
		}
		r.errs = append(r.errs, err)
		return
	}
	r.check(e, lines)
	r.file.Entries, r.keys = append(r.file.Entries, e), append(r.keys, keys...)
}

// check validates an entry. lines holds the line of each value by key.
func (r *reader) check(e Entry, lines map[string]int) {
	at := func(key string) int { return cmp.Or(lines[key], e.Line) }
	e.Reason = strings.TrimSpace(e.Reason)
	switch {
	case e.Rule == "":
		r.add(at("rule"), "rule is missing")
	case e.Package == "":
		r.add(at("package"), "package is missing")
	case e.Fingerprint == "":
		r.add(at("fingerprint"), "fingerprint is missing")
	case e.State != Todo && e.State != Accepted:
		r.add(at("state"), "state %q is neither todo nor accepted", e.State)
	case e.State == Accepted && e.Reason == "":
		r.add(e.Line, "accepted without a reason: add reason, or make the state todo")
	case r.seen[e.Fingerprint] > 0:
		r.add(e.Line, "%s stands twice, first in line %d", e.Fingerprint, r.seen[e.Fingerprint])
	}
	r.seen[e.Fingerprint] = e.Line
}
