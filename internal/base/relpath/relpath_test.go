package relpath

import "testing"

func TestPaths(t *testing.T) {
	p := Paths{Dir: "/repo/svc", Root: "/repo"}
	for name, want := range map[string]string{
		"/repo/svc/a/b.go": "a/b.go",
		"/repo/svc":        ".",
		"/repo/lib/c.go":   "../lib/c.go",
		"/repository/c.go": "/repository/c.go",
		"/go/pkg/mod/x.go": "/go/pkg/mod/x.go",
		"rel/d.go":         "rel/d.go",
		"":                 "",
	} {
		if got := p.Show(name); got != want {
			t.Errorf("Show(%q) = %q, want %q", name, got, want)
		}
	}
}

func TestResolve(t *testing.T) {
	for name, want := range map[string]string{
		"":             "/repo/svc",
		"./a/":         "/repo/svc/a",
		"../lib":       "/repo/lib",
		"/other/../b/": "/b",
	} {
		if got := Resolve("/repo/svc", name); got != want {
			t.Errorf("Resolve(/repo/svc, %q) = %q, want %q", name, got, want)
		}
	}
}
