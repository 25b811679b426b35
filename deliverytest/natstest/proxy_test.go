package natstest

import (
	"bufio"
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op/optest"
)

func TestProxy(t *testing.T) {
	err := optest.TestProxy(backend, optest.Probe{
		Write: func(c op.Client, addr string) error {
			ctx, cancel := context.WithCancel(context.Background())
			defer cancel()
			if _, err := c.(*client).js.CreateStream(ctx, jetstream.StreamConfig{Name: "t"}); err != nil {
				return err
			}
			conn, err := nats.Connect(addr, nats.NoReconnect())
			if err != nil {
				return err
			}
			defer conn.Close()
			js, err := jetstream.New(conn, jetstream.WithDefaultTimeout(lateness/2))
			if err == nil {
				_, err = js.Publish(ctx, "t", nil)
			}
			return err
		},
		Count: func(c op.Client, _ string) (int, error) {
			streams, err := c.(*client).streams()
			if len(streams) == 0 {
				return 0, fmt.Errorf("no stream: %v", err)
			}
			return int(streams[0].State.Msgs), nil
		},
	})
	if err != nil {
		t.Error(err)
	}
}

func TestReadOperation(t *testing.T) {
	for text, want := range map[string]string{
		"ping\r\n":                                `PING [] "" ""`,
		"PUB a.b reply 4\r\nx\r\ny\r\n":           `PUB [a.b reply] "" "x\r\ny"`,
		"HMSG a 1 12 13\r\nNATS/1.0\r\n\r\nx\r\n": `MSG [a 1] "NATS/1.0\r\n\r\n" "x"`,
		"PUB 1\r\nx\r\n":                          "a message has no size",
		"HPUB a 5 1\r\nx\r\n":                     "a message has an invalid size",
		"PUB a -1\r\n":                            "a message has an invalid size",
		"PUB a 9\r\nx":                            "unexpected EOF",
	} {
		o, err := readOperation(bufio.NewReader(strings.NewReader(text)))
		got := fmt.Sprintf("%s %v %q %q", o.verb, o.args, o.header, o.body)
		if err != nil {
			got = err.Error()
		} else if string(o.raw) != text {
			t.Errorf("%q is passed on as %q", text, o.raw)
		}
		if got != want {
			t.Errorf("%q gives %s, want %s", text, got, want)
		}
	}
}
