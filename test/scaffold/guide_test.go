package scaffold_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/test/fixtures"
	"github.com/deliverylint/deliverylint/test/servers"
)

// TestGuide follows docs/testing/writing-a-test.md in a module outside the checkout. It installs the library from
// a git URL and records both example tests, which must fail before the repair and pass after it.
func TestGuide(t *testing.T) {
	t.Parallel()
	const page = "../../docs/testing/writing-a-test.md"
	sh := newUser(t, "testdata/guide")
	sh.initModule("example.com/wallets")
	sh.install("kafkatest")
	sh.appendTo("wallets_test.go", samples(t, page, "go")...)
	record := indented(t, page, "DELIVERYTEST_RECORD=1")[0]
	sh.expect(record, "", 0)
	sh.expect(strings.Replace(record, "TestCredit", "TestWallets", 1), "", 0)

	failure := samples(t, page, "text")[0]
	sh.expectFailure("go test", failure+"--- FAIL: TestWallets/message_1/crash_at_UPDATE_wallets\n")
	sh.replace("wallets.go", "return apply(ctx, w.DB, c)", `tx, err := w.DB.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := apply(ctx, tx, c); err != nil {
		return err
	}
	return tx.Commit()`)
	sh.expect("go test", "PASS\n...", 0)
	sh.passesEarlierTests("testdata/v17/guide")
}

// TestReproducing runs the tests of docs/testing/reproducing.md, which must fail as that page shows.
func TestReproducing(t *testing.T) {
	t.Parallel()
	const page = "../../docs/testing/reproducing.md"
	sh := newUser(t)
	sh.initModule("example.com/wallets")
	sh.install("kafkatest")
	write(t, filepath.Join(sh.dir, "credit_test.go"), strings.Join(samples(t, page, "go"), "\n"))
	sh.expect("DELIVERYTEST_RECORD=1 go test -run /recorded", "", 0)
	sh.expectFailure("go test", strings.Join(samples(t, page, "text"), ""))
}

// TestReadme runs the README's test on the code of its last bug, and then on its fix.
func TestReadme(t *testing.T) {
	t.Parallel()
	const page = "../../README.md"
	sh := newUser(t, "../project/testdata/readme", "testdata/readme")
	sh.initModule("example.com/shop")
	sh.install("natstest")
	code := samples(t, page, "go")
	bug, test, repair := code[6], code[7], code[8]
	sh.appendTo("receipts_test.go", test)
	sh.expect("DELIVERYTEST_RECORD=1 go test -run TestReceipts/recorded", "", 0)

	sh.expectFailure("go test", samples(t, page, "text")[3])
	sh.replace("receipts.go", strings.ReplaceAll(strings.TrimSpace(bug), "\n", "\n\t"), repair)
	sh.expect("go test", "PASS\n...", 0)
}

// TestTags installs each further module of the library by itself, from a release.
func TestTags(t *testing.T) {
	t.Parallel()
	sh := newUser(t)
	sh.console("\n$ " + strings.Replace(indented(t, "../../docs/start/install.md", "git config")[0], "URL-OF-YOUR-COPY", "file://$CLONE", 1))
	sh.console("\n$ export GOPRIVATE=github.com/deliverylint")
	sh.expect(`git -C "$CLONE" tag v0.99.0 && "$CLONE/.ci/tags" >/dev/null && "$CLONE/.ci/tags"`, "To publish: git push origin v0.99.0 deliverytest/v0.99.0 ...", 0)
	for module, oldestGo := range map[string]string{"kafkatest": "1.25.0", "natstest": "1.24.0", "rabbitmqtest": "1.22", "mysqltest": "1.22", "redistest": "1.22", "smtptest": "1.22", "sqstest": "1.22"} {
		path := "github.com/deliverylint/deliverylint/deliverytest/" + module
		sh.expect("printf 'module m\\ngo 1.22\\n' >go.mod && go get "+path+"@latest && go list -deps "+path+" >/dev/null", "", 0)
		sh.expect("go list -m -f '{{.GoVersion}}'", oldestGo, 0)
	}
}

