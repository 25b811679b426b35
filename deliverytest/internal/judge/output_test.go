package judge

import (
	"strings"
	"testing"
)

func TestOutput(t *testing.T) {
	long := strings.Repeat("x", 300)
	frames := strings.Repeat("net/http.HandlerFunc.ServeHTTP(...)\n\tnet/http/server.go:2220 +0x29\n", 20)
	for _, c := range []struct {
		name, usual, printed string
		exits                bool
		want                 string
	}{
		{name: "a long line is cut", printed: long + " key.pem", want: long[:200] + "..."},
		{name: "not before an exit", printed: long + " key.pem\nbye", exits: true, want: long + " key.pem\nbye"},
		{
			name: "a huge line keeps both ends", printed: strings.Repeat(long, 10) + "!", exits: true,
			want: strings.Repeat("x", 1000) + "..." + strings.Repeat("x", 999) + "!",
		},
		{
			name: "a recovered panic, and what follows it",
			printed: "http: panic serving: no\ngoroutine 88 [running]:\n" +
				"net/http.(*conn).serve.func1()\n\tnet/http/server.go:1947 +0xbe\n" +
				"panic({0x1, 0x2})\n\truntime/panic.go:785 +0x132\n" +
				"runtime.panicmem(...)\n\truntime/panic.go:262\n" +
				"main.pay(...)\n\tC:/my shop/pay.go:12 +0x25\n" + frames + "gives up",
			want: "http: panic serving: no\nat C:/my shop/pay.go:12\nat net/http/server.go:2220\nat net/http/server.go:2220\ngives up",
		},
		{
			name: "only the first goroutine",
			printed: "fatal error: concurrent map writes\n\ngoroutine 7 [running]:\nmain.add()\n\tm/a.go:3 +0x1\n" +
				"created by main.main in goroutine 1\n\tm/a.go:8 +0x2\n\ngoroutine 1 [sleep]:\n" + frames,
			want: "fatal error: concurrent map writes\nat m/a.go:3",
		},
		{
			name: "a logger's stack has no heading", usual: "WARN slow\nmain.save\n\tm/a.go:3",
			printed: "ERROR cannot save\nmain.save\n\tm/a.go:5\nWARN slow\nmain.save\n\tm/a.go:3",
			want:    "ERROR cannot save\nat m/a.go:5",
		},
	} {
		var faultFree, trace Trace
		for _, line := range strings.Split(c.usual, "\n") {
			faultFree.Prints("A", line)
		}
		trace.Usual = faultFree.Printed
		for _, line := range strings.Split(c.printed, "\n") {
			trace.Prints("A", line)
		}
		if c.exits {
			trace.Exits("A")
		}
		var got []string
		for _, line := range strings.Split(strings.TrimSpace(trace.String()), "\n")[1:] {
			got = append(got, strings.TrimSpace(line))
		}
		if strings.Join(got, "\n") != c.want {
			t.Errorf("%s: got\n%swant\n%s", c.name, trace, c.want)
		}
	}
}
