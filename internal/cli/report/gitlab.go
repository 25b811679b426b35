package report

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"go/token"
	"io"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// gitlabWriter writes a Code Quality report, which GitLab compares with that of
// the target branch by fingerprint.
type gitlabWriter struct{ opts Options }

type gitlabIssue struct {
	Description string         `json:"description"`
	CheckName   string         `json:"check_name"`
	Fingerprint string         `json:"fingerprint"`
	Severity    string         `json:"severity"`
	Location    gitlabLocation `json:"location"`
}

type gitlabLocation struct {
	Path  string      `json:"path"`
	Lines gitlabLines `json:"lines"`
}

type gitlabLines struct {
	Begin int `json:"begin"`
	End   int `json:"end,omitempty"`
}

// notAnalysed is the name of what keeps code from being analyzed, in formats
// that know of nothing but findings.
const notAnalysed = "deliverylint/not-analysed"

// noFile is where formats that want a path show what belongs to no file.
const noFile = "go.mod"

func (g gitlabWriter) Write(w io.Writer, r *deliverylint.Report) error {
	issues := append(slicex.Map(r.Findings, g.finding), slicex.Map(r.Errors, g.problem)...)
	return WriteJSON(w, append(issues, slicex.Map(omissions(r), g.omission)...))
}

func (g gitlabWriter) finding(f deliverylint.Finding) gitlabIssue {
	return gitlabIssue{
		Description: withSuggestion(&f), CheckName: f.Name(), Fingerprint: f.Fingerprint, Severity: gitlabSeverity(f.Tier),
		Location: gitlabLocation{g.opts.Repo.Show(f.Pos.Filename), gitlabLines{max(f.Pos.Line, 1), f.End.Line}},
	}
}

func (g gitlabWriter) problem(p deliverylint.Error) gitlabIssue {
	return g.unchecked(token.Position{Filename: p.File, Line: p.Line}, p.Message, notAnalysed, "critical")
}

func (g gitlabWriter) omission(m remark) gitlabIssue {
	return g.unchecked(m.pos, m.sentence(), NotComparedName, "info")
}

// unchecked returns the issue for code that was not checked.
func (g gitlabWriter) unchecked(pos token.Position, message, name, severity string) gitlabIssue {
	path := cmp.Or(g.opts.Repo.Show(pos.Filename), noFile)
	sum := sha256.Sum256([]byte(path + "\n" + message))
	return gitlabIssue{
		Description: message, CheckName: name, Fingerprint: hex.EncodeToString(sum[:16]), Severity: severity,
		Location: gitlabLocation{path, gitlabLines{Begin: max(pos.Line, 1)}},
	}
}

func gitlabSeverity(t deliverylint.Tier) string {
	if t == deliverylint.TierError {
		return "major"
	}
	return "minor"
}
