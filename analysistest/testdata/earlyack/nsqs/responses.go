package nsqs

import (
	"context"

	"github.com/nsqio/go-nsq"
)

// AddBackground registers handlers that work in a goroutine.
func (p *Pins) AddBackground(own, auto *nsq.Consumer) {
	own.AddHandler(nsq.HandlerFunc(func(m *nsq.Message) error {
		m.DisableAutoResponse()
		go p.finish(m)
		return nil
	}))
	auto.AddHandler(nsq.HandlerFunc(func(m *nsq.Message) error {
		go p.finish(m) // want before-effect "may still handle the message"
		return nil
	}))
}

func (p *Pins) finish(m *nsq.Message) {
	if err := p.keep(context.Background(), m.Body); err != nil {
		m.Requeue(-1)
		return
	}
	m.Finish()
}
