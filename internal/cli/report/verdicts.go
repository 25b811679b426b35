package report

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
)

// A cause is a reason code with the unknown sites that have it.
type cause struct {
	id          deliverylint.ReasonCode
	description string
	// sites have only the reason of this cause.
	sites []deliverylint.Site
}

// unknownByCause groups the unknown sites that are not suppressed, most frequent
// cause first. A site with several reasons appears under each.
func unknownByCause(sites []deliverylint.Site) []cause {
	var causes []cause
	for _, site := range sites {
		if site.Verdict != deliverylint.VerdictUnknown || site.Suppressed {
			continue
		}
		for _, r := range site.Reasons {
			i := slices.IndexFunc(causes, func(c cause) bool { return c.id == r.Code })
			if i < 0 {
				i, causes = len(causes), append(causes, cause{id: r.Code, description: r.Message})
			}
			site.Reasons = []deliverylint.Reason{r}
			causes[i].sites = append(causes[i].sites, site)
		}
	}
	slices.SortFunc(causes, func(a, b cause) int {
		return cmp.Or(cmp.Compare(len(b.sites), len(a.sites)), cmp.Compare(a.id, b.id))
	})
	return causes
}

// writeSites prints one line for each reason of each site.
func (t textWriter) writeSites(w io.Writer, sites []deliverylint.Site) {
	for i := range sites {
		s := &sites[i]
		for _, r := range s.Reasons {
			fmt.Fprintf(w, "%s: %s [%s]\n", t.site(s, r), s.Verdict, r.Code)
		}
	}
}

// writeUnknown prints the unknown sites of r by cause, with the advice that resolves them.
func (t textWriter) writeUnknown(w io.Writer, r *deliverylint.Report) {
	advice := func(s deliverylint.Site) string { return s.Reasons[0].Advice }
	sites := withUncheckedSites(r)
	if !t.opts.AllUnknown && r.Comparison == nil {
		sites = countedSites(r)
	}
	// The label marks the sites that the summary does not count as not checked. A comparison counts them all.
	label := func(s deliverylint.Site) string {
		if s.Triage == deliverylint.TriageAssumed && r.Comparison == nil {
			return "; assumed harmless"
		}
		return ""
	}
	for _, c := range unknownByCause(sites) {
		fmt.Fprintf(w, "unknown [%s]: %s\n", c.id, c.description)
		slices.SortStableFunc(c.sites, func(a, b deliverylint.Site) int { return cmp.Compare(advice(a), advice(b)) })
		for i, s := range c.sites {
			fmt.Fprintf(w, "  %s%s\n", t.site(&s, withNoun(s.Reasons[0])), label(s))
			if i+1 == len(c.sites) || advice(c.sites[i+1]) != advice(s) {
				fmt.Fprintf(w, "    to resolve: %s\n", Printable(advice(s)))
			}
		}
		fmt.Fprintln(w)
	}
}

// withNoun returns r with a detail that says what it names, if that is a bare name such as "amqp".
// The name of a call needs no noun.
func withNoun(r deliverylint.Reason) deliverylint.Reason {
	if r.Detail == "" || strings.Contains(r.Detail, " ") {
		return r
	}
	switch code, _ := verdict.Lookup(string(r.Code)); code {
	case verdict.NoHandler:
		r.Detail = "its " + r.Detail + " messages were not traced to a function"
	case verdict.SchemaUnresolved, verdict.DuplicateEvent, verdict.ConflictRequeued, verdict.OutboxUnresolved, verdict.RecreatedRow:
		r.Detail = "the table is " + r.Detail
	case verdict.AckModeUnresolved, verdict.HandlerByName, verdict.TriggerOnly, verdict.CallerUnresolved:
		r.Detail = "the function is " + r.Detail
	case verdict.Unreachable:
		r.Detail = "the category would be " + r.Detail
	case verdict.ReadModifyWrite:
		r.Detail = "it rewrites " + r.Detail
	}
	return r
}

// site formats a site with the evidence of one of its reasons.
func (t textWriter) site(s *deliverylint.Site, r deliverylint.Reason) string {
	text := fmt.Sprintf("%s: %s (%s)", t.place(s.Pos.Filename, s.Pos.Line, s.Pos.Column), s.Callee, s.Rule)
	if r.Detail != "" {
		text += ": " + r.Detail
	}
	if r.Pos.IsValid() && r.Pos != s.Pos {
		text += " (" + t.line(r.Pos) + ")"
	}
	return Printable(text)
}

