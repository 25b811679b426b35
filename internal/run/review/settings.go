package review

import (
	"bytes"
	"fmt"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file stores wide answers in the settings. It inserts text, so that the rest of
// the file keeps its comments and layout.

// A setting is an entry of a section such as topics.
type setting struct{ section, key, value string }

func (s setting) sameEntry(other setting) bool {
	return s.section == other.section && s.key == other.key
}

// settingsFor returns the entries that make the statement, which may be nil.
func settingsFor(s *finding.Statement, reason string) []setting {
	if s == nil {
		return nil
	}
	section, value := s.Setting(strconv.Quote(reason))
	return slicex.Map(s.Subjects, func(subject string) setting { return setting{section, subject, value} })
}

// addSettings returns the settings file with the entries added.
func addSettings(cat *catalog.Catalog, name string, data []byte, list []setting) ([]byte, error) {
	text, err := textfile.Decode(data)
	if err != nil {
		return nil, err
	}
	if text != "" && !strings.HasSuffix(text, "\n") {
		text += "\n"
	}
	for _, s := range list {
		text = insert(text, s)
		if _, _, err := cat.With(filepath.Base(name), []byte(text)); err != nil {
			return nil, fmt.Errorf("cannot edit %s: add %q: %s under %s yourself (%w)", filepath.Base(name), s.key, s.value, s.section, err)
		}
	}
	if bytes.Contains(data, []byte("\r\n")) {
		text = strings.ReplaceAll(text, "\n", "\r\n")
	}
	return []byte(text), nil
}

// firstChild matches the indentation of the first line that is neither blank nor a comment.
var firstChild = regexp.MustCompile(`(?m)^( *)[^\s#]`)

func insert(text string, s setting) string {
	entry := strconv.Quote(s.key) + ": " + s.value
	key := `(?m)^["']?` + s.section + `["']? *:`
	if at := regexp.MustCompile(key + ` *(#.*)?\n`).FindStringIndex(text); at != nil {
		indent := "  "
		if m := firstChild.FindStringSubmatch(text[at[1]:]); m != nil && m[1] != "" {
			indent = m[1]
		}
		return text[:at[1]] + indent + entry + "\n" + text[at[1]:]
	}
	if at := regexp.MustCompile(key + ` *\{`).FindStringIndex(text); at != nil {
		if !strings.HasPrefix(strings.TrimSpace(text[at[1]:]), "}") {
			entry += ", "
		}
		return text[:at[1]] + entry + text[at[1]:]
	}
	return text + s.section + ":\n  " + entry + "\n"
}
