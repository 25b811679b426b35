// Package payments calls Stripe from handlers and retried transactions.
package payments

import (
	"context"
	"encoding/json"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/google/uuid"
	"github.com/stripe/stripe-go/v82"
	"github.com/stripe/stripe-go/v82/refund"
	"go.mongodb.org/mongo-driver/v2/mongo"
)

type Handler struct {
	pub message.Publisher
}

func (h *Handler) Register(r *message.Router, sub message.Subscriber) {
	r.AddNoPublisherHandler("wrongNoKey", "orders", sub, h.wrongNoKey)
	r.AddNoPublisherHandler("rightSetter", "orders", sub, h.rightSetter)
	r.AddNoPublisherHandler("rightField", "orders", sub, h.rightField)
	r.AddNoPublisherHandler("wrongSecondCall", "orders", sub, h.wrongSecondCall)
	r.AddNoPublisherHandler("rightCancel", "orders", sub, h.rightCancel)
	r.AddNoPublisherHandler("wrongCommand", "orders", sub, h.wrongCommand)
	r.AddNoPublisherHandler("rightCommand", "orders", sub, h.rightCommand)
}

func (h *Handler) wrongNoKey(m *message.Message) error {
	params := &stripe.RefundParams{Charge: stripe.String(string(m.Payload))}
	_, err := refund.New(params) // want no-idempotency-key "payment provider"
	return err
}

func (h *Handler) rightSetter(m *message.Message) error {
	params := &stripe.RefundParams{Charge: stripe.String(string(m.Payload))}
	params.SetIdempotencyKey(m.UUID)
	_, err := refund.New(params) // verdict idempotency-key
	return err
}

func (h *Handler) rightField(m *message.Message) error {
	_, err := refund.New(&stripe.RefundParams{ // verdict idempotency-key
		Params: stripe.Params{IdempotencyKey: &m.UUID},
	})
	return err
}

func (h *Handler) wrongSecondCall(m *message.Message) error {
	params := &stripe.RefundParams{Charge: stripe.String(string(m.Payload))}
	params.SetIdempotencyKey(m.UUID)
	if _, err := refund.New(params); err != nil {
		return err
	}
	_, err := refund.New(&stripe.RefundParams{Charge: stripe.String(m.Metadata["fee"])}) // want no-idempotency-key "refund.New"
	return err
}

func (h *Handler) rightCancel(m *message.Message) error {
	_, err := refund.Cancel(string(m.Payload), nil) // verdict repeatable-call
	return err
}

func (h *Handler) wrongCommand(m *message.Message) error {
	return h.send(command{IdempotencyKey: uuid.NewString(), Charge: string(m.Payload)}) // want key-per-attempt "in each attempt"
}

func (h *Handler) rightCommand(m *message.Message) error {
	return h.send(command{IdempotencyKey: m.UUID, Charge: string(m.Payload)})
}

type command struct{ IdempotencyKey, Charge string }

func (h *Handler) send(c command) error {
	body, err := json.Marshal(c)
	if err != nil {
		return err
	}
	return h.pub.Publish("refunds", message.NewMessage(uuid.NewString(), body))
}

func WrongKeyInTransaction(ctx context.Context, s *mongo.Session, refunds *mongo.Collection, charge string) error {
	_, err := s.WithTransaction(ctx, func(ctx context.Context) (any, error) {
		params := &stripe.RefundParams{Charge: &charge}
		params.SetIdempotencyKey(uuid.NewString())
		r, err := refund.New(params) // want key-per-attempt "in each attempt"
		if err != nil {
			return nil, err
		}
		return refunds.InsertOne(ctx, r)
	})
	return err
}

func RightKeyBeforeTransaction(ctx context.Context, s *mongo.Session, refunds *mongo.Collection, charge string) error {
	key := uuid.NewString()
	_, err := s.WithTransaction(ctx, func(ctx context.Context) (any, error) {
		params := &stripe.RefundParams{Charge: &charge}
		params.SetIdempotencyKey(key)
		r, err := refund.New(params) // verdict idempotency-key
		if err != nil {
			return nil, err
		}
		return refunds.InsertOne(ctx, r)
	})
	return err
}
