package testdb

import "sync"

// A Pool keeps the databases of finished runs, because resetting a database for another run is much
// faster than creating a new database. The zero Pool is empty. A Pool is safe for concurrent use.
type Pool[Database any] struct {
	// mu guards the fields below.
	mu sync.Mutex
	// copies holds the kept databases, oldest first.
	copies []*Database
	// isClosed is true once Close has been called.
	isClosed bool
}

// Put adds d to the pool and returns true. If the pool is closed, it returns false, and the caller
// must drop d.
func (p *Pool[Database]) Put(d *Database) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.isClosed {
		p.copies = append(p.copies, d)
	}
	return !p.isClosed
}

// Take removes the oldest database from the pool and returns it. It returns nil if the pool is empty.
func (p *Pool[Database]) Take() *Database {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.copies) == 0 {
		return nil
	}
	d := p.copies[0]
	p.copies = p.copies[1:]
	return d
}

// IsClosed reports whether Close has been called.
func (p *Pool[Database]) IsClosed() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.isClosed
}

// Close empties the pool for good, and returns the databases that it held. The caller must drop them.
func (p *Pool[Database]) Close() []*Database {
	p.mu.Lock()
	defer p.mu.Unlock()
	copies := p.copies
	p.copies = nil
	p.isClosed = true
	return copies
}
