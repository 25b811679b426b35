package review

import (
	"errors"
	"io/fs"
	"regexp"
	"slices"
	"strconv"

	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/base/yamlfile"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// An Offer is a setting that some findings need for their fixes.
type Offer struct {
	*finding.Fact
	// Findings counts the findings that need it.
	Findings int

	files *Files
}

// Offers returns the settings that the routes of the findings of one module need.
func Offers(list []finding.Finding, files *Files) []Offer {
	var offers []Offer
	for _, f := range list {
		if f.FixRoute == nil {
			continue
		}
		for _, need := range f.FixRoute.Needs {
			if need.Fact == nil {
				continue
			}
			i := slices.IndexFunc(offers, func(o Offer) bool { return o.Section == need.Fact.Section && o.Entry() == need.Fact.Entry() })
			if i < 0 {
				i, offers = len(offers), append(offers, Offer{Fact: need.Fact, files: files})
			}
			offers[i].Findings++
		}
	}
	return offers
}

var namePlaceholder = regexp.MustCompile(`<field>|<column>`)

// IsChoice reports whether one of the candidates completes the setting. States must be
// arranged by hand.
func (o Offer) IsChoice() bool { return len(o.Candidates) > 0 && namePlaceholder.MatchString(o.Value) }

// Accept returns the edit that stores the setting with a candidate. It reads the settings
// again, since other answers may have changed them.
func (o Offer) Accept(candidate string) (*Edits, error) {
	files := *o.files
	var err error
	if files.Settings, err = textfile.Read(files.SettingsPath, yamlfile.MaxSize); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	e := NewEdits()
	e.files = append(e.files, &files)
	e.settings[files.SettingsPath] = []setting{{o.Section, o.Key, namePlaceholder.ReplaceAllLiteralString(o.Value, strconv.Quote(candidate))}}
	return e, nil
}
