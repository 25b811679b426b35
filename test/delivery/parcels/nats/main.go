// Command nats runs the service parcels on JetStream. The variant "mails" sends each notice as an email.
package main

import (
	"context"
	"net/smtp"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/test/delivery/parcels"
)

func main() {
	conn := parcels.Must(nats.Connect(parcels.Address, nats.Timeout(time.Minute), nats.ReconnectWait(100*time.Millisecond)))
	defer conn.FlushTimeout(time.Second)
	js := parcels.Must(jetstream.New(conn))
	stream := parcels.Must(js.CreateOrUpdateStream(parcels.Running, jetstream.StreamConfig{Name: "PARCELS", Subjects: []string{"scans", "notices"}}))
	consumer := parcels.Must(stream.CreateOrUpdateConsumer(parcels.Running, jetstream.ConsumerConfig{Durable: "parcels", FilterSubject: "scans"}))
	handle := parcels.Handler(func(_ string, body []byte) error {
		if parcels.Variant == "mails" {
			return smtp.SendMail("smtp.example:587", nil, "depot@example.org", []string{"ann@example.org"}, append([]byte("Subject: Your parcel\r\n\r\n"), body...))
		}
		_, err := js.Publish(context.Background(), "notices", body)
		return err
	})
	consuming := parcels.Must(consumer.Consume(func(m jetstream.Msg) {
		if handle(m.Data()) == nil {
			m.Ack()
		} else {
			m.NakWithDelay(time.Minute)
		}
	}))
	<-parcels.Running.Done()
	consuming.Drain()
	<-consuming.Closed()
}
