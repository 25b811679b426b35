package review

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/yamlfile"
	"github.com/deliverylint/deliverylint/internal/cli/answers"
)

// A Given is an answer from a script, before it is matched with its question.
type Given struct {
	// ID is that of a question. It may end in site numbers, as in ID/1,3.
	ID     string         `json:"id"`
	Sites  []int          `json:"sites"`
	Answer answers.Answer `json:"answer"`
	Reason string         `json:"reason"`
	Scope  Scope          `json:"scope"`
}

// ReadGiven reads a JSON document with a list of answers. name is for errors.
func ReadGiven(name string, r io.Reader) ([]Given, error) {
	data, err := io.ReadAll(io.LimitReader(r, yamlfile.MaxSize+1))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	if len(data) > yamlfile.MaxSize {
		return nil, fmt.Errorf("%s: the answers are larger than %d bytes", name, yamlfile.MaxSize)
	}
	var doc struct {
		Answers []Given `json:"answers"`
	}
	dec := json.NewDecoder(bytes.NewReader(data))
	dec.DisallowUnknownFields()
	switch err = dec.Decode(&doc); {
	case err != nil:
	case len(bytes.TrimSpace(data[dec.InputOffset():])) > 0:
		err = errors.New("text follows the document")
	case doc.Answers == nil:
		err = errors.New(`the list "answers" is missing`)
	default:
		return doc.Answers, nil
	}
	offset := dec.InputOffset()
	if e, ok := errors.AsType[*json.SyntaxError](err); ok {
		offset = e.Offset
	} else if e, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		offset, err = e.Offset, fmt.Errorf("%s must not be a JSON %s", cmp.Or(e.Field, "the document"), e.Value)
	}
	line := bytes.Count(data[:min(int(offset), len(data))], []byte("\n")) + 1
	return nil, fmt.Errorf(`%s:%d: %w; expected {"answers": [{"id": ..., "answer": ..., "reason": ...}]}`, name, line, err)
}

// Resolve matches the answers with their questions.
func Resolve(list []Question, given []Given) ([]Reply, error) {
	var replies []Reply
	for _, g := range given {
		id, numbers, selects := strings.Cut(g.ID, "/")
		q, err := find(list, id)
		if err != nil {
			return nil, err
		}
		for _, n := range g.Sites {
			numbers += "," + strconv.Itoa(n)
		}
		sites, err := ParseSites(q, numbers)
		if err != nil {
			return nil, err
		}
		if len(sites) == 0 && (selects || g.Sites != nil) {
			return nil, fmt.Errorf("question %s: the list of sites is empty", id)
		}
		replies = append(replies, Reply{q, sites, g.Answer, g.Reason, cmp.Or(g.Scope, ScopeSites)})
	}
	return replies, nil
}

func find(list []Question, id string) (*Question, error) {
	if i := slices.IndexFunc(list, func(q Question) bool { return q.ID == id }); i >= 0 {
		return &list[i], nil
	}
	if stem, _, ok := strings.Cut(id, "-"); ok {
		for _, q := range list {
			if strings.HasPrefix(q.ID, stem+"-") {
				return nil, fmt.Errorf("question %s has changed since it was listed and is now %s: read it again", id, q.ID)
			}
		}
	}
	return nil, fmt.Errorf("no open question has the ID %q (deliverylint review lists them; -answered includes the answered ones)", id)
}
