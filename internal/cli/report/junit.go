package report

import (
	"encoding/xml"
	"fmt"
	"io"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// junitWriter writes findings as failed tests, for CI servers that show nothing
// else. A run that finds nothing has one test that passed.
type junitWriter struct{ opts Options }

type junitSuites struct {
	XMLName xml.Name   `xml:"testsuites"`
	Suite   junitSuite `xml:"testsuite"`
}

type junitSuite struct {
	Name     string      `xml:"name,attr"`
	Tests    int         `xml:"tests,attr"`
	Failures int         `xml:"failures,attr"`
	Errors   int         `xml:"errors,attr"`
	Skipped  int         `xml:"skipped,attr,omitempty"`
	Cases    []junitCase `xml:"testcase"`
}

type junitCase struct {
	Name      string        `xml:"name,attr"`
	ClassName string        `xml:"classname,attr"`
	File      string        `xml:"file,attr,omitempty"`
	Line      int           `xml:"line,attr,omitempty"`
	Failure   *junitFailure `xml:"failure"`
	Error     *junitFailure `xml:"error"`
	Skipped   *junitSkip    `xml:"skipped"`
}

type junitSkip struct {
	Message string `xml:"message,attr"`
}

type junitFailure struct {
	Message string `xml:"message,attr"`
	Type    string `xml:"type,attr"`
	Text    string `xml:",chardata"`
}

func (j junitWriter) Write(w io.Writer, r *deliverylint.Report) error {
	suite := junitSuite{Name: "deliverylint", Failures: len(r.Findings), Errors: len(r.Errors)}
	suite.Cases = slicex.Map(r.Findings, j.finding)
	for _, p := range r.Errors {
		suite.Cases = append(suite.Cases, junitCase{
			Name: notAnalysed, ClassName: "deliverylint", File: j.opts.Paths.Show(p.File), Line: p.Line,
			Error: &junitFailure{p.Message, notAnalysed, textWriter(j).problem(p)},
		})
	}
	if len(suite.Cases) == 0 {
		suite.Cases = []junitCase{{Name: "no findings", ClassName: "deliverylint"}}
	}
	for _, m := range omissions(r) {
		file := j.opts.Paths.Show(m.pos.Filename)
		suite.Skipped++
		suite.Cases = append(suite.Cases, junitCase{
			Name: NotComparedName + " at " + textWriter(j).line(m.pos), ClassName: "deliverylint", File: file, Line: m.pos.Line,
			Skipped: &junitSkip{m.sentence()},
		})
	}
	suite.Tests = len(suite.Cases)
	return writeXML(w, junitSuites{Suite: suite})
}

func (j junitWriter) finding(f deliverylint.Finding) junitCase {
	j.opts.Color = false
	story := textWriter(j).render(&deliverylint.Report{Findings: []deliverylint.Finding{f}})
	file := j.opts.Paths.Show(f.Pos.Filename)
	return junitCase{
		Name: fmt.Sprintf("%s at %s:%d", f.Name(), file, f.Pos.Line), ClassName: f.Package, File: file, Line: f.Pos.Line,
		Failure: &junitFailure{withSuggestion(&f), f.Name(), story},
	}
}
