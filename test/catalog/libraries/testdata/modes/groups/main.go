// Groups gets its only consumer group from a helper, which turns automatic commits off.
package main

import (
	"context"
	"database/sql"
	"log"

	"github.com/IBM/sarama"
)

var db *sql.DB

func newGroup() (sarama.ConsumerGroup, error) {
	config := sarama.NewConfig()
	config.Consumer.Offsets.AutoCommit.Enable = false
	return sarama.NewConsumerGroup(nil, "g", config)
}

func main() {
	group, _ := newGroup()
	group.Consume(context.Background(), nil, handler{})
}

type handler struct{}

func (handler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (handler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (handler) ConsumeClaim(s sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		s.MarkMessage(m, "") // earlyack: ack-after-effects
		if _, err := db.Exec("INSERT INTO orders (id) VALUES ($1) ON CONFLICT DO NOTHING", m.Value); err != nil {
			log.Fatal(err)
		}
		s.Commit()
	}
	return nil
}
