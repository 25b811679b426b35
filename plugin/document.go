package plugin

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// part is how errors name the plugin's part of .golangci.yml.
const part = "linters.settings.custom.deliverylint.settings"

// document is the plugin's part of .golangci.yml as the text of a .deliverylint.yml,
// in one line; nil if there is none.
//
// conf is that part as golangci-lint passes it, with its keys in lower case and cut at dots.
// written is the same part as the file has it, or nil if the file could not be read.
func document(conf, written any) ([]byte, error) {
	if conf == nil {
		return nil, nil
	}
	isExact := written != nil && slices.Equal(leaves(conf), leaves(written))
	if isExact {
		conf = written
	}
	given, ok := conf.(map[string]any)
	if !ok {
		return nil, errors.New(part + ": a mapping is wanted")
	}
	doc := maps.Clone(given)
	if delete(doc, baselineKey); len(doc) == 0 {
		return nil, nil
	}
	for _, key := range []string{"functions", "types", "messages", "tables", "publishers", "topics"} {
		// A topic's name may well be one word in lower case, which stays as it is.
		if _, isMapping := doc[key].(map[string]any); doc[key] == nil || isMapping && (isExact || key == "topics") {
			continue
		}
		entries, err := named(key, doc[key])
		if err != nil {
			return nil, fmt.Errorf("%s: %w", part, err)
		}
		doc[key] = entries
	}
	text, err := json.Marshal(doc)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", part, err)
	}
	return text, nil
}

// leaves lists the scalars of a YAML value with their paths. golangci-lint's changes to the
// keys do not affect the list.
func leaves(value any) []string {
	var list []string
	add := func(step string, child any) {
		for _, leaf := range leaves(child) {
			list = append(list, "."+step+leaf)
		}
	}
	switch value := value.(type) {
	case nil:
	case map[string]any:
		for key, child := range value {
			add(strings.ToLower(key), child)
		}
	case []any:
		for i, child := range value {
			add(strconv.Itoa(i), child)
		}
	default:
		list = append(list, fmt.Sprint("=", value))
	}
	slices.Sort(list)
	return list
}

// named turns a list of entries with names into a mapping.
func named(key string, value any) (map[string]any, error) {
	list, ok := value.([]any)
	if !ok {
		return nil, fmt.Errorf("%s: a list of entries with a name is wanted, since golangci-lint changes keys: - {name: (example.com/shop/events.Bus).Publish, ...}", key)
	}
	out := map[string]any{}
	for _, item := range list {
		entry, ok := item.(map[string]any)
		if !ok {
			return nil, fmt.Errorf("%s: an entry that is no mapping", key)
		}
		name, ok := entry["name"].(string)
		if !ok || name == "" {
			return nil, fmt.Errorf("%s: an entry without a name", key)
		}
		if out[name] != nil {
			return nil, fmt.Errorf("%s: %s stands twice", key, name)
		}
		rest := maps.Clone(entry)
		delete(rest, "name")
		out[name] = rest
	}
	return out, nil
}
