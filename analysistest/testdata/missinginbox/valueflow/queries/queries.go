// Package queries increments a balance with statements and operands that are
// defined away from the call that runs them.
package queries

import (
	"context"
	"database/sql"
	"embed"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/hibiken/asynq"
	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"gorm.io/gorm"
)

//go:embed credit.sql
var credit string

//go:embed *.sql
var files embed.FS

func load(name string) string {
	data, _ := files.ReadFile(name + ".sql")
	return string(data)
}

type Wallet struct{ ID, Balance int }

type event struct{ ID, Amount int }

func parse(t *asynq.Task) (e event) {
	json.Unmarshal(t.Payload(), &e)
	return e
}

type Service struct {
	db      *sql.DB
	stmt    *sql.Stmt
	orm     *gorm.DB
	wallets *mongo.Collection
}

func (s *Service) Register(m *asynq.ServeMux) (err error) {
	m.HandleFunc("embedded", s.embedded)
	m.HandleFunc("embeddedFS", s.embeddedFS)
	m.HandleFunc("prepared", s.prepared)
	m.HandleFunc("built", s.built)
	m.HandleFunc("fragment", s.fragment)
	m.HandleFunc("idempotentFragment", s.idempotentFragment)
	m.HandleFunc("document", s.document)
	m.HandleFunc("idempotentDocument", s.idempotentDocument)
	m.HandleFunc("local", s.local)
	m.HandleFunc("otherTable", s.otherTable)
	m.HandleFunc("column", s.column)
	s.stmt, err = s.db.Prepare(credit)
	return err
}

func (s *Service) update(rest string, args ...any) error {
	_, err := s.db.Exec("UPDATE wallets "+rest, args...)
	return err
}

func (s *Service) change(ctx context.Context, id int, update bson.M) error {
	_, err := s.wallets.UpdateOne(ctx, bson.M{"_id": id}, update)
	return err
}

func (s *Service) embedded(ctx context.Context, t *asynq.Task) error {
	e := parse(t)
	_, err := s.db.Exec(credit, e.Amount, e.ID) // want no-dedupe
	return err
}

func (s *Service) embeddedFS(ctx context.Context, t *asynq.Task) error {
	e := parse(t)
	_, err := s.db.Exec(load("credit"), e.Amount, e.ID) // want no-dedupe
	return err
}

func (s *Service) prepared(ctx context.Context, t *asynq.Task) error {
	e := parse(t)
	_, err := s.stmt.Exec(e.Amount, e.ID) // want no-dedupe
	return err
}

func (s *Service) built(ctx context.Context, t *asynq.Task) error {
	e := parse(t)
	var b strings.Builder
	fmt.Fprintf(&b, "UPDATE %s ", "wallets")
	b.WriteString("SET balance = balance + $1 WHERE id = $2")
	_, err := s.db.Exec(b.String(), e.Amount, e.ID) // want no-dedupe
	return err
}

func (s *Service) fragment(ctx context.Context, t *asynq.Task) error {
	e := parse(t)
	return s.update("SET balance = balance + $1 WHERE id = $2", e.Amount, e.ID) // want no-dedupe
}

func (s *Service) idempotentFragment(ctx context.Context, t *asynq.Task) error {
	e := parse(t)
	return s.update("SET balance = 0 WHERE id = $1", e.ID)
}

func (s *Service) document(ctx context.Context, t *asynq.Task) error {
	e := parse(t)
	return s.change(ctx, e.ID, bson.M{"$inc": bson.M{"balance": e.Amount}}) // want no-dedupe
}

func (s *Service) idempotentDocument(ctx context.Context, t *asynq.Task) error {
	e := parse(t)
	return s.change(ctx, e.ID, bson.M{"$set": bson.M{"balance": 0}})
}

func (s *Service) local(ctx context.Context, t *asynq.Task) error {
	e := parse(t)
	var b int
	if err := s.db.QueryRow("SELECT balance FROM wallets WHERE id = $1", e.ID).Scan(&b); err != nil {
		return err
	}
	b += e.Amount
	_, err := s.db.Exec("UPDATE wallets SET balance = $1 WHERE id = $2", b, e.ID) // want no-dedupe
	return err
}

func (s *Service) otherTable(ctx context.Context, t *asynq.Task) error {
	e := parse(t)
	var b int
	if err := s.db.QueryRow("SELECT balance FROM plans WHERE id = $1", e.ID).Scan(&b); err != nil {
		return err
	}
	_, err := s.db.Exec("UPDATE wallets SET balance = $1 WHERE id = $2", b+e.Amount, e.ID)
	return err
}

func (s *Service) column(ctx context.Context, t *asynq.Task) error {
	e := parse(t)
	var w Wallet
	if err := s.orm.First(&w, e.ID).Error; err != nil {
		return err
	}
	return s.orm.Model(&w).Update("balance", e.Amount+w.Balance).Error // want no-dedupe
}
