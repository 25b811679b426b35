// Package requests sends HTTP requests from handlers.
package requests

import (
	"bytes"
	"net/http"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/google/uuid"
)

type Handler struct {
	client *http.Client
	url    string
}

func (h *Handler) Register(r *message.Router, sub message.Subscriber) {
	r.AddNoPublisherHandler("wrongPost", "orders", sub, h.wrongPost)
	r.AddNoPublisherHandler("wrongRandomKey", "orders", sub, h.wrongRandomKey)
	r.AddNoPublisherHandler("rightKey", "orders", sub, h.rightKey)
	r.AddNoPublisherHandler("rightDeliveryID", "orders", sub, h.rightDeliveryID)
	r.AddNoPublisherHandler("rightPut", "orders", sub, h.rightPut)
	r.AddNoPublisherHandler("wrongMethodFromCaller", "orders", sub, h.wrongMethodFromCaller)
	r.AddNoPublisherHandler("rightMethodFromCaller", "orders", sub, h.rightMethodFromCaller)
	r.AddNoPublisherHandler("rightSearch", "orders", sub, h.rightSearch)
	r.AddNoPublisherHandler("wrongKeyFromCaller", "orders", sub, h.wrongKeyFromCaller)
	r.AddNoPublisherHandler("rightKeyFromCaller", "orders", sub, h.rightKeyFromCaller)
}

func (h *Handler) wrongPost(m *message.Message) error {
	req, err := http.NewRequest(http.MethodPost, h.url, bytes.NewReader(m.Payload))
	if err != nil {
		return err
	}
	resp, err := h.client.Do(req) // want no-idempotency-key "sends a POST"
	if err != nil {
		return err
	}
	return resp.Body.Close()
}

func (h *Handler) wrongRandomKey(m *message.Message) error {
	req, err := http.NewRequest(http.MethodPost, h.url, bytes.NewReader(m.Payload))
	if err != nil {
		return err
	}
	req.Header.Set("Idempotency-Key", uuid.NewString())
	resp, err := h.client.Do(req) // want key-per-attempt "in each attempt"
	if err != nil {
		return err
	}
	return resp.Body.Close()
}

func (h *Handler) rightKey(m *message.Message) error {
	req, err := http.NewRequest(http.MethodPost, h.url, bytes.NewReader(m.Payload))
	if err != nil {
		return err
	}
	req.Header.Set("Idempotency-Key", m.UUID)
	resp, err := h.client.Do(req) // verdict idempotency-key
	if err != nil {
		return err
	}
	return resp.Body.Close()
}

func (h *Handler) rightDeliveryID(m *message.Message) error {
	req, err := http.NewRequest(http.MethodPost, h.url, bytes.NewReader(m.Payload))
	if err != nil {
		return err
	}
	req.Header.Set("X-Event-ID", m.UUID)
	resp, err := h.client.Do(req) // verdict key-name
	if err != nil {
		return err
	}
	return resp.Body.Close()
}

func (h *Handler) rightPut(m *message.Message) error {
	req, err := http.NewRequest(http.MethodPut, h.url, bytes.NewReader(m.Payload))
	if err != nil {
		return err
	}
	resp, err := h.client.Do(req) // verdict repeatable-call
	if err != nil {
		return err
	}
	return resp.Body.Close()
}

func (h *Handler) wrongMethodFromCaller(m *message.Message) error {
	return h.call(http.MethodPost, m.Payload) // want no-idempotency-key "h.call"
}

func (h *Handler) rightMethodFromCaller(m *message.Message) error {
	return h.call(http.MethodDelete, m.Payload) // verdict repeatable-call
}

func (h *Handler) rightSearch(m *message.Message) error {
	return h.searchOrders(m.Payload) // verdict repeatable-name
}

func (h *Handler) wrongKeyFromCaller(m *message.Message) error {
	return h.charge(time.Now().String(), m.Payload) // want key-per-attempt "in each attempt"
}

func (h *Handler) rightKeyFromCaller(m *message.Message) error {
	return h.charge(m.UUID, m.Payload) // verdict idempotency-key
}

func (h *Handler) RightNotAHandler(body []byte) error { return h.call(http.MethodPost, body) }

func (h *Handler) searchOrders(query []byte) error {
	_, err := http.Post("https://example.com/orders/search", "application/json", bytes.NewReader(query))
	return err
}

func (h *Handler) call(method string, body []byte) error {
	req, err := http.NewRequest(method, h.url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	return h.do(req)
}

func (h *Handler) charge(key string, body []byte) error {
	req, err := h.newCharge(key, body)
	if err != nil {
		return err
	}
	return h.do(req)
}

func (h *Handler) newCharge(key string, body []byte) (*http.Request, error) {
	req, err := http.NewRequest(http.MethodPost, h.url, bytes.NewReader(body))
	if err == nil {
		req.Header.Set("Idempotency-Key", key)
	}
	return req, err
}

func (h *Handler) do(req *http.Request) error {
	resp, err := h.client.Do(req)
	if err != nil {
		return err
	}
	return resp.Body.Close()
}
