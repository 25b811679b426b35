package load

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

// TestAbsentPackage checks that the path of a package that was not generated reaches no proxy.
func TestAbsentPackage(t *testing.T) {
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		t.Errorf("the proxy was asked for %s", r.URL.Path)
		http.NotFound(w, r)
	}))
	defer proxy.Close()
	const goMod = "module example.com/m\n\ngo 1.24\n\nrequire example.com/shared v0.0.0\n\nreplace example.com/shared => ../shared\n"
	root := t.TempDir()
	if err := os.CopyFS(root, fstest.MapFS{
		"m/go.mod":         {Data: []byte(goMod)},
		"m/m.go":           {Data: []byte("package m\n\nimport (\n_ `example.com/m/gen`\n_ `example.com/shared`\n)\n")},
		"shared/go.mod":    {Data: []byte("module example.com/shared\n\ngo 1.24\n")},
		"shared/shared.go": {Data: []byte("package shared\n\nimport _ `example.com/shared/pb`\n")},
	}); err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(root, "m")
	for name, test := range map[string]struct {
		flags   string
		overlay map[string][]byte
	}{
		"default":        {},
		"-mod=mod":       {flags: "-mod=mod"},
		"earlier go.mod": {overlay: map[string][]byte{filepath.Join(dir, "go.mod"): []byte(strings.Replace(goMod, "require", "//", 1))}},
	} {
		env := []string{"GOFLAGS=" + test.flags, "GOWORK=off", "GOPROXY=" + proxy.URL, "GONOPROXY=none", "GOSUMDB=off"}
		g, err := ListUntidy(t.Context(), Config{Dir: dir, Patterns: []string{"./..."}, Env: env, Overlay: test.overlay})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		res, err := g.Load(t.Context())
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if len(res.Errors) != 1 || res.Errors[0].Missing != "example.com/m/gen" || !strings.Contains(res.Errors[0].Message, "if it is generated") {
			t.Errorf("%s: got the errors %+v", name, res.Errors)
		}
	}
}
