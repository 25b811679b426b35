package hint

import (
	"path/filepath"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
)

func TestTargetsAreQuoted(t *testing.T) {
	for name, want := range map[string]string{
		"./...":        "./...",
		"año/a_b-c.go": "año/a_b-c.go",
		"a b.go":       `"a b.go"`,
		"[id]/a&b.go":  `"[id]/a&b.go"`,
		"~/it's.go":    `"~/it's.go"`,
		"$id/a.go":     `'$id/a.go'`,
		"it's!.go":     `'it'\''s!.go'`,
		"`a`.go":       "'`a`.go'",
		"-a/b.go":      "./-a/b.go",
	} {
		if got := (Flags{}).Line(Lint.With().On(name)); got != "deliverylint "+want {
			t.Errorf("%q gives %s, want %s", name, got, want)
		}
	}
}

func TestEachCommandGetsItsFlags(t *testing.T) {
	root := t.TempDir()
	flags := Flags{
		Shell: relpath.Paths{Dir: root}, Dir: filepath.Join(root, "my shop"), Tags: "a", Config: "c.yml",
		Disable: []string{"earlyack"}, Patterns: []string{"./_old"},
	}
	for want, c := range map[string]Command{
		`-C "my shop" -tags a -config c.yml -disable earlyack baseline -prune`: Baseline.With("-prune"),
		`-C "my shop" -tags a -config c.yml -fix ./_old 3f9a61c0`:              Lint.With("-fix").For("3f9a61c0"),
		`-C "my shop" -tags a -config c.yml scaffold inbox`:                    Scaffold.With("inbox"),
		`-tags a -config "my shop/c.yml" scaffold inbox`:                       Scaffold.With("inbox").In(root),
	} {
		if got := flags.Line(c); got != "deliverylint "+want {
			t.Errorf("got %s, want the arguments %s", got, want)
		}
	}
}

func TestProseStaysAsItIs(t *testing.T) {
	got := Flags{Tags: "a"}.Render(Say("the topic `deliverylint review` needs ").Quote(Review.With()))
	if want := "the topic `deliverylint review` needs `deliverylint -tags a review`"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
