package ackkafkago

import (
	"context"
	"log"

	"github.com/segmentio/kafka-go"
)

func (p *Parcels) consume(ctx context.Context, reader *kafka.Reader) error {
	for {
		msg, err := reader.ReadMessage(ctx)
		if err != nil {
			return err
		}
		if err := p.keep(ctx, string(msg.Value)); err != nil {
			log.Print(err)
		}
	}
}
