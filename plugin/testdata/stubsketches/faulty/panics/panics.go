package panics

type Account struct {
	ID      string
	Balance int
}
type Event struct {
	ID, Acc string
	N       int
}
type Store struct{}

func (Store) Get(id string) (*Account, error) { panic("todo") }
func (Store) Save(a *Account) error           { panic("todo") }
func (Store) Tx(f func(Store) error) error    { panic("todo") }
func (Store) InsertInbox(id string) bool      { panic("todo") }
func OnPaid(s Store, e Event) error {
	return s.Tx(func(s Store) error {
		a, err := s.Get(e.Acc)
		if err != nil {
			return err
		}
		a.Balance += e.N
		return s.Save(a) // BUG missinginbox
	})
}
