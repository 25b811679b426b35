// Package platform stands for a vendor's client. It prints its events.
package platform

import (
	"context"
	"fmt"
)

type Event struct {
	Subject, Tenant string
	Data            []byte
}

type Client struct{}

func Dial() *Client { return &Client{} }

func (c *Client) Send(_ context.Context, e *Event) error {
	_, err := fmt.Printf("platform: %s %q %s\n", e.Subject, e.Tenant, e.Data)
	return err
}
