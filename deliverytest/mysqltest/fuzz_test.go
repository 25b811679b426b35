package mysqltest

import (
	"bufio"
	"bytes"
	"fmt"
	"net"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fuzztest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/sqlscan"
)

// decisions returns everything that the proxy concludes from the text of a request, apart from the
// text for the trace.
func decisions(sql string) string {
	o, parts := describe(sql), scan(sql, sqlscan.BackslashEscapes).parts()
	effect := effectOf(parts, func() []routine { return []routine{{kind: "FUNCTION", name: "credit"}} })
	return fmt.Sprintln(o.Kind, o.Name, o.Shape, o.IsMigration, effect, len(parts), mayCommit(sql),
		parts[0].holdsState(), parts[0].enablesAutocommit())
}

// FuzzQuotedContent checks that the content of a string or a comment changes no decision about a
// statement, and that the server gets such a statement unchanged.
func FuzzQuotedContent(f *testing.F) {
	seeds := []string{"a; DROP DATABASE shop; COMMIT", "it's \"from\" `x` \\", "-- # /*! ?", "credit() GET_LOCK(1) own.t autocommit=1"}
	fuzztest.RunN(f, 500, seeds, func(t *testing.T, content string) {
		escaped := strings.NewReplacer(`'`, `\'`, `"`, `\"`, `\`, `\\`).Replace(content)
		pieces := []string{
			"'" + escaped + "'",
			`"` + escaped + `"`,
			"/* " + strings.ReplaceAll(content, "*", "") + " */ ''",
			"#" + strings.ReplaceAll(content, "\n", "") + "\n''",
		}
		for _, format := range []string{"INSERT INTO notes VALUES ( %s, ?)", "SELECT %s FROM orders", "SET @a = %s"} {
			want := decisions(fmt.Sprintf(format, "''"))
			for _, piece := range pieces {
				sql := fmt.Sprintf(format, piece)
				sent, err := confined(sql)
				if got := decisions(sql); got != want || err != nil || sent != strings.Join(strings.Fields(sql), " ") {
					t.Errorf("%q becomes %q (%v), and gives %s, want %s", sql, sent, err, got, want)
				}
			}
		}
	})
}

// FuzzConfine checks that a request which passes the guard neither selects nor drops another
// database.
func FuzzConfine(f *testing.F) {
	seeds := []string{
		"DROP DATABASE IF EXISTS app; CREATE OR REPLACE SCHEMA `app` COLLATE a; USE app", "ALTER DATABASE CHARACTER SET latin1",
		"SELECT GET_LOCK(CONCAT('a', ?), 1), own.t.a FROM own.t, (SELECT 1) x", "SET @a = 1, ROLE = 2; GRANT a; /*!1 KILL 7 */",
	}
	fuzztest.Run(f, seeds, func(t *testing.T, sql string) {
		d := &database{name: "own", layout: new(layout)}
		s := scan(sql, sqlscan.BackslashEscapes)
		if d.confine(s) != nil {
			return
		}
		s.describe()
		sent := withOwnLocks(s, mySQL)
		for _, p := range scan(sent, sqlscan.BackslashEscapes).parts() {
			usesOther := p[0].Is("USE") && p.at(1).Name() != "" && !strings.HasPrefix(p.at(1).Name(), "own")
			if usesOther || p[0].Is("DROP") && p.at(1).Is("DATABASE", "SCHEMA") {
				t.Errorf("the server gets %q", sent)
			}
		}
	})
}

// packets returns the given payloads as a stream of packets.
func packets(payloads ...string) string {
	var stream bytes.Buffer
	for i, payload := range payloads {
		writePackets(&stream, byte(i), []byte(payload))
	}
	return stream.String()
}

// A sink is a connection that discards what is written to it. Only Write may be called.
type sink struct{ net.Conn }

func (sink) Write(b []byte) (int, error) { return len(b), nil }

// FuzzResponse checks that the response to a query or to a prepare command consists of the packets
// that the server has sent, in order, and that each input survives being written and read as a
// payload.
func FuzzResponse(f *testing.F) {
	const eof = "\xfe\x00\x00\x02\x00"
	ok := string(okPacket(autocommit))
	seeds := []string{
		packets(string(okPacket(moreResults)), "\x01", "column", eof, "\x01a", eof),
		packets(string(errorPacket(errDeadlock, "40001", "no")), ok),
		packets("\x00\x01\x00\x00\x00\x01\x00\x01\x00", "parameter", eof, "column", eof),
		packets("\xfbfile", ok), packets("\x00\xfe\xff\xff\xff\xff\xff\xff\xff\xff"),
	}
	fuzztest.Run(f, seeds, func(t *testing.T, stream string) {
		if p, err := readPacket(strings.NewReader(packets(stream))); string(p.payload) != stream || err != nil {
			t.Errorf("as a payload, it is read as %q: %v", p.payload, err)
		}
		noRequests := make(chan packet)
		close(noRequests)
		for _, c := range []command{comQuery, comPrepare} {
			s := &session{
				proxy:  &proxy{database: &database{server: new(server)}},
				client: sink{}, server: sink{}, requests: noRequests, responses: bufio.NewReader(strings.NewReader(stream)),
			}
			a, _ := s.ask(c.with("SELECT 1"))
			from := strings.NewReader(stream)
			for _, got := range a.payloads {
				if want, err := readPacket(from); !bytes.Equal(got, want.payload) || err != nil {
					t.Errorf("the response has the packet %q, want %q: %v", got, want.payload, err)
				}
			}
		}
	})
}

// FuzzHandshake checks that a greeting can be read again after it has been encoded for the client,
// and that the names in a client's hello come from its payload.
func FuzzHandshake(f *testing.F) {
	seeds := []string{
		"\x0a8.4.0\x00\x07\x00\x00\x0012345678\x00\xff\xff\xff\x02\x00\xff\xdf\x15" + strings.Repeat("\x00", 10) + "123456789012\x00caching_sha2_password\x00",
		"\x08\x82\x20\x00\x00\x00\x00\x00\x2d" + strings.Repeat("\x00", 23) + "user\x00\x03abcshop\x00",
		string(errorPacket(errUnknown, "HY000", "too many connections")),
	}
	fuzztest.Run(f, seeds, func(t *testing.T, payload string) {
		if g, err := readGreeting(strings.NewReader(packets(payload))); err == nil {
			want := g.forClient(false)
			if got, err := readGreeting(strings.NewReader(packets(string(want.payload())))); !reflect.DeepEqual(got, want) {
				t.Errorf("the greeting %+v is read as %+v: %v", want, got, err)
			}
		}
		if h, ok := parseHello([]byte(payload)); ok && !(strings.Contains(payload, h.user) && strings.Contains(payload, h.database)) {
			t.Errorf("the hello is %+v", h)
		}
	})
}

func TestPayloadOfSeveralPackets(t *testing.T) {
	for _, size := range []int{maxPiece, maxPiece + 1} {
		var stream bytes.Buffer
		payload := bytes.Repeat([]byte{'a'}, size)
		next, _ := writePackets(&stream, 3, payload)
		if p, err := readPacket(&stream); err != nil || !slices.Equal(p.payload, payload) || p.next != 5 || next != 5 {
			t.Errorf("%d bytes are read as %d, with the next sequence numbers %d and %d: %v", size, len(p.payload), next, p.next, err)
		}
	}
}

func TestAnnouncedSizeIsNotAllocated(t *testing.T) {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := readPacket(strings.NewReader("\xff\xff\xff\x00SELECT"))
	runtime.ReadMemStats(&after)
	if allocated := after.TotalAlloc - before.TotalAlloc; err == nil || allocated > maxPiece/2 {
		t.Errorf("a truncated packet takes %d bytes, and gets the error %v", allocated, err)
	}
}
