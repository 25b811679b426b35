//go:build ignore

package returned

import (
	"context"
	"fmt"
)

func (p *Parcels) handle(ctx context.Context, data []byte) error {
	//example:begin ack/result earlyack/on-failure:right
	if err := p.keep(ctx, string(data)); err != nil { // keep is idempotent
		return fmt.Errorf("storing the parcel: %w", err) // the caller is set up to retry after a delay
	}
	return nil
	//example:end
}
