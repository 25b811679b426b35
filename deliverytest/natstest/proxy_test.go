package natstest

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op/optest"
)

func TestProxy(t *testing.T) {
	confirmed := func(conn *nats.Conn) error {
		js, err := jetstream.New(conn, jetstream.WithDefaultTimeout(lateness/2))
		if err == nil {
			_, err = js.Publish(context.Background(), "t", nil)
		}
		return err
	}
	unconfirmed := func(conn *nats.Conn) error {
		return errors.Join(conn.Publish("t", nil), conn.Flush())
	}
	for _, test := range []struct {
		name    string
		storage jetstream.StorageType
		publish func(*nats.Conn) error
	}{
		{"confirmed", jetstream.FileStorage, confirmed},
		{"transient", jetstream.MemoryStorage, confirmed},
		{"unconfirmed", jetstream.FileStorage, unconfirmed},
	} {
		probe := optest.Probe{
			Write: func(c op.Client, addr string) error {
				config := jetstream.StreamConfig{Name: "t", Storage: test.storage}
				if _, err := c.(*client).js.CreateStream(context.Background(), config); err != nil {
					return err
				}
				conn, err := nats.Connect(addr, nats.NoReconnect(), nats.Timeout(patience))
				if err != nil {
					return err
				}
				defer conn.Close()
				return test.publish(conn)
			},
			Count: func(c op.Client, _ string) (int, error) {
				// A further message is stored after any unconfirmed message that is still on its way.
				ack, err := c.(*client).js.Publish(context.Background(), "t", nil)
				if err != nil {
					return 0, err
				}
				return int(ack.Sequence) - 1, nil
			},
			Supports:      []op.Verdict{op.Lose, op.Misroute},
			IsUnconfirmed: test.name == "unconfirmed",
		}
		if !probe.IsUnconfirmed {
			probe.Errors = map[op.Verdict]string{op.Fail: op.InjectedFailure}
		}
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			if err := optest.TestProxy(backend, probe); err != nil {
				t.Error(err)
			}
		})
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
