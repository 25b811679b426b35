// Unkeyed publishes the prices of a product with a partitioner that ignores their key.
//
//	unkeyed BROKER PRODUCT PRICE...
package main

import (
	"context"
	"log"
	"os"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	if err := publish(os.Args[1], os.Args[2], os.Args[3:]); err != nil {
		log.Fatal(err)
	}
}

func publish(broker, product string, prices []string) error {
	client, err := kgo.NewClient(kgo.SeedBrokers(broker), kgo.RecordPartitioner(kgo.RoundRobinPartitioner()))
	if err != nil {
		return err
	}
	defer client.Close()
	for _, price := range prices {
		record := &kgo.Record{Topic: "prices", Key: []byte(product), Value: []byte(price)}
		if err := client.ProduceSync(context.Background(), record).FirstErr(); err != nil {
			return err
		}
	}
	return nil
}
