package compare

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint"
	"golang.org/x/tools/txtar"
)

var (
	alternatives = regexp.MustCompile(`(?s)<<(.*?)>>`)
	inlineEdits  = regexp.MustCompile(`(?s)\[\[(.*?)=>(.*?)\]\]`)
	extraImports = regexp.MustCompile(`IMPORT (.*\n)`)
	shorthands   = []struct {
		pattern *regexp.Regexp
		code    string
	}{
		{regexp.MustCompile(`HANDLE`), handler + "func OnChanged(e Event) error"},
		{regexp.MustCompile(`WEBHOOK`), `func Route() { http.HandleFunc("POST /webhook", webhook) }
func webhook(w http.ResponseWriter, r *http.Request) {
	var e Event
	if json.NewDecoder(r.Body).Decode(&e) != nil { w.WriteHeader(400); return }
	if handle(e) != nil { w.WriteHeader(500); return }
	w.WriteHeader(200)
}
func handle(e Event) error`},
		{regexp.MustCompile(`BEGIN`), "tx, err := db.Begin()\nif err != nil { return err }\ndefer tx.Rollback()"},
		{regexp.MustCompile(`RUN (.*)`), "if _, err := $1; err != nil { return err }"},
		{regexp.MustCompile(`TRY (.*)`), "if err := $1; err != nil { return err }"},
		{regexp.MustCompile(`CLAIM (.*)`), "res, err := $1\nif err != nil { return err }\nn, err := res.RowsAffected()\nif err != nil { return err }\n_ = n"},
	}
)

// TestRepairs checks that the repairs that maintainers write are called repaired, and that their mistakes are not.
func TestRepairs(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/repairs.txtar")
	if err != nil {
		t.Fatal(err)
	}
	dir := moduleWithLibraries(t)
	write := func(name, code string) { writeService(t, dir, name, string(archive.Files[0].Data)+code) }
	type attempt struct{ name, rule, code, mistake string }
	var attempts []attempt
	for _, f := range archive.Files[1:] {
		name, rule, _ := strings.Cut(f.Name, " ")
		old, now, isSplit := strings.Cut(string(f.Data), "AFTER\n")
		if !isSplit {
			old, now = withoutMistakes(inlineEdits.ReplaceAllString(old, "$1")), inlineEdits.ReplaceAllString(old, "$2")
		}
		add := func(code, mistake string) {
			code = withoutMistakes(code)
			n := len(attempts)
			a := attempt{fmt.Sprintf("%s%c%c", name, 'a'+n/26, 'a'+n%26), rule, code, mistake}
			attempts = append(attempts, a)
			write(a.name, old)
		}
		add(now, "")
		for _, at := range alternatives.FindAllStringSubmatchIndex(now, -1) {
			choices := strings.Split(now[at[2]:at[3]], "~")
			for _, wrong := range choices[1:] {
				add(now[:at[0]]+wrong+now[at[1]:], fmt.Sprintf("%q for %q", wrong, choices[0]))
			}
		}
	}
	commitAll(t, dir)
	for _, a := range attempts {
		write(a.name, a.code)
	}
	report := run(t, deliverylint.Config{Dir: dir, Compare: "HEAD", SkipPlans: true})
	for _, a := range attempts {
		isOwn := func(file string) bool { return filepath.Base(filepath.Dir(file)) == a.name }
		var repaired, open, others []string
		for _, g := range report.Gone {
			switch text := string(g.Status) + ": " + g.Reason; {
			case !isOwn(g.Pos.Filename) || !strings.HasPrefix(g.Name(), a.rule):
			case g.Status == deliverylint.GoneRepaired:
				repaired = append(repaired, text)
			case g.Status == deliverylint.GoneNotProven:
				open = append(open, text)
			default:
				others = append(others, text)
			}
		}
		for _, f := range report.Remaining {
			if isOwn(f.Pos.Filename) && (a.mistake != "" || strings.HasPrefix(f.Name(), a.rule)) {
				open = append(open, "still reported: "+f.Message)
			}
		}
		for _, f := range slices.Concat(report.Findings, report.Notes) {
			if isOwn(f.Pos.Filename) {
				others = append(others, "new: "+f.Message)
			}
		}
		switch all := slices.Concat(repaired, open, others); {
		case a.mistake == "" && (len(repaired) == 0 || len(all) > len(repaired)):
			t.Errorf("%s: the repair gives %q", a.name, all)
		case a.mistake != "" && (len(open) == 0 || len(repaired) > 0):
			t.Errorf("%s: the mistake %s gives %q", a.name, a.mistake, all)
		}
	}
}

// writeService expands the shorthands in code, and writes it as the package and the migration of a folder.
func writeService(t *testing.T, dir, name, code string) {
	code, schema, _ := strings.Cut(code, "SCHEMA\n")
	for _, line := range extraImports.FindAllStringSubmatch(code, -1) {
		code = strings.NewReplacer(line[0], "", "// imports\n", "// imports\n"+line[1]).Replace(code)
	}
	for _, s := range shorthands {
		code = s.pattern.ReplaceAllString(code, s.code)
	}
	if strings.Contains(code, "func main()") {
		code = strings.Replace(code, "package @", "package main", 1)
	}
	for file, text := range map[string]string{"p.go": code, "001.sql": schema} {
		text = strings.NewReplacer("@@", strings.ToUpper(name[:1])+name[1:], "@", name).Replace(text)
		err := os.MkdirAll(filepath.Join(dir, name), 0o777)
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, name, file), []byte(text), 0o666)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

func withoutMistakes(code string) string {
	return alternatives.ReplaceAllStringFunc(code, func(all string) string { return strings.Split(all[2:len(all)-2], "~")[0] })
}
