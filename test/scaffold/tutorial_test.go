package scaffold_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// TestTutorial follows docs/start/tutorial.md: it runs each console block, saves each file, and
// applies each diff. A file's name is the last one that the text above the block mentions.
func TestTutorial(t *testing.T) {
	t.Parallel()
	sh := newUser(t)
	sh.env = append(sh.env, "PATH="+filepath.Dir(build(t))+string(os.PathListSeparator)+os.Getenv("PATH"))
	page := read(t, "../../docs/start/tutorial.md")
	fileName := regexp.MustCompile("(?s).*`([\\w/.]+\\.(?:go|sql))`")
	for _, at := range fenced.FindAllStringSubmatchIndex(page, -1) {
		above, language, text := page[:at[0]], page[at[2]:at[3]], page[at[4]:at[5]]
		switch language {
		case "console":
			sh.console("\n" + strings.TrimSuffix(text, "\n"))
		case "go", "sql":
			write(t, filepath.Join(sh.dir, fileName.FindStringSubmatch(above)[1]), text)
		case "diff":
			sh.replace(fileName.FindStringSubmatch(above)[1], withoutLines(text, "+"), withoutLines(text, "-"))
		}
	}
	sh.passesEarlierTests("testdata/v17/tutorial")
}

// withoutLines returns one side of a diff: the lines that do not start with the mark, without their own marks.
func withoutLines(diff, mark string) string {
	var side strings.Builder
	for line := range strings.Lines(diff) {
		if !strings.HasPrefix(line, mark) {
			side.WriteString(line[1:])
		}
	}
	return side.String()
}

// A shell runs the commands of a page in one directory.
type shell struct {
	t        *testing.T
	dir      string
	env      []string
	database string // the URL of a PostgreSQL server
}

// console runs a transcript. A command must succeed unless "echo $?" follows it.
func (sh *shell) console(transcript string) {
	transcript, status, hasStatus := strings.Cut(transcript, "\n$ echo $?\n")
	steps := strings.Split(transcript, "\n$ ")[1:]
	for i, step := range steps {
		line, output, _ := strings.Cut(step, "\n")
		switch {
		case hasStatus && i == len(steps)-1:
			code, err := strconv.Atoi(status)
			must(sh.t, err)
			sh.expect(line, output, code)
		case strings.HasPrefix(line, "export "):
			sh.env = append(sh.env, strings.TrimPrefix(line, "export "))
		default:
			sh.expect(line, output, 0)
		}
		if path, ok := strings.CutPrefix(line, "go mod init "); ok {
			sh.initModule(path)
		}
	}
}

// expect runs a command, checks its exit code and output, and returns the output. In want, "..." at the end
// of a line matches any text, as does an empty want.
func (sh *shell) expect(line, want string, code int) string {
	pattern := regexp.MustCompile("(?s)^" + strings.ReplaceAll(regexp.QuoteMeta(want+"\n"), "\\.\\.\\.\n", ".*") + "$")
	cmd := exec.Command("sh", "-c", line)
	cmd.Dir, cmd.Env = sh.dir, append(os.Environ(), sh.env...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != code || want != "" && !pattern.Match(out) {
		sh.t.Fatalf("$ %s\n%s(error: %v)\nwant exit code %d and:\n%s", line, out, err, code, want)
	}
	return string(out)
}
