// Package remote has handlers whose only work is a call of a library outside the catalog.
package remote

import (
	"context"
	"log"

	"github.com/aws/aws-sdk-go-v2/service/kms"
	"github.com/nats-io/nats.go/jetstream"
)

func Subscribe(ctx context.Context, c jetstream.Consumer, keys *kms.Client) {
	c.Consume(func(m jetstream.Msg) {
		name := string(m.Data())
		if _, err := keys.DeleteAlias(ctx, &kms.DeleteAliasInput{AliasName: &name}); err != nil { // want on-failure "still acks"
			log.Print(err)
		}
		m.Ack()
	})
	c.Consume(func(m jetstream.Msg) {
		id := string(m.Data())
		if _, err := keys.DescribeKey(ctx, &kms.DescribeKeyInput{KeyId: &id}); err != nil {
			log.Print(err)
		}
		m.Ack()
	})
}
