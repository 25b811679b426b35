package outcomes

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

// TestSlowHandlers checks losses that depend on a server, a shutdown or a schedule. The fakes do not
// reproduce those, so these programs are not executed.
func TestSlowHandlers(t *testing.T) {
	parts := map[string]string{}
	m := module{dir: moduleDir(t, "handlers")}
	for _, f := range readArchive(t, "handlers") {
		name, variant, isBody := strings.Cut(f.Name, "/")
		if !isBody {
			parts[name] = string(f.Data)
			continue
		}
		body, decls, _ := strings.Cut(string(f.Data), "\n\n")
		for _, wrong := range []bool{false, true} {
			c, n := carrier{name: variant, body: body, decls: decls}.form(wrong), strconv.Itoa(len(m.programs))
			text := strings.NewReplacer("BODY", c.body, "#", n).Replace(parts["service"] + parts[name] + c.decls)
			m.programs = append(m.programs, program{
				name: "p" + n, role: role{name: name, analyzers: []string{"earlyack"}}, carriers: []string{c.name},
				wrong: wrong, source: fmt.Appendf(nil, "package p\nimport (\n%s\n)\n%s", imports(text), text),
			})
		}
	}
	m.write(t)
	sites := m.lint(t, linterPath(t))
	for i := 0; i < len(sites); i += 2 {
		// One form may be unknown, but not both.
		right, wrong := verdict(sites[i]), verdict(sites[i+1])
		if right == build.Unsafe || wrong == build.Safe || right == wrong {
			t.Errorf("%s is %s, and its wrong form %s\n\n%s", m.programs[i], right, wrong, m.programs[i].source)
		}
	}
}
