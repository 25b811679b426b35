package reviewreport

import (
	"bytes"
	"encoding/json"
	"go/token"
	"io"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/run/answers"
	"github.com/deliverylint/deliverylint/internal/run/review"
)

type jsonQuestion struct {
	ID         string          `json:"id"`
	Concern    review.Concern  `json:"concern"`
	About      review.Scope    `json:"about"`
	Subject    string          `json:"subject"`
	Failure    string          `json:"failure"`
	Question   string          `json:"question"`
	Gaps       []string        `json:"gaps"`
	Scopes     []jsonScope     `json:"scopes"`
	Sites      []jsonSite      `json:"sites"`
	Handlers   []jsonHandler   `json:"handlers"`
	Source     []jsonExcerpt   `json:"source"`
	Statements []jsonStatement `json:"statements"`
	Tables     []jsonTable     `json:"tables"`
	Context    []jsonFact      `json:"context"`
}

type jsonFact struct {
	Kind review.FactKind `json:"kind"`
	Text string          `json:"text"`
	jsonPlace
}

type jsonPlace struct {
	File string `json:"file,omitempty"`
	Line int    `json:"line,omitempty"`
}

type jsonScope struct {
	Name    review.Scope `json:"name"`
	Meaning string       `json:"meaning"`
}

type jsonSite struct {
	Number int `json:"number"`
	jsonPlace
	EndLine  int          `json:"endLine"`
	Rule     string       `json:"rule"`
	Function string       `json:"function"`
	Callee   string       `json:"callee"`
	Failure  string       `json:"failure"`
	Effects  []string     `json:"effects"`
	Reported bool         `json:"reported"`
	Reasons  []jsonReason `json:"reasons"`
	Previous *jsonAnswer  `json:"previous,omitempty"`
}

type jsonReason struct {
	Code    string `json:"code"`
	Message string `json:"message"`
	jsonPlace
}

type jsonAnswer struct {
	Answer   answers.Answer `json:"answer"`
	Reason   string         `json:"reason"`
	Effects  []string       `json:"effects"`
	Outdated bool           `json:"outdated"`
}

type jsonHandler struct {
	Function string `json:"function"`
	jsonPlace
	Broker   string   `json:"broker"`
	Topics   []string `json:"topics"`
	Delivery string   `json:"delivery"`
}

type jsonExcerpt struct {
	File     string     `json:"file"`
	Function string     `json:"function"`
	Lines    []jsonLine `json:"lines"`
}

type jsonLine struct {
	Number int    `json:"line"`
	Text   string `json:"text"`
	Note   string `json:"note,omitempty"`
}

type jsonStatement struct {
	jsonPlace
	SQL string `json:"sql"`
}

type jsonTable struct {
	Name       string       `json:"name"`
	UniqueKeys [][]string   `json:"uniqueKeys,omitzero"`
	Writers    []jsonWriter `json:"otherWriters"`
}

type jsonWriter struct {
	jsonPlace
	Function string `json:"function"`
	Effect   string `json:"effect"`
}

// JSON writes the questions as one document, with one line for each. Its lists are never null.
func (p Printer) JSON(w io.Writer, list []review.Question) error {
	b := bytes.NewBufferString(`{"version":1,"questions":[` + "\n")
	enc := json.NewEncoder(b)
	enc.SetEscapeHTML(false)
	for i, q := range list {
		if i > 0 {
			b.WriteByte(',')
		}
		if err := enc.Encode(p.jsonQuestion(q)); err != nil {
			return err
		}
	}
	b.WriteString("]}\n")
	_, err := b.WriteTo(w)
	return err
}

func (p Printer) at(pos token.Position) jsonPlace {
	return jsonPlace{p.Paths.Show(pos.Filename), pos.Line}
}

func (p Printer) jsonQuestion(q review.Question) jsonQuestion {
	out := jsonQuestion{
		ID: q.ID, Concern: q.Concern, About: q.About, Subject: q.Subject, Failure: q.Failure, Question: q.Text,
		Gaps:   append([]string{}, q.Gaps...),
		Scopes: slicex.Map(q.Scopes, func(s review.Scope) jsonScope { return jsonScope{s, q.Meaning(s)} }),
		Sites:  slicex.Map(q.Sites, p.jsonSite),
		Handlers: slicex.Map(q.Handlers, func(h review.Handler) jsonHandler {
			return jsonHandler{h.Name, p.at(h.Pos), h.Broker, append([]string{}, h.Topics...), h.Delivery}
		}),
		Context: slicex.Map(q.Context, func(f review.Fact) jsonFact { return jsonFact{f.Kind, f.Text, p.at(f.Pos)} }),
		Source: slicex.Map(slices.DeleteFunc(slices.Clone(q.Source), func(e review.Excerpt) bool { return len(p.shown(e.Lines)) == 0 }), func(e review.Excerpt) jsonExcerpt {
			return jsonExcerpt{p.Paths.Show(e.File), e.Function, slicex.Map(p.shown(e.Lines), func(l review.Line) jsonLine { return jsonLine(l) })}
		}),
		Statements: slicex.Map(q.Statements, func(s review.Statement) jsonStatement { return jsonStatement{p.at(s.Pos), s.SQL} }),
		Tables: slicex.Map(q.Tables, func(t review.Table) jsonTable {
			return jsonTable{t.Name, t.UniqueKeys, slicex.Map(t.Writers, func(w review.Writer) jsonWriter { return jsonWriter{p.at(w.Pos), w.Function, w.Effect} })}
		}),
	}
	for i := range out.Sites {
		out.Sites[i].Number = i + 1
	}
	return out
}

// shown returns the lines of an excerpt that JSON includes. Its reader can open the file for the rest.
func (p Printer) shown(lines []review.Line) []review.Line {
	return slices.DeleteFunc(slices.Clone(lines), func(l review.Line) bool { return l.Note == "" && !p.Full })
}

func (p Printer) jsonSite(s review.Site) jsonSite {
	out := jsonSite{
		jsonPlace: p.at(s.Pos), EndLine: max(s.Pos.Line, s.End.Line), Rule: s.Entry.Rule, Function: s.Entry.Function, Callee: s.Entry.Call,
		Failure: s.Failure, Effects: append([]string{}, s.Entry.Effects...), Reported: s.Reported,
		Reasons: slicex.Map(s.Doubts, func(d review.Doubt) jsonReason { return jsonReason{d.Code, d.Message, p.at(d.Pos)} }),
	}
	if s.Stored != nil {
		out.Previous = &jsonAnswer{s.Stored.Answer, s.Stored.Reason, append([]string{}, s.Stored.Effects...), s.Outdated}
	}
	return out
}
