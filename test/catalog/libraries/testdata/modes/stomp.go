package modes

import (
	"github.com/go-stomp/stomp/v3"
)

func Automatic(c *stomp.Conn) {
	sub, _ := c.Subscribe("/queue/a", stomp.AckAuto) // earlyack: auto-ack
	for {
		m, err := sub.Read()
		if err != nil {
			return
		}
		if err := save(m.Body); err != nil {
			continue
		}
		c.Ack(m)
	}
}

func AutomaticChannel(c *stomp.Conn) {
	sub, _ := c.Subscribe("/queue/a", stomp.AckAuto) // earlyack: auto-ack
	for m := range sub.C {
		if err := save(m.Body); err != nil {
			continue
		}
		c.Ack(m)
	}
}

func Cumulative(c *stomp.Conn) {
	sub, _ := c.Subscribe("/queue/a", stomp.AckClient)
	for {
		m, err := sub.Read()
		if err != nil {
			return
		}
		if err := save(m.Body); err != nil { // earlyack: on-failure
			continue
		}
		c.Ack(m)
	}
}

func CumulativeChannel(c *stomp.Conn) {
	sub, _ := c.Subscribe("/queue/a", stomp.AckClient)
	for m := range sub.C {
		if err := save(m.Body); err != nil { // earlyack: on-failure
			continue
		}
		c.Ack(m)
	}
}

func Individual(c *stomp.Conn) {
	sub, _ := c.Subscribe("/queue/a", stomp.AckClientIndividual)
	for {
		m, err := sub.Read()
		if err != nil {
			return
		}
		if err := save(m.Body); err != nil {
			continue
		}
		c.Ack(m) // earlyack: ack-after-effects
	}
}
