package outbox

import (
	"context"
	"encoding/json"
	"errors"
	"sync"
)

// publish returns the rows that it has tried to send. The rows of a sequence are sent one at a time.
// A failure ends the sequence, so that no row overtakes another, but a refusal does not.
func (r relay) publish(ctx context.Context, rows []row) (tried []row) {
	sequences := map[[2]string][]row{}
	for _, row := range rows {
		key := [2]string{row.msg.AggregateType, row.msg.AggregateID}
		sequences[key] = append(sequences[key], row)
	}
	ctx, cancel := context.WithTimeout(ctx, hold)
	defer cancel()
	var group sync.WaitGroup
	slots, results := make(chan struct{}, workers), make(chan row, len(rows))
	for _, sequence := range sequences {
		slots <- struct{}{}
		group.Add(1)
		go func() {
			defer func() { <-slots; group.Done() }()
			for i := 0; i < len(sequence) && ctx.Err() == nil; i++ {
				row := sequence[i]
				row.err = r.publishOne(row)
				if results <- row; row.err != nil && !errors.Is(row.err, errRefused) {
					return
				}
			}
		}()
	}
	group.Wait()
	for len(results) > 0 {
		tried = append(tried, <-results)
	}
	return tried
}

// inFlight holds the IDs of the messages whose client call has not returned.
var inFlight sync.Map

// publishOne waits for the broker even during Stop, because it may already have the message.
// A client that ignores the timeout is left running, and is not given the message again.
func (r relay) publishOne(row row) error {
	m := row.msg
	if json.Unmarshal([]byte(row.headers), &m.Headers) != nil || len(m.Headers) == 0 {
		return refusal(errors.New("the headers cannot be decoded"))
	}
	if _, running := inFlight.LoadOrStore(m.ID, true); running {
		return errors.New("an earlier attempt is still waiting for the broker")
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	result := make(chan error, 1)
	go func() {
		defer inFlight.Delete(m.ID)
		result <- r.route.send(ctx, m)
	}()
	select {
	case err := <-result:
		return err
	case <-ctx.Done():
		return errors.New("the broker has not confirmed the message in time")
	}
}
