package report

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"github.com/deliverylint/deliverylint/internal/verdict"
)

// Verdicts describes how much of the code a run could decide.
type Verdicts struct {
	// Sites holds the result of every rule at every site, sorted by position.
	Sites []verdict.Result
	// Publishes and Handlers are the numbers recognized in the target packages.
	Publishes, Handlers int
	// Warnings explain why the absence of findings may mean little.
	Warnings []string
}

// A cause is a reason code with the unknown sites that have it.
type cause struct {
	id, description string
	// sites have only the reason of this cause.
	sites []verdict.Result
}

// unknownByCause groups the unknown sites that are not suppressed, most frequent
// cause first. A site with several reasons appears under each.
func unknownByCause(sites []verdict.Result) []cause {
	var causes []cause
	for _, site := range sites {
		if site.Verdict != verdict.Unknown || site.Suppressed {
			continue
		}
		for _, r := range site.Reasons {
			i := slices.IndexFunc(causes, func(c cause) bool { return c.id == r.ID() })
			if i < 0 {
				i, causes = len(causes), append(causes, cause{id: r.ID(), description: r.Code.Description()})
			}
			site.Reasons = []verdict.Reason{r}
			causes[i].sites = append(causes[i].sites, site)
		}
	}
	slices.SortFunc(causes, func(a, b cause) int {
		return cmp.Or(cmp.Compare(len(b.sites), len(a.sites)), cmp.Compare(a.id, b.id))
	})
	return causes
}

// writeVerdicts prints the lists of sites that the options ask for.
func (t textWriter) writeVerdicts(w io.Writer, sites []verdict.Result) {
	if t.opts.Sites {
		for i := range sites {
			s := &sites[i]
			for _, r := range s.Reasons {
				fmt.Fprintf(w, "%s: %s [%s]\n", t.site(s, r), s.Verdict, r.ID())
			}
		}
	}
	if !t.opts.Unknown {
		return
	}
	advice := func(s verdict.Result) string { return s.Reasons[0].Advice(s.Rule) }
	for _, c := range unknownByCause(sites) {
		fmt.Fprintf(w, "unknown [%s]: %s\n", c.id, c.description)
		slices.SortStableFunc(c.sites, func(a, b verdict.Result) int { return cmp.Compare(advice(a), advice(b)) })
		for i, s := range c.sites {
			fmt.Fprintf(w, "  %s\n", t.site(&s, s.Reasons[0]))
			if i+1 == len(c.sites) || advice(c.sites[i+1]) != advice(s) {
				fmt.Fprintf(w, "    to resolve: %s\n", Printable(advice(s)))
			}
		}
		fmt.Fprintln(w)
	}
}

// site formats a site with the evidence of one of its reasons.
func (t textWriter) site(s *verdict.Result, r verdict.Reason) string {
	text := fmt.Sprintf("%s: %s (%s)", t.place(s.Site.Filename, s.Site.Line, s.Site.Column), s.Callee, s.Rule)
	if r.Detail != "" {
		text += ": " + r.Detail
	}
	if r.Pos.IsValid() && r.Pos != s.Site {
		text += " (" + t.place(r.Pos.Filename, r.Pos.Line, 0) + ")"
	}
	return Printable(text)
}

// jsonVerdicts is embedded in the JSON document. Unknown and Sites are present
// only on request.
type jsonVerdicts struct {
	Verdicts  verdict.Totals `json:"verdicts"`
	Publishes int            `json:"publishes"`
	Handlers  int            `json:"handlers"`
	Warnings  []string       `json:"warnings"`
	Unknown   []jsonCause    `json:"unknown,omitzero"`
	Sites     []jsonSite     `json:"sites,omitzero"`
}

type jsonCause struct {
	Code    string     `json:"code"`
	Message string     `json:"message"`
	Sites   []jsonSite `json:"sites"`
}

type jsonSite struct {
	Rule       string       `json:"rule"`
	Category   string       `json:"category,omitempty"`
	Kind       string       `json:"kind"`
	Verdict    string       `json:"verdict"`
	Suppressed bool         `json:"suppressed"`
	File       string       `json:"file"`
	Line       int          `json:"line"`
	Column     int          `json:"column"`
	EndLine    int          `json:"endLine"`
	Function   string       `json:"function"`
	Callee     string       `json:"callee"`
	Calls      []jsonLine   `json:"calls"`
	Reasons    []jsonReason `json:"reasons"`
}

type jsonLine struct {
	File string `json:"file,omitempty"`
	Line int    `json:"line,omitempty"`
}

type jsonReason struct {
	Code    string `json:"code"`
	Basis   string `json:"basis"`
	Message string `json:"message"`
	Detail  string `json:"detail,omitempty"`
	Advice  string `json:"advice,omitempty"`
	jsonLine
}

func (j jsonWriter) verdicts(v Verdicts) jsonVerdicts {
	out := jsonVerdicts{
		Verdicts: verdict.Count(v.Sites), Publishes: v.Publishes, Handlers: v.Handlers,
		Warnings: append([]string{}, v.Warnings...),
	}
	if j.opts.Sites {
		out.Sites = j.sites(v.Sites)
	}
	if j.opts.Unknown {
		out.Unknown = []jsonCause{}
		for _, c := range unknownByCause(v.Sites) {
			out.Unknown = append(out.Unknown, jsonCause{c.id, c.description, j.sites(c.sites)})
		}
	}
	return out
}

func (j jsonWriter) sites(sites []verdict.Result) []jsonSite {
	show := j.opts.Paths.Show
	out := []jsonSite{}
	for _, s := range sites {
		site := jsonSite{
			Rule: s.Rule, Category: s.Category, Kind: s.Kind.String(), Verdict: s.Verdict.String(), Suppressed: s.Suppressed,
			File: show(s.Site.Filename), Line: s.Site.Line, Column: s.Site.Column, EndLine: max(s.Site.Line, s.End.Line),
			Function: s.Function, Callee: s.Callee, Calls: []jsonLine{},
		}
		for _, pos := range s.Calls {
			site.Calls = append(site.Calls, jsonLine{show(pos.Filename), pos.Line})
		}
		for _, r := range s.Reasons {
			site.Reasons = append(site.Reasons, jsonReason{
				Code: r.ID(), Basis: r.Code.Basis().String(), Message: r.Code.Description(),
				Detail: r.Detail, Advice: r.Advice(s.Rule), jsonLine: jsonLine{show(r.Pos.Filename), r.Pos.Line},
			})
		}
		out = append(out, site)
	}
	return out
}
