package postgres

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"net"
	"net/url"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/lib/pq"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fuzztest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/sqlscan"
)

// decisions returns everything that the proxy concludes from the text of a request, apart from the
// text for the trace.
func decisions(sql string) string {
	o, code := describe(sqlscan.Postgres(sql)), codeOf(sql)
	return fmt.Sprintln(o.Kind, o.Name, o.Shape, o.IsMigration, isHousekeeping(code), createsSessionState(code),
		changesOtherData(code, "own"), routines{"book": true}.canHold(code))
}

// FuzzQuotedContent checks that the content of a string or a comment changes no decision about a
// statement, and that the role guard leaves such a statement alone.
func FuzzQuotedContent(f *testing.F) {
	seeds := []string{
		"a; DROP DATABASE shop; COMMIT", `it's "from x" \`, "-- /* $$ $1", "book() pg_advisory_lock(1) pg_catalog",
		"; DROP ROLE a; ALTER ROLE b SET c = 1; GRANT a TO b",
	}
	fuzztest.RunN(f, 500, seeds, func(t *testing.T, content string) {
		pieces := []string{
			pq.QuoteLiteral(content),
			"$text$" + strings.ReplaceAll(content, "$text", "") + " $text$",
			"/* " + strings.ReplaceAll(content, "*", "") + " /* */ */ ''",
			"--" + strings.NewReplacer("\n", "", "\r", "").Replace(content) + "\n''",
		}
		for _, format := range []string{
			"INSERT INTO notes VALUES ( %s, $1)", "SELECT %s FROM orders", "SET a.b = %s",
			"DO $body$ BEGIN RAISE NOTICE %s; DELETE FROM t; END $body$",
		} {
			want := decisions(fmt.Sprintf(format, "''"))
			for _, piece := range pieces {
				sql := fmt.Sprintf(format, piece)
				if strings.Contains(piece, "$body$") || strings.Count(piece, "$text$") > 2 {
					continue // the content ends a dollar quote
				}
				if got := decisions(sql); got != want || confineOne(sql) != sql {
					t.Errorf("%q becomes %q, and gives %s, want %s", sql, confineOne(sql), got, want)
				}
			}
		}
	})
}

// FuzzConfineRoles checks that the role guard replaces each statement by one statement, and that no
// DROP ROLE statement passes the guard.
func FuzzConfineRoles(f *testing.F) {
	seeds := []string{
		"DROP ROLE IF EXISTS a, b; CREATE USER \"a;\"; COMMENT ON ROLE a IS 'b'", "REVOKE ADMIN OPTION FOR a, b FROM CURRENT_USER",
		"ALTER ROLE a SET b = E'\\''; ALTER GROUP a IN DATABASE own RESET ALL",
		"DO $$ BEGIN DROP ROLE a; EXECUTE format('ALTER ROLE %I SET a = ''b''', r); END $$",
	}
	fuzztest.Run(f, seeds, func(t *testing.T, sql string) {
		confined, err := newFakeSession().proxy.confineRoles(sql)
		statements := codeOf(confined).Statements()
		if err != nil || len(statements) != len(codeOf(sql).Statements()) {
			t.Errorf("it becomes %q: %v", confined, err)
		}
		for _, s := range statements {
			if startsRoleStatement(s, "DROP") {
				t.Errorf("it becomes %q, which drops a role", confined)
			}
		}
	})
}

// A recorder is a connection that keeps what is written to it. Only Write and Close may be called.
type recorder struct {
	net.Conn
	// written holds the bytes of all calls of Write.
	written bytes.Buffer
}

func (r *recorder) Write(b []byte) (int, error) { return r.written.Write(b) }
func (r *recorder) Close() error                { return nil }

// A passingGate is an [op.Gate] that injects no fault, and ignores all reports.
type passingGate struct{}

func (passingGate) Before(op.Operation) (op.Verdict, op.After) { return op.Pass, op.Unchanged }
func (passingGate) Note(string)                                {}
func (passingGate) Requeued(op.Requeue)                        {}
func (passingGate) Refuse(string)                              {}

// newFakeSession returns a session for a database named own, whose client and server are recorders.
func newFakeSession() *session {
	s := &server{url: &url.URL{User: url.UserPassword("tester", "secret")}, usesRoles: true}
	client := new(recorder)
	return &session{proxy: &proxy{database: s.newDatabase("own", nil), gate: passingGate{}}, client: client, socket: client, server: new(recorder)}
}

// writtenTo returns what a [recorder] has been sent.
func writtenTo(conn net.Conn) string { return conn.(*recorder).written.String() }

// readerOf returns a reader of the given bytes.
func readerOf(stream string) *bufio.Reader { return bufio.NewReader(strings.NewReader(stream)) }

// wholeMessages returns the longest start of stream that consists of complete messages, encoded
// again.
func wholeMessages(stream string) string {
	var whole []byte
	for from := readerOf(stream); ; {
		m, err := readMessage(from)
		if err != nil {
			return string(whole)
		}
		whole = append(whole, message(m[0], string(m[5:]))...)
	}
}

// FuzzRequests checks that the server gets only complete messages, and gets a client's bytes
// unchanged unless a guard applies.
func FuzzRequests(f *testing.F) {
	guarded := regexp.MustCompile(`(?i)DATABASE|SYSTEM|` + mayConcernRoles.String())
	seeds := []string{
		string(message('Q', "UPDATE t SET a = 1\x00")) + string(message('X', "")),
		string(command("INSERT INTO t VALUES ($1)")), string(command("DROP ROLE a")), string(message('Q', "DROP DATABASE a\x00")),
	}
	fuzztest.Run(f, seeds, func(t *testing.T, stream string) {
		s := newFakeSession()
		s.carryRequests(readerOf(stream))
		if got := writtenTo(s.server); wholeMessages(got) != got || !guarded.MatchString(stream) && !strings.HasPrefix(stream, got) {
			t.Errorf("the server gets %q", got)
		}
	})
}

// FuzzResponses checks that the client gets each complete message of the server unchanged.
func FuzzResponses(f *testing.F) {
	ready := string(message('Z', "I"))
	seeds := []string{
		string(message('R', "\x00\x00\x00\x00")) + string(message('K', "\x00\x00\x00\x07abcd")) + ready,
		string(message('D', "\x00\x00")) + string(message('C', "INSERT 0 2\x00")) + ready,
		string(message('E', "SERROR\x00Mno\x00\x00")) + ready,
		string(message('R', "\x00\x00\x00\x05salt")), string(message('R', "\x00\x00\x00\x0aSCRAM-SHA-256\x00\x00")),
		string(message('K', "")), string(message('C', "")), string(message('Z', "")), string(message('R', "")) + ready,
	}
	fuzztest.Run(f, seeds, func(t *testing.T, stream string) {
		s := newFakeSession()
		s.carryResponses(readerOf(stream))
		if got := writtenTo(s.client); got != wholeMessages(stream) || !strings.HasPrefix(stream, got) {
			t.Errorf("the client gets %q", got)
		}
		s.logIn(readerOf(stream))
		if got := writtenTo(s.server); wholeMessages(got) != got {
			t.Errorf("during the login, the server gets %q", got)
		}
	})
}

// FuzzStartup checks that no startup message for another database than the run's is passed to the
// server.
func FuzzStartup(f *testing.F) {
	startup := func(code uint32, parameters string) string {
		return string(message(0, string(binary.BigEndian.AppendUint32(nil, code))+parameters)[1:])
	}
	const version = 3 << 16
	seeds := []string{
		startup(gssRequest, "") + startup(version, "user\x00a\x00database\x00own\x00\x00"),
		startup(version, "database\x00shop\x00options\x00-c a=b\x00\x00"), startup(cancelRequest, "abcdefgh"),
		startup(version, "database\x00own\x00database\x00shop\x00\x00"), startup(version, "\x00\x00database\x00own\x00\x00"),
	}
	fuzztest.Run(f, seeds, func(t *testing.T, stream string) {
		for _, isStandIn := range []bool{false, true} {
			if isStandIn && strings.Contains(stream, startup(sslRequest, "")[4:]) {
				continue // TLS needs a real connection
			}
			s := newFakeSession()
			s.proxy.isStandIn.Store(isStandIn)
			got, _, err := s.readStartup(readerOf(stream))
			if err != nil || binary.BigEndian.Uint32(got[4:]) == cancelRequest {
				continue
			}
			// The server reads parameters up to an empty name, and takes the last value of a
			// repeated name.
			database := ""
			for fields := strings.Split(string(got[8:]), "\x00"); len(fields) > 1 && fields[0] != ""; fields = fields[2:] {
				if fields[0] == "database" {
					database = fields[1]
				}
			}
			if int(binary.BigEndian.Uint32(got)) != len(got) || database != "own" {
				t.Errorf("the server gets %q", got)
			}
		}
	})
}

func TestAnnouncedSizeIsNotAllocated(t *testing.T) {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := readMessage(readerOf("Q\x3f\xff\xff\xffSELECT"))
	runtime.ReadMemStats(&after)
	if allocated := after.TotalAlloc - before.TotalAlloc; err == nil || allocated > 100<<20 {
		t.Errorf("a truncated message takes %d bytes, and gets the error %v", allocated, err)
	}
}
