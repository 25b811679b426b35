package main

import (
	"strings"
	"testing"

	"golang.org/x/tools/cover"

	"github.com/deliverylint/deliverylint/internal/compare/changes"
)

func TestOnlyNewBlocksAreListed(t *testing.T) {
	const old = "if a {\n\told()\n}\n"
	const now = old + "if b {\n\trun()\n}\nif c {\n\tidle()\n}\n"
	profiles, err := cover.ParseProfilesFromReader(strings.NewReader("mode: set\n" +
		modulePath + "p/p.go:1.6,3.2 1 0\n" +
		modulePath + "p/p.go:4.6,6.2 1 1\n" +
		modulePath + "p/p.go:7.6,9.2 1 0\n"))
	if err != nil {
		t.Fatal(err)
	}
	var got strings.Builder
	writeUnrun(&got, profiles, "/root", changes.Between(map[string][]byte{"/root/p/p.go": []byte(old)}, map[string][]byte{"/root/p/p.go": []byte(now)}))
	if want := "p/p.go:7-9\nno service runs 1 of the 2 statements in new blocks\n"; got.String() != want {
		t.Errorf("got\n%swant\n%s", &got, want)
	}
}

func TestLastRelease(t *testing.T) {
	got, err := lastRelease([]byte("# Changelog\n\n## 0.3\n\n## 0.2 (2b3f980)\n\n## 0.1 (e1df510)\n"))
	if got != "2b3f980" || err != nil {
		t.Errorf("got %q, %v; want the commit of 0.2", got, err)
	}
	if _, err := lastRelease([]byte("## 0.1\n")); err == nil {
		t.Error("a changelog without a commit is accepted")
	}
}
