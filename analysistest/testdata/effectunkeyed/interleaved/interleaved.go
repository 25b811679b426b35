// Package interleaved builds several requests before it sends them.
package interleaved

import (
	"context"
	"net/http"
	"time"

	"github.com/segmentio/kafka-go"
)

func Replayed(ctx context.Context) error {
	r := kafka.NewReader(kafka.ReaderConfig{GroupID: "orders", CommitInterval: time.Second})
	for {
		m, err := r.ReadMessage(ctx)
		if err != nil {
			return err
		}
		wrongKeyOnOtherRequest(string(m.Key))
		wrongPostAmongOthers(ctx, string(m.Key))
		rightCopiedHeaders(string(m.Key))
		if len(m.Value) > 0 {
			keyed, plain := build(http.MethodPost), build(http.MethodPost)
			keyed.Header.Set("Idempotency-Key", string(m.Key))
			send(plain) // want no-idempotency-key "send"
			send(keyed) // verdict idempotency-key
		}
	}
}

func RightCommittedFirst(ctx context.Context) error {
	r := kafka.NewReader(kafka.ReaderConfig{GroupID: "mail"})
	for {
		m, err := r.ReadMessage(ctx)
		if err != nil {
			return err
		}
		http.Post("https://example.com/"+string(m.Key), "", nil) // verdict at-most-once
	}
}

func wrongKeyOnOtherRequest(id string) {
	keyed, plain := build(http.MethodPost), build(http.MethodPost)
	keyed.Header.Set("Idempotency-Key", id)
	http.DefaultClient.Do(plain) // want no-idempotency-key "sends a POST"
	http.DefaultClient.Do(keyed) // verdict idempotency-key
}

func wrongPostAmongOthers(ctx context.Context, id string) {
	post, put := build(http.MethodPost), &http.Request{Method: http.MethodPut, Host: id}
	http.DefaultClient.Do(put)                   // verdict repeatable-call
	http.DefaultClient.Do(post.WithContext(ctx)) // want no-idempotency-key "sends a POST"
}

func rightCopiedHeaders(id string) {
	http.DefaultClient.Do(build(http.MethodDelete)) // verdict repeatable-call
	req := build(http.MethodPost)
	for name, value := range map[string]string{"Idempotency-Key": id} {
		req.Header.Set(name, value)
	}
	http.DefaultClient.Do(req) // verdict key-name
}

func build(method string) *http.Request {
	req, _ := http.NewRequest(method, "https://example.com", nil)
	return req
}

func send(req *http.Request) { http.DefaultClient.Do(req) }