// newUser returns a shell in a new directory with the files of the given ones. Its environment has
// a database server, and in $CLONE a copy of this repository to install the library from.
//
// The shell has its own git configuration, and git may read only files. It also has its own module
// cache, so that the copy does not mix with the developer's real one, which has the same module path.
func newUser(t *testing.T, dirs ...string) *shell {
	sh := &shell{t: t, dir: t.TempDir(), database: servers.Postgres(t)}
	if sh.database == "" {
		t.Skip("PostgreSQL is not installed")
	}
	for _, dir := range dirs {
		must(t, os.CopyFS(sh.dir, os.DirFS(dir)))
	}
	home := t.TempDir()
	downloads, proxy, _ := strings.Cut(strings.TrimSpace(run(t, ".", nil, "go", "env", "GOMODCACHE", "GOPROXY")), "\n")
	sh.env = []string{
		"GIT_CONFIG_GLOBAL=" + filepath.Join(home, "gitconfig"), "GIT_ALLOW_PROTOCOL=file",
		"GOMODCACHE=" + filepath.Join(home, "mod"), "GOPROXY=file://" + downloads + "/cache/download," + proxy,
		"GOFLAGS=" + os.Getenv("GOFLAGS") + " -trimpath -modcacherw",
		"DELIVERYTEST_POSTGRES=" + sh.database, "DELIVERYTEST_RECORD=", "no_proxy=127.0.0.1," + os.Getenv("no_proxy"),
	}

	// The checkout itself may be shallow, lack the branch main, or have uncommitted changes.
	clone := filepath.Join(home, "deliverylint")
	for _, dir := range []string{"deliverytest", "test/scaffold/testdata/tutorial", ".ci"} {
		must(t, os.CopyFS(filepath.Join(clone, dir), os.DirFS(filepath.Join("../..", dir))))
	}
	write(t, filepath.Join(clone, "go.mod"), read(t, "../../go.mod"))
	// With a fixed date, the same files get the same version, which the build cache then knows.
	env := append([]string{"GIT_AUTHOR_DATE=2026-01-01T00:00:00Z", "GIT_COMMITTER_DATE=2026-01-01T00:00:00Z"}, sh.env...)
	run(t, clone, env, "sh", "-c", "git init -q -b main && git add . && git -c user.name=test -c user.email=test@example.com commit -qm copy")
	sh.env = append(sh.env, "CLONE="+clone)
	return sh
}

// initModule makes the directory a module whose dependencies have the versions that the other tests use.
// Nothing in it points to the checkout.
func (sh *shell) initModule(path string) {
	for _, name := range []string{"go.mod", "go.sum"} {
		write(sh.t, filepath.Join(sh.dir, name), read(sh.t, name))
	}
	const linter = "github.com/deliverylint/deliverylint"
	run(sh.t, sh.dir, nil, "go", "mod", "edit", "-module", path, "-droprequire", linter, "-dropreplace", linter)
}

// install runs the steps of docs/start/install.md for the module of a broker.
func (sh *shell) install(broker string) {
	choices := strings.NewReplacer("URL-OF-YOUR-COPY", "file://$CLONE", "kafkatest", broker)
	for _, line := range indented(sh.t, "../../docs/start/install.md", "git config") {
		sh.console("\n$ " + choices.Replace(line))
	}
}

// expectFailure runs a command that must exit with 1, and print each line of want. The order of a
// program's steps and the notes beside them depend on timing, so they are not compared.
func (sh *shell) expectFailure(line, want string) {
	out := sh.expect(line, "", 1)
	for part := range strings.Lines(want) {
		part, _, _ = strings.Cut(part, "<--")
		if !strings.Contains(out, strings.TrimSpace(part)) {
			sh.t.Fatalf("$ %s\n%swant the line:\n%s", line, out, part)
		}
	}
}

// passesEarlierTests replaces the tests and their recorded files by those in dir, which the last release's manual has led to.
func (sh *shell) passesEarlierTests(dir string) {
	earlier := sh.t.TempDir()
	must(sh.t, fixtures.Copy(earlier, dir))
	run(sh.t, sh.dir, nil, "cp", "-R", earlier+"/.", ".")
	sh.expect("go test", "PASS\n...", 0)
}

func (sh *shell) appendTo(name string, code ...string) {
	file := filepath.Join(sh.dir, name)
	write(sh.t, file, read(sh.t, file)+"\n"+strings.Join(code, "\n"))
}

func (sh *shell) replace(name, from, to string) {
	file := filepath.Join(sh.dir, name)
	text := read(sh.t, file)
	if !strings.Contains(text, from) {
		sh.t.Fatalf("%s does not contain\n%s", name, from)
	}
	write(sh.t, file, strings.Replace(text, from, to, 1))
}

var fenced = regexp.MustCompile("(?s)```(\\w+)\n(.*?)```")

// samples returns the code blocks of a page that are in one language.
func samples(t *testing.T, page, language string) []string {
	var list []string
	for _, m := range fenced.FindAllStringSubmatch(read(t, page), -1) {
		if m[1] == language {
			list = append(list, m[2])
		}
	}
	return list
}

// indented returns the lines of the page's indented block that starts with the given text.
func indented(t *testing.T, page, start string) []string {
	_, rest, ok := strings.Cut(read(t, page), "\n\n    "+start)
	if !ok {
		t.Fatalf("%s has no block that starts with %s", page, start)
	}
	block, _, _ := strings.Cut(start+rest, "\n\n")
	return strings.Split(block, "\n    ")
}