// jsonVerdicts is embedded in the JSON document. Unknown and Sites are present
// only on request.
type jsonVerdicts struct {
	// The numbers of sites that are `safe`, `unsafe` and `unknown`.
	Verdicts deliverylint.Totals `json:"verdicts"`
	// The number of publishes that were found.
	Publishes int `json:"publishes"`
	// The number of message handlers that were found.
	Handlers int `json:"handlers"`
	// Warnings about the run, such as a setting that has no effect.
	Warnings []string `json:"warnings"`
	// With `-unknown`: the sites that were not checked, grouped by their cause.
	Unknown []jsonCause `json:"unknown,omitzero"`
	// With `-sites`: every site with its verdict.
	Sites []jsonSite `json:"sites,omitzero"`
}

// A jsonCause holds the sites that were not checked for one reason.
type jsonCause struct {
	// The reason code, which `deliverylint explain CODE` describes.
	Code deliverylint.ReasonCode `json:"code"`
	// The reason as a sentence.
	Message string `json:"message"`
	// The sites.
	Sites []jsonSite `json:"sites"`
}

// A jsonSite is a place that a rule checks, such as a publish or a write.
type jsonSite struct {
	// The rule.
	Rule string `json:"rule"`
	// For an unsafe site: the category of its finding.
	Category string `json:"category,omitempty"`
	// `publish`, `call`, `producer`, `ack`, `receive`, `write`, `duplicate-check`, `relay`, `table`, `external-call`
	// or `retry`.
	Kind deliverylint.SiteKind `json:"kind"`
	// `safe`, `unsafe` or `unknown`. A verdict may change between releases.
	Verdict deliverylint.Verdict `json:"verdict"`
	// For an unknown site: `question` if `deliverylint review` asks about the site, `unread` if its code needs a
	// declaration, or `assumed` if it appears harmless.
	Triage deliverylint.Triage `json:"triage,omitempty"`
	// True if the site's finding is suppressed.
	Suppressed bool   `json:"suppressed"`
	File       string `json:"file"`
	Line       int    `json:"line"`
	Column     int    `json:"column"`
	// The line on which the site ends.
	EndLine int `json:"endLine"`
	// The function that contains the place.
	Function string `json:"function"`
	// The function that is called at the site.
	Callee string `json:"callee"`
	// The calls that lead from the handler or the site down to the library.
	Calls []jsonLine `json:"calls"`
	// The reasons for the verdict.
	Reasons []jsonReason `json:"reasons"`
}

// A jsonLine is a position in a file.
type jsonLine struct {
	File string `json:"file,omitempty"`
	Line int    `json:"line,omitempty"`
}

// A jsonReason is one reason for a verdict. It has a position if its evidence is elsewhere than the site.
type jsonReason struct {
	// The reason code, which is stable between releases.
	Code deliverylint.ReasonCode `json:"code"`
	// Where the evidence comes from: `source`, `catalog`, `annotation`, `name` or `limit`.
	Basis deliverylint.Basis `json:"basis"`
	// The reason as a sentence.
	Message string `json:"message"`
	// What the reason is about, such as the name of a table.
	Detail string `json:"detail,omitempty"`
	// How to resolve an unknown site.
	Advice string `json:"advice,omitempty"`
	jsonLine
}

func (j jsonWriter) verdicts(v *deliverylint.Report) jsonVerdicts {
	out := jsonVerdicts{
		Verdicts: deliverylint.Count(v.Sites), Publishes: v.Publishes, Handlers: v.Handlers,
		Warnings: append([]string{}, v.Warnings...),
	}
	if j.opts.Sites {
		out.Sites = slicex.Map(v.Sites, j.site)
	}
	if j.opts.Unknown {
		out.Unknown = []jsonCause{}
		for _, c := range unknownByCause(v.Sites) {
			out.Unknown = append(out.Unknown, jsonCause{c.id, c.description, slicex.Map(c.sites, j.site)})
		}
	}
	return out
}

func (j jsonWriter) site(s deliverylint.Site) jsonSite {
	site := jsonSite{
		Rule: s.Rule, Category: s.Category, Kind: s.Kind, Verdict: s.Verdict, Triage: s.Triage, Suppressed: s.Suppressed,
		File: j.opts.Paths.Show(s.Pos.Filename), Line: s.Pos.Line, Column: s.Pos.Column, EndLine: max(s.Pos.Line, s.End.Line),
		Function: s.Function, Callee: s.Callee, Calls: slicex.Map(s.Calls, j.line),
	}
	for _, r := range s.Reasons {
		site.Reasons = append(site.Reasons, jsonReason{r.Code, r.Basis, r.Message, r.Detail, r.Advice, j.line(r.Pos)})
	}
	return site
}
