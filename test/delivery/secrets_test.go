package delivery

import (
	"context"
	"database/sql"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/redistest"
)

// This file tests that no secret and no control character reaches a test's output or its golden file.

// Each of these made-up secrets has another origin. None has a digit, and all start with "mossy".
const (
	ofEnvironment = "mossyGateLamp"
	ofEnvFile     = "mossyWellRope"
	ofAddress     = "mossyBarnOwl"
	ofRequest     = "mossyPondFrog"
	ofCall        = "mossyFernLeaf"
)

// leak matches the start of any of the secrets, also in base64 and in hexadecimal, and any control
// character other than a line break or a tab.
var leak = regexp.MustCompile(`(?i:mossy[a-z])|bW9zc3|6d6f737379|[\x00-\x08\x0b-\x1f]`)

// spilling returns a service that puts secrets into rows, statements, a Redis key, a topic, messages,
// an HTTP call and its errors. The flaw publishes each message again when it is redelivered.
func spilling(isFlawed bool) deliverytest.Service[deliverytest.Request] {
	return deliverytest.Service[deliverytest.Request]{
		Setup: func(db *sql.DB, _ string) error {
			_, err := db.Exec(`CREATE TABLE notes (id text PRIMARY KEY, plain text, doc jsonb, raw bytea)`)
			return err
		},
		Start: func(p *deliverytest.Process) (deliverytest.Handler[deliverytest.Request], error) {
			a, err := newApp(p)
			r := redis.NewClient(&redis.Options{Addr: redistest.Addr(p), MaxRetries: -1})
			p.Cleanup(func() { r.Close() })
			bank := p.Serve("bank", deliverytest.Reply("{}"))
			return func(ctx context.Context, m deliverytest.Request) error {
				token := m.Headers["Authorization"]
				err := errors.Join(
					run(ctx, a.db, "INSERT INTO notes VALUES ('n1', '\x1b[2J"+ofEnvFile+"', $1, $2) ON CONFLICT DO NOTHING",
						fmt.Sprintf(`{%q: %q}`, ofAddress, token), []byte("\xff"+ofEnvironment)),
					r.Set(ctx, "quota:"+ofEnvironment, base64.StdEncoding.EncodeToString([]byte(ofAddress)), 0).Err(),
					request(ctx, "POST", bank+"/debits?to="+url.QueryEscape(ofEnvFile), "k", `{"client_secret": "`+ofCall+`"}`))
				if err == nil && isFlawed {
					err = p.Publish("hooks."+ofEnvironment, strings.Repeat(".", 478)+token)
				}
				if err != nil {
					return fmt.Errorf("%s%s: %w", strings.Repeat(".", 190), ofEnvFile, err)
				}
				return nil
			}, err
		},
	}
}

func secretCases() []testCase {
	sending := func(s deliverytest.Service[deliverytest.Request]) func(*testing.T) {
		return func(t *testing.T) {
			s.Messages(t, deliverytest.Request{Path: "/notes", Headers: map[string]string{"Authorization": "Bearer " + ofRequest}})
		}
	}
	broken := spilling(false)
	broken.Setup = func(*sql.DB, string) error { return errors.New("cannot log in with " + ofAddress + "\x00") }
	ignoring := spilling(true)
	ignoring.Ignore = []string{"publish:hooks.xxxxx"}
	printing := deliverytest.Service[deliverytest.Request]{Start: func(p *deliverytest.Process) (deliverytest.Handler[deliverytest.Request], error) {
		return p.Sender(8080), p.Run(deliverytest.Program{
			Path: filepath.Join(os.Getenv(sourceVariable), "testdata/settings"), Dir: "program", Port: 8080,
			Args: []string{"-token", "mossyArgValue"}, Env: []string{"SMTP_PASS=mossyMailBox"},
		})
	}}
	const some = "^(recorded|message_1)$/^(duplicate|failure_at_publish.*)$"
	return []testCase{
		{name: "secrets right", only: some, test: sending(spilling(false))},
		{
			name: "secrets flawed", only: some, test: sending(spilling(true)),
			fails: `Bearer xxxxx.*\\u001b\[2Jxxxxx.*Accept\("duplicate: copies of hooks.xxxxx"`,
		},
		{name: "secrets accepted", only: some, test: sending(spilling(true).Accept("duplicate: copies of hooks.xxxxx", "of "+ofEnvFile))},
		{name: "secrets ignored", only: some, test: sending(ignoring)},
		{name: "secrets in Setup", fails: `cannot log in with xxxxx\\u0000`, test: sending(broken)},
		{name: "secrets of a program", fails: "not valid: xxxxx xxxxx xxxxx", test: sending(printing)},
	}
}

// TestSecrets runs each case without its golden file, while it records the file, and with the file.
func TestSecrets(t *testing.T) {
	_, postgres := server(t)
	source, _ := os.Getwd()
	env := []string{postgres, sourceVariable + "=" + source, "PARTNER_API_KEY=" + ofEnvironment, "LEGACY=app:" + ofAddress + "@tcp(db)/shop"}
	for _, c := range secretCases() {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			if err := errors.Join(
				os.WriteFile(filepath.Join(dir, ".env"), []byte("DB_PASSWORD="+ofEnvFile), 0o666),
				os.Mkdir(filepath.Join(dir, "program"), 0o777),
				os.WriteFile(filepath.Join(dir, "program/.env"), []byte("JWT_SECRET=mossySignPost"), 0o666),
			); err != nil {
				t.Fatal(err)
			}
			plain := child{name: c.name, only: c.only, dir: dir, env: env}
			recording := child{name: c.name, only: c.only, dir: dir, env: append([]string{record}, env...)}
			texts := []string{recording.expect(t, c.fails, "-test.v")}
			if c.only != "" {
				texts = append(texts, plain.expect(t, c.fails))
				file, err := fs.ReadFile(os.DirFS(dir), "testdata/deliverytest/TestChild.Messages.json")
				if err != nil || !strings.Contains(string(file), `"redis:quota:xxxxx"`) {
					t.Errorf("the file lacks the key in Redis: %v\n%s", err, file)
				}
				plain.dir = filepath.Join(dir, "program")
				plain.env = append([]string{"DB_PASSWORD=" + ofEnvFile}, env...)
				plain.only = "recorded"
				texts = append(texts, string(file), plain.expect(t, "is not recorded yet"))
			}
			for _, text := range texts {
				if found := leak.FindString(text); found != "" {
					t.Errorf("%q is in:\n%s", found, text)
				}
			}
		})
	}
}
