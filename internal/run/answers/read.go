package answers

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"

	"github.com/deliverylint/deliverylint/internal/base/yamlfile"
)

// Read parses and validates a file. The error describes the first mistake, with its line.
func Read(name string, data []byte) (*File, error) {
	f := &File{Name: name, Data: data}
	if err := f.parse(); err != nil {
		line, message := yamlfile.Locate(err, 1)
		return nil, fmt.Errorf("%s:%d: %s%s", name, line, message, yamlfile.OddSpaceHint(data))
	}
	return f, nil
}

func errorAt(n ast.Node, format string, args ...any) error {
	return &yamlfile.Error{Line: yamlfile.Line(n), Message: fmt.Sprintf(format, args...)}
}

func (f *File) parse() error {
	bodies, err := yamlfile.Parse(f.Data)
	switch {
	case err != nil:
		return err
	case len(bodies) == 0:
		return nil
	case len(bodies) > 1:
		return errorAt(bodies[1], "a second document in one file")
	}
	top, ok := bodies[0].(*ast.MappingNode)
	if !ok {
		return errorAt(bodies[0], "expected a mapping with version and answers")
	}
	f.inline = top.IsFlowStyle
	// The version comes first, because a later format may have other keys.
	if err := checkVersion(top); err != nil {
		return err
	}
	for _, pair := range top.Values {
		switch key := pair.Key.GetToken().Value; key {
		case "version":
			if f.listLine > 0 {
				f.lastLine = yamlfile.Line(pair.Key) - 1
			}
		case "answers":
			f.listLine = yamlfile.Line(pair.Key)
			if err := f.parseList(pair.Value); err != nil {
				return err
			}
		default:
			return errorAt(pair.Key, "unknown key %s (known: version, answers)", key)
		}
	}
	return nil
}

func checkVersion(top *ast.MappingNode) error {
	for _, pair := range top.Values {
		if pair.Key.GetToken().Value != "version" {
			continue
		}
		if got := pair.Value.GetToken().Value; got != strconv.Itoa(Version) {
			return errorAt(pair.Key, "version %s is not supported: this deliverylint reads version %d", got, Version)
		}
		return nil
	}
	return errorAt(top, "version: %d is missing", Version)
}

func (f *File) parseList(n ast.Node) error {
	if _, empty := n.(*ast.NullNode); empty {
		return nil
	}
	list, ok := n.(*ast.SequenceNode)
	if !ok {
		return errorAt(n, "answers: expected a list")
	}
	f.inline = f.inline || list.IsFlowStyle && len(list.Values) > 0
	byKey := map[Key][]int{}
	for i, item := range list.Values {
		line := yamlfile.Line(item)
		if !list.IsFlowStyle {
			line = list.Entries[i].Start.Position.Line
		}
		e, err := parseEntry(item)
		if err != nil {
			line, message := yamlfile.Locate(err, line)
			return &yamlfile.Error{Line: line, Message: message}
		}
		for _, earlier := range byKey[e.Key()] {
			// Two branches may have given the same answer.
			if other := &f.Entries[earlier]; other.SameSite(&e) && (other.Answer != e.Answer || other.Rule != e.Rule) {
				return &yamlfile.Error{Line: line, Message: fmt.Sprintf("the site has another answer in line %d", f.starts[earlier])}
			}
		}
		byKey[e.Key()] = append(byKey[e.Key()], i)
		f.Entries, f.starts = append(f.Entries, e), append(f.starts, line)
	}
	return nil
}

func parseEntry(n ast.Node) (Entry, error) {
	var e Entry
	if err := yaml.NodeToValue(n, &e, yaml.Strict()); err != nil {
		return e, err
	}
	slices.Sort(e.Effects)
	slices.Sort(e.Handlers)
	for _, field := range [][2]string{{"rule", e.Rule}, {"package", e.Package}, {"function", e.Function}, {"call", e.Call}} {
		if strings.TrimSpace(field[1]) == "" {
			return e, errors.New(field[0] + " is missing")
		}
	}
	switch {
	case e.Overrides != "" && e.Overrides != NoSite && e.Overrides != SafeSite:
		return e, fmt.Errorf("overrides must be %s or %s, not %q", NoSite, SafeSite, e.Overrides)
	case e.Index < 0:
		return e, errors.New("index must not be negative")
	}
	return e, e.Answer.Check(e.Reason)
}
