package returned

import (
	"context"
	"log"
)

func (p *Parcels) handle(ctx context.Context, data []byte) error {
	//example:begin earlyack/on-failure:wrong
	if err := p.keep(ctx, string(data)); err != nil {
		log.Print(err)
	}
	return nil
	//example:end
}
