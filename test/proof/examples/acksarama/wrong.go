package acksarama

import (
	"log"

	"github.com/IBM/sarama"
)

// ConsumeClaim handles the messages of one partition.
func (p *Parcels) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for msg := range claim.Messages() {
		if err := p.keep(session.Context(), string(msg.Value)); err != nil {
			log.Print(err)
		}
		session.MarkMessage(msg, "")
	}
	return nil
}
