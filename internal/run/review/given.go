package review

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/base/yamlfile"
	"github.com/deliverylint/deliverylint/internal/run/answers"
)

// A Given is an answer from a script, before it is matched with its question.
type Given struct {
	// ID is that of a question. It may end in site numbers, as in ID/1,3.
	ID string `json:"id"`
	// At is FILE:LINE, for a bug of Rule that no question covers. It takes the place of ID.
	At     string         `json:"at"`
	Rule   string         `json:"rule"`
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
	text, err := textfile.Decode(data) // PowerShell writes a byte order mark, or UTF-16
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	data = []byte(text)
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

// ParseAnswer returns the answer that a word stands for, in any case. "Yes" and "no" answer the question.
func ParseAnswer(word string) answers.Answer {
	switch strings.ToLower(strings.TrimSpace(word)) {
	case "y", "yes", "f", "fine":
		return answers.Fine
	case "n", "no", "b", "bug":
		return answers.Bug
	case "a", "accept":
		return answers.Accept
	}
	return answers.Answer(word)
}

// Position returns the place of a bug that g records. abs resolves a file name.
func (g Given) Position(abs func(string) string) (Position, error) {
	m := fileAndLine.FindStringSubmatch(g.At)
	switch {
	case m == nil:
		return Position{}, errors.New("the position must be FILE:LINE")
	case g.ID != "" || g.Sites != nil:
		return Position{}, errors.New("a position takes the place of the id and sites")
	case ParseAnswer(string(g.Answer)) != answers.Bug:
		return Position{}, errors.New("only a bug can be recorded at a position")
	case !answers.IsReason(g.Reason):
		return Position{}, errors.New("a bug at a position needs a reason")
	}
	line, _ := strconv.Atoi(m[2])
	return Position{abs(m[1]), line, g.Rule}, CheckRule(g.Rule)
}

var fileAndLine = regexp.MustCompile(`^(.+?):(\d{1,9})(:\d+)?:?$`)

// Resolve matches the answers with their questions. placed holds the question for each
// answer that has a position, in the same order.
func Resolve(list, placed []Question, given []Given) ([]Reply, error) {
	var replies []Reply
	for _, g := range given {
		g.Answer, g.Scope = ParseAnswer(string(g.Answer)), cmp.Or(Scope(strings.ToLower(string(g.Scope))), ScopeSites)
		if g.At != "" {
			replies, placed = append(replies, Reply{&placed[0], nil, g.Answer, g.Reason, g.Scope}), placed[1:]
			continue
		}
		if g.Rule != "" {
			return nil, fmt.Errorf("question %s: only a bug at a position takes a rule", g.ID)
		}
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
		replies = append(replies, Reply{q, sites, g.Answer, g.Reason, g.Scope})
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
	return nil, fmt.Errorf("no open question has the ID %q (pass the same files or packages as when it was listed; -answered includes the answered ones)", id)
}
