package redistest

import (
	"bufio"
	"fmt"
	"strings"
	"testing"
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
