package report

import (
	"encoding/json"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// bugs holds the rule of the finding in each file that the change of the library adds.
var bugs = map[string]string{"loans.go": "publishoutsidetx", "fines.go": "checkthenact", "copies.go": "assignstate"}

// library returns a repository whose two commits are the folders of testdata/library.
// edit, if not nil, changes the work tree before the second commit.
func library(t *testing.T, edit func(dir string)) string {
	t.Helper()
	dir := t.TempDir()
	git(t, dir, "init", "-q")
	for _, name := range []string{"go.mod", "go.sum"} {
		write(t, dir, name, read(t, filepath.Join(root, "analysistest", "testdata"), name))
	}
	for _, folder := range []string{"base", "change"} {
		files, err := filepath.Glob(filepath.Join("testdata", "library", folder, "*"))
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			write(t, dir, filepath.Base(file), read(t, ".", file))
		}
		if folder == "change" && edit != nil {
			edit(dir)
		}
		commit(t, dir)
	}
	return dir
}

func read(t *testing.T, dir, name string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(dir, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func write(t *testing.T, dir, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func replace(t *testing.T, dir, name, old, now string) {
	t.Helper()
	text := read(t, dir, name)
	if !strings.Contains(text, old) {
		t.Fatalf("%s lacks %q", name, old)
	}
	write(t, dir, name, strings.ReplaceAll(text, old, now))
}

func git(t *testing.T, dir string, args ...string) string {
	t.Helper()
	out, err := exec.Command("git", append([]string{"-C", dir, "-c", "user.name=test", "-c", "user.email=test@example.com"}, args...)...).CombinedOutput()
	if err != nil {
		t.Fatalf("git %s: %v\n%s", args[0], err, out)
	}
	return strings.TrimSpace(string(out))
}

func commit(t *testing.T, dir string) {
	t.Helper()
	git(t, dir, "add", ".")
	git(t, dir, "commit", "-qm", "change")
}

// checkFixed checks that the edited library compiles, and has the findings of all bugs but one. It then undoes the edits.
func checkFixed(t *testing.T, dir, rule string) {
	t.Helper()
	if out, err := exec.Command("go", "build", "-C", dir, "-o", os.DevNull, ".").CombinedOutput(); err != nil {
		t.Errorf("after the fix for %s: %v\n%s", rule, err, out)
	}
	want := slices.DeleteFunc(slices.Sorted(maps.Values(bugs)), func(other string) bool { return other == rule })
	if got := slices.Sorted(maps.Keys(attached(t, dir, "rdjson"))); !slices.Equal(got, want) {
		t.Errorf("after the fix for %s: got findings of %v, want %v", rule, got, want)
	}
	git(t, dir, "checkout", ".")
}

// An attachment is the message of a finding, with the suggestions of its fix by file.
type attachment struct {
	message string
	edits   map[string][]suggestion
}

// attached returns the findings of a report in rdjson or SARIF, by rule. The sources are in ASCII, so all columns count bytes.
func attached(t *testing.T, dir, format string, args ...string) map[string]attachment {
	t.Helper()
	var report struct {
		Diagnostics []struct {
			Message     string
			Code        struct{ Value string }
			Location    struct{ Path string }
			Suggestions []suggestion
		}
		Runs []struct {
			Results []struct {
				RuleID  string
				Message struct{ Text string }
				Fixes   []struct {
					ArtifactChanges []struct {
						ArtifactLocation struct{ URI string }
						Replacements     []struct {
							DeletedRegion   struct{ StartLine, StartColumn, EndLine, EndColumn int }
							InsertedContent struct{ Text string }
						}
					}
				}
			}
		}
	}
	if err := json.Unmarshal(reports(t, dir, format, args...), &report); err != nil {
		t.Fatal(err)
	}
	found := map[string]attachment{}
	add := func(name, message string) map[string][]suggestion {
		rule, _, _ := strings.Cut(name, "/")
		found[rule] = attachment{message, map[string][]suggestion{}}
		return found[rule].edits
	}
	for _, d := range report.Diagnostics {
		if edits := add(d.Code.Value, d.Message); len(d.Suggestions) > 0 {
			edits[d.Location.Path] = d.Suggestions
		}
	}
	for _, run := range report.Runs {
		for _, result := range run.Results {
			edits := add(result.RuleID, result.Message.Text)
			for _, fix := range result.Fixes {
				for _, change := range fix.ArtifactChanges {
					for _, r := range change.Replacements {
						at, file := r.DeletedRegion, change.ArtifactLocation.URI
						span := textRange{position{at.StartLine, at.StartColumn}, position{at.EndLine, at.EndColumn}}
						edits[file] = append(edits[file], suggestion{span, r.InsertedContent.Text})
					}
				}
			}
		}
	}
	return found
}

// TestUnsafeFixesNeedRequest checks that no report has an unsafe fix, and no driver applies one, without -unsafe-fixes.
func TestUnsafeFixesNeedRequest(t *testing.T) {
	dir := library(t, nil)
	for _, format := range []string{"rdjson", "sarif"} {
		for rule, a := range attached(t, dir, format) {
			if len(a.edits) > 0 {
				t.Errorf("%s has a fix for %s", format, rule)
			}
		}
	}
	reports(t, dir, "text", "-fix")
	tool, err := built()
	if err != nil {
		t.Fatal(err)
	}
	vet := func(flag string) string {
		out, err := exec.Command("go", "vet", "-C", dir, "-vettool="+tool, flag, ".").CombinedOutput()
		if err != nil {
			t.Fatalf("go vet %s: %v\n%s", flag, err, out)
		}
		return string(out)
	}
	if out := vet("-json"); !strings.Contains(out, "publishoutsidetx/") || strings.Contains(out, "suggested_fixes") {
		t.Errorf("go vet has no finding, or a fix:\n%s", out)
	}
	vet("-fix")
	if status := git(t, dir, "status", "--porcelain"); status != "" {
		t.Errorf("an unsafe fix was applied:\n%s", status)
	}
}

// TestFixIsAttachedWhole checks that a report has all that -fix would write for a finding, or none of it.
func TestFixIsAttachedWhole(t *testing.T) {
	for _, c := range []struct {
		name, rule string
		edit       func(t *testing.T, dir string)
		// editsLine makes a further commit, which is the only one under review.
		editsLine         bool
		inRdjson, inSARIF bool
	}{
		{name: "one file", rule: "checkthenact", inRdjson: true, inSARIF: true},
		{name: "CRLF", rule: "publishoutsidetx", inRdjson: true, inSARIF: true, edit: func(t *testing.T, dir string) {
			replace(t, dir, "loans.go", "\n", "\r\n")
		}},
		{name: "migration", rule: "assignstate", edit: func(t *testing.T, dir string) {
			replace(t, dir, "schema.sql", ", version bigint NOT NULL", "")
			replace(t, dir, "copies.go", ", version = $3 WHERE id = $1`, e.Copy, e.Status, e.Version", " WHERE id = $1`, e.Copy, e.Status")
		}},
		{name: "new outbox", rule: "publishoutsidetx", edit: func(t *testing.T, dir string) {
			text := read(t, dir, "main.go")
			from, to := strings.Index(text, "func enqueue"), strings.Index(text, "// settle")
			write(t, dir, "main.go", text[:from]+text[to:])
			replace(t, dir, "main.go", "\tgo relay(context.Background())\n", "")
			replace(t, dir, "main.go", `enqueue(ctx, tx, "members.joined", []byte(id))`, "ctx.Err()")
			replace(t, dir, "schema.sql", "CREATE TABLE outbox", "-- ")
		}},
		{name: "another file", rule: "checkthenact", inSARIF: true, edit: func(t *testing.T, dir string) {
			const insert = "tx.ExecContext(ctx, `INSERT INTO processed_messages (id) VALUES ($1) ON CONFLICT DO NOTHING`, "
			replace(t, dir, "fines.go", "_, err := "+insert+"e.EventID)", "err := record(ctx, tx, e.EventID)")
			write(t, dir, "record.go", "package main\n\nimport (\n\t\"context\"\n\t\"database/sql\"\n)\n\n"+
				"func record(ctx context.Context, tx *sql.Tx, id string) error {\n\t_, err := "+insert+"id)\n\treturn err\n}\n")
		}},
		{name: "outside the diff", rule: "publishoutsidetx", editsLine: true, inSARIF: true, edit: func(t *testing.T, dir string) {
			replace(t, dir, "loans.go", "\t_, err = js.Publish(\"loans.opened\", []byte(id))\n", "\t// one\n\t// two\n\t// three\n\t// publish\n")
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := library(t, func(dir string) {
				if c.edit != nil {
					c.edit(t, dir)
				}
			})
			if c.editsLine {
				replace(t, dir, "loans.go", "// publish", `_, err = js.Publish("loans.opened", []byte(id))`)
				commit(t, dir)
			}
			for format, isCarried := range map[string]bool{"rdjson": c.inRdjson, "sarif": c.inSARIF} {
				a := attached(t, dir, format, "-unsafe-fixes", "-compare", "HEAD~")[c.rule]
				_, command, _ := strings.Cut(a.message, " -fix -unsafe-fixes ")
				id, _, _ := strings.Cut(command, "`")
				if id == "" || !strings.Contains(a.message, "unsafe:") || len(a.edits) > 0 != isCarried || strings.Contains(a.message, "not attached") == isCarried {
					t.Fatalf("%s: got the edits %v with %q", format, a.edits, a.message)
				}
				if !isCarried {
					continue
				}
				for file, list := range a.edits {
					write(t, dir, file, string(apply([]byte(read(t, dir, file)), list[0])))
				}
				accepted := git(t, dir, "diff")
				checkFixed(t, dir, c.rule)
				tool, _ := built() // attached has checked the build
				out, _ := exec.Command(tool, "-C", dir, "-fix", "-unsafe-fixes", id).CombinedOutput()
				if applied := git(t, dir, "diff"); applied != accepted {
					t.Errorf("%s has\n%s\nbut -fix writes\n%s\n%s", format, accepted, applied, out)
				}
				git(t, dir, "checkout", ".")
			}
		})
	}
}
