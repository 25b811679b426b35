package mapreport

import (
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"fmt"
	"html/template"
	"io"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/flowmap"
)

var (
	//go:embed page.html
	page string
	//go:embed page.css
	pageStyle string
	//go:embed page.js
	pageScript string

	// The layout runs in the browser because it follows the filters. CONTRIBUTING.md says
	// how to update the library.
	//
	//go:embed dagre/dagre.min.js
	dagre string
	//go:embed dagre/LICENSE
	dagreLicense string
)

// HTML writes m as one page that needs no other file. Its content security policy
// allows no request, and no script or style but its own.
func HTML(w io.Writer, m *flowmap.Map) error {
	library, _, _ := strings.Cut(dagre, "//# sourceMappingURL")
	script := "/* dagre\n\n" + dagreLicense + "*/\n" + library + pageScript
	t, err := template.New("page").Parse(page)
	if err != nil {
		return err
	}
	type data struct {
		*flowmap.Map
		Graph     graph                     `json:"graph"`
		Sources   map[string]map[int]string `json:"sources"`
		SafeFix   string                    `json:"safeFix"`
		UnsafeFix string                    `json:"unsafeFix"`
	}
	safeFix, unsafeFix := m.Flags.Line(hint.Lint.With("-fix")), m.Flags.Line(hint.Lint.With("-fix", "-unsafe-fixes"))
	return t.Execute(w, struct {
		Policy, Markdown string
		Style            template.CSS
		Script           template.JS
		Data             data
	}{
		fmt.Sprintf("default-src 'none'; style-src %s; script-src %s", hashSource(pageStyle), hashSource(script)),
		m.Flags.Line(hint.Map.With("-f", "markdown")),
		template.CSS(pageStyle), template.JS(script), data{m, newGraph(m.Flows), m.Sources, safeFix, unsafeFix},
	})
}

// hashSource returns the policy source for text. Browsers normalize line endings first.
func hashSource(text string) string {
	sum := sha256.Sum256([]byte(strings.ReplaceAll(text, "\r\n", "\n")))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}
