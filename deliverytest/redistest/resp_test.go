package redistest

import (
	"bufio"
	"fmt"
	"net"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fuzztest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

func readerOf(text string) *bufio.Reader { return bufio.NewReader(strings.NewReader(text)) }

func TestValuesPassUnchanged(t *testing.T) {
	for _, text := range []string{
		"+OK\r\n", "-ERR no\r\n", ":-2\r\n", "_\r\n", "#t\r\n", ",1.5\r\n", "(12\r\n", "$-1\r\n", "*-1\r\n", "*0\r\n", "$0\r\n\r\n",
		"$4\r\na\r\n\xff\r\n", "!2\r\nno\r\n", "=5\r\ntxt:a\r\n", "%1\r\n+a\r\n~1\r\n:1\r\n", ">2\r\n+invalidate\r\n*1\r\n$1\r\nk\r\n",
	} {
		v, err := readValue(readerOf(text), nil)
		if got := string(appendValue(nil, v)); err != nil || got != text {
			t.Errorf("%q becomes %q, %v", text, got, err)
		}
	}
}

func TestNestedPush(t *testing.T) {
	var pushed []string
	v, err := readValue(readerOf("*2\r\n:1\r\n>1\r\n+p\r\n:2\r\n"), func(v value) { pushed = v.texts() })
	if got := fmt.Sprint(v.texts(), pushed, err); got != "[1 2] [p] <nil>" {
		t.Errorf("got %s", got)
	}
}

func TestInvalidCommands(t *testing.T) {
	for _, text := range []string{"GET / HTTP/1.1\r\n", "\r\n", "*1\n", "*0\r\n", "*-1\r\n", "*1\r\n:1\r\n", "*1\r\n$-1\r\n", "*1\r\n$1\r\nabc\r\n", "*x\r\n", "*1\r\n$999999999999\r\n"} {
		if words, err := readCommand(readerOf(text)); err != errProtocol {
			t.Errorf("%q gives %q, %v", text, words, err)
		}
	}
}

// FuzzValue checks that a client gets the value that the server has sent, and that no prefix of an
// encoded value is taken for a whole value.
func FuzzValue(f *testing.F) {
	seeds := []string{
		"*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$2\r\n\r\n\r\n", "%1\r\n+a\r\n~2\r\n:1\r\n_\r\n", "*2\r\n$-1\r\n>1\r\n#t\r\n*-1\r\n",
		"!2\r\nno\r\n", "=5\r\ntxt:a\r\n", "-ERR no\r\n",
	}
	ignore := func(value) {}
	fuzztest.Run(f, seeds, func(t *testing.T, input string) {
		v, err := readValue(readerOf(input), ignore)
		if err != nil {
			return
		}
		encoded := string(appendValue(nil, v))
		if again, err := readValue(readerOf(encoded), ignore); err != nil || !reflect.DeepEqual(again, v) {
			t.Errorf("%+v is encoded as %q, which is read as %+v, %v", v, encoded, again, err)
		}
		if partial, err := readValue(readerOf(encoded[:len(encoded)-1]), ignore); err == nil {
			t.Errorf("without its last byte, %q is read as %+v", encoded, partial)
		}
	})
}

// FuzzCommand checks that any words can be sent as a command, that the proxy's substitutes for
// commands are valid and ignore the case of the verb, and that the name of a command's operation
// has only the verb and the key pattern. The input is a command whose words are divided by spaces.
func FuzzCommand(f *testing.F) {
	seeds := []string{
		"SET lock:1 a NX EX 9", "HELLO 3 AUTH me secret SETNAME x", "AUTH secret", "CONFIG SET maxmemory 1",
		"WAIT 1 0", "EVALSHA 930269f313 1 job:1", "FCALL f 0", "SELECT 3", "client kill ID 0",
	}
	addr := &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 1}
	fuzztest.Run(f, seeds, func(t *testing.T, input string) {
		words := strings.Split(input, " ")
		if got, err := readCommand(readerOf(string(appendCommand(nil, words)))); err != nil || !slices.Equal(got, words) {
			t.Fatalf("the command is read as %q, %v", got, err)
		}
		c := cmd{words: words, verb: strings.ToUpper(words[0]), role: write}
		replacement := substitute(words, addr)
		if replacement != nil && len(replacement) < 2 {
			t.Errorf("the substitute is %q", replacement)
		}
		inUpperCase := substitute(slices.Concat([]string{c.verb}, words[1:]), addr)
		if (replacement == nil) != (inUpperCase == nil) && c.verb != "CLUSTER" {
			t.Errorf("the substitute is %q, but %q for a verb in upper case", replacement, inUpperCase)
		}
		if db := c.dbAfter(); db < 0 || db >= databases {
			t.Errorf("the command selects the database %d", db)
		}
		want := op.Name{Verb: c.plainVerb()}
		if len(words) > 1 {
			c.keys = []key{{name: words[1]}}
			want.Target = byShape.keyPattern(c.keys[0])
		}
		if got := (request{commands: []cmd{c}}).operation(byShape).Name; got != want {
			t.Errorf("the operation has the name %q, want %q", got, want)
		}
	})
}
