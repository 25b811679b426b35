// Package offers varies what the schema, the message and the other writes say about a guard.
// Only wrongExact, wrongPlain and wrongCounter get a fix; fixes.txt has the reasons for the others.
package offers

import (
	"context"
	"database/sql"
	"encoding/json"
	"time"

	"github.com/hibiken/asynq"
)

const Schema = `
CREATE TABLE exact_offers (id text PRIMARY KEY, status text NOT NULL, changed_at timestamptz NOT NULL);
CREATE TABLE stamped_offers (id text PRIMARY KEY, status text NOT NULL, changed_at timestamptz);
CREATE TABLE rounded_offers (id text PRIMARY KEY, status text NOT NULL, changed_at timestamptz(0));
CREATE TABLE zoneless_offers (id text PRIMARY KEY, status text NOT NULL, changed_at timestamp);
CREATE TABLE defaulted_offers (id text PRIMARY KEY, status text NOT NULL, changed_at timestamptz DEFAULT now());
CREATE TABLE touched_offers (id text PRIMARY KEY, status text NOT NULL, changed_at datetime(6) ON UPDATE now(6));
CREATE TABLE seeded_offers (id text PRIMARY KEY, status text NOT NULL, changed_at timestamptz);
CREATE TABLE plain_offers (id text PRIMARY KEY, status text NOT NULL);
CREATE TABLE starred_offers (id text PRIMARY KEY, status text NOT NULL);
CREATE TABLE archived_offers (id text PRIMARY KEY, status text NOT NULL);
CREATE TABLE listed_offers (id text PRIMARY KEY, status text NOT NULL);
CREATE TABLE twofold_offers (id text PRIMARY KEY, status text NOT NULL);
CREATE TABLE optional_offers (id text PRIMARY KEY, status text NOT NULL);
CREATE TABLE sourced_offers (id text PRIMARY KEY, status text NOT NULL);
CREATE TABLE foreign_offers (id text PRIMARY KEY, status text NOT NULL);
CREATE TABLE nested_offers (id text PRIMARY KEY, status text NOT NULL);
CREATE TABLE passed_offers (id text PRIMARY KEY, status text NOT NULL);
CREATE TABLE lined_offers (id text PRIMARY KEY, status text NOT NULL);
CREATE TABLE ranked_offers (id text PRIMARY KEY, status text NOT NULL, sequence int);
CREATE TABLE nullable_offers (id text PRIMARY KEY, status text NOT NULL, version int);
CREATE TABLE patched_offers (id text PRIMARY KEY, status text NOT NULL, note text);
CREATE TABLE counted_offers (id text PRIMARY KEY, status text NOT NULL, changes int);
CREATE TABLE counter_offers (id text PRIMARY KEY, status text NOT NULL);
CREATE TABLE layered_offers (id text PRIMARY KEY, status text NOT NULL);
ALTER TABLE listed_offers ADD CHECK (status IN ('open', 'taken'));
CREATE TRIGGER stamp BEFORE UPDATE ON stamped_offers FOR EACH ROW EXECUTE FUNCTION moddatetime(changed_at);
CREATE TRIGGER archive BEFORE DELETE ON archived_offers FOR EACH ROW EXECUTE FUNCTION archive();`

type Store struct {
	db      *sql.DB
	changed chan string
}

func (s *Store) Register(mux *asynq.ServeMux) {
	mux.HandleFunc("exact", s.wrongExact)
	mux.HandleFunc("stamped", s.wrongStamped)
	mux.HandleFunc("rounded", s.wrongRounded)
	mux.HandleFunc("zoneless", s.wrongZoneless)
	mux.HandleFunc("defaulted", s.wrongDefaulted)
	mux.HandleFunc("touched", s.wrongTouched)
	mux.HandleFunc("seeded", s.wrongSeeded)
	mux.HandleFunc("plain", s.wrongPlain)
	mux.HandleFunc("starred", s.wrongStarred)
	mux.HandleFunc("archived", s.wrongArchived)
	mux.HandleFunc("listed", s.wrongListed)
	mux.HandleFunc("twofold", s.wrongTwofold)
	mux.HandleFunc("optional", s.wrongOptional)
	mux.HandleFunc("sourced", s.wrongSourced)
	mux.HandleFunc("foreign", s.wrongForeign)
	mux.HandleFunc("nested", s.wrongNested)
	mux.HandleFunc("passed", s.wrongPassed)
	mux.HandleFunc("lined", s.wrongLined)
	mux.HandleFunc("ranked", s.wrongRanked)
	mux.HandleFunc("nullable", s.wrongNullable)
	mux.HandleFunc("patched", s.wrongPatched)
	mux.HandleFunc("counted", s.wrongCounted)
	mux.HandleFunc("counter", s.wrongCounter)
	mux.HandleFunc("layered", s.wrongLayered)
}

func (s *Store) Seed(id string) {
	s.db.Exec("INSERT INTO seeded_offers (id, changed_at) VALUES ($1, $2)", id, time.Now())
}

func (s *Store) List() (*sql.Rows, error) { return s.db.Query("SELECT * FROM starred_offers") }

func (s *Store) Collect(ctx context.Context, id string) error {
	return s.setStatus(ctx, id, "collected")
}

func (s *Store) setStatus(ctx context.Context, id, status string) error {
	_, err := s.db.ExecContext(ctx, "UPDATE counter_offers SET status = $2 WHERE id = $1", id, status) // want unguarded
	return err
}

func (s *Store) saveStatus(ctx context.Context, id, status string) error {
	_, err := s.db.ExecContext(ctx, "UPDATE layered_offers SET status = $2 WHERE id = $1", id, status) // want unguarded
	return err
}

type ExactOfferChanged struct {
	OfferID, Status string
	ChangedAt       time.Time
}

func (s *Store) wrongExact(ctx context.Context, t *asynq.Task) error {
	var e ExactOfferChanged
	json.Unmarshal(t.Payload(), &e)
	_, err := s.db.ExecContext(ctx, "UPDATE exact_offers SET status = $2, changed_at = $3 WHERE id = $1", e.OfferID, e.Status, e.ChangedAt) // want unguarded
	return err
}

type StampedOfferChanged struct {
	OfferID, Status string
	ChangedAt       time.Time
}

func (s *Store) wrongStamped(ctx context.Context, t *asynq.Task) error {
	var e StampedOfferChanged
	json.Unmarshal(t.Payload(), &e)
	_, err := s.db.ExecContext(ctx, "UPDATE stamped_offers SET status = $2, changed_at = $3 WHERE id = $1", e.OfferID, e.Status, e.ChangedAt) // want unguarded
	return err
}

type RoundedOfferChanged struct {
	OfferID, Status string
	ChangedAt       time.Time
}

func (s *Store) wrongRounded(ctx context.Context, t *asynq.Task) error {
	var e RoundedOfferChanged
	json.Unmarshal(t.Payload(), &e)
	_, err := s.db.ExecContext(ctx, "UPDATE rounded_offers SET status = $2, changed_at = $3 WHERE id = $1", e.OfferID, e.Status, e.ChangedAt) // want unguarded
	return err
}

type ZonelessOfferChanged struct {
	OfferID, Status string
	ChangedAt       time.Time
}

func (s *Store) wrongZoneless(ctx context.Context, t *asynq.Task) error {
	var e ZonelessOfferChanged
	json.Unmarshal(t.Payload(), &e)
	_, err := s.db.ExecContext(ctx, "UPDATE zoneless_offers SET status = $2, changed_at = $3 WHERE id = $1", e.OfferID, e.Status, e.ChangedAt) // want unguarded
	return err
}

type DefaultedOfferChanged struct {
	OfferID, Status string
	ChangedAt       time.Time
}

func (s *Store) wrongDefaulted(ctx context.Context, t *asynq.Task) error {
	var e DefaultedOfferChanged
	json.Unmarshal(t.Payload(), &e)
	_, err := s.db.ExecContext(ctx, "UPDATE defaulted_offers SET status = $2, changed_at = $3 WHERE id = $1", e.OfferID, e.Status, e.ChangedAt) // want unguarded
	return err
}

type TouchedOfferChanged struct {
	OfferID, Status string
	ChangedAt       time.Time
}

func (s *Store) wrongTouched(ctx context.Context, t *asynq.Task) error {
	var e TouchedOfferChanged
	json.Unmarshal(t.Payload(), &e)
	_, err := s.db.ExecContext(ctx, "UPDATE touched_offers SET status = $2, changed_at = $3 WHERE id = $1", e.OfferID, e.Status, e.ChangedAt) // want unguarded
	return err
}

type SeededOfferChanged struct {
	OfferID, Status string
	ChangedAt       time.Time
}

func (s *Store) wrongSeeded(ctx context.Context, t *asynq.Task) error {
	var e SeededOfferChanged
	json.Unmarshal(t.Payload(), &e)
	_, err := s.db.ExecContext(ctx, "UPDATE seeded_offers SET status = $2, changed_at = $3 WHERE id = $1", e.OfferID, e.Status, e.ChangedAt) // want unguarded
	return err
}

type PlainOfferChanged struct {
	OfferID, Status string
	Version         int64
}

func (s *Store) wrongPlain(ctx context.Context, t *asynq.Task) error {
	var e PlainOfferChanged
	json.Unmarshal(t.Payload(), &e)
	_, err := s.db.ExecContext(ctx, "UPDATE plain_offers SET status = $2 WHERE id = $1", e.OfferID, e.Status) // want unguarded
	return err
}

type StarredOfferChanged struct {
	OfferID, Status string
	Version         int64
}

func (s *Store) wrongStarred(ctx context.Context, t *asynq.Task) error {
	var e StarredOfferChanged
	json.Unmarshal(t.Payload(), &e)
	_, err := s.db.ExecContext(ctx, "UPDATE starred_offers SET status = $2 WHERE id = $1", e.OfferID, e.Status) // want unguarded
	return err
}

type ArchivedOfferChanged struct {
	OfferID, Status string
	Version         int64
}

func (s *Store) wrongArchived(ctx context.Context, t *asynq.Task) error {
	var e ArchivedOfferChanged
	json.Unmarshal(t.Payload(), &e)
	_, err := s.db.ExecContext(ctx, "UPDATE archived_offers SET status = $2 WHERE id = $1", e.OfferID, e.Status) // want unguarded
	return err
}

type ListedOfferChanged struct {
	OfferID, Status string
}

func (s *Store) wrongListed(ctx context.Context, t *asynq.Task) error {
	var e ListedOfferChanged
	json.Unmarshal(t.Payload(), &e)
	_, err := s.db.ExecContext(ctx, "UPDATE listed_offers SET status = $2 WHERE id = $1", e.OfferID, e.Status) // want unguarded
	return err
}

type TwofoldOfferChanged struct {
	OfferID, Status string
	Version         int64
	ChangedAt       time.Time
}

func (s *Store) wrongTwofold(ctx context.Context, t *asynq.Task) error {
	var e TwofoldOfferChanged
	json.Unmarshal(t.Payload(), &e)
	_, err := s.db.ExecContext(ctx, "UPDATE twofold_offers SET status = $2 WHERE id = $1", e.OfferID, e.Status) // want unguarded
	return err
}

type OptionalOfferChanged struct {
	OfferID, Status string
	Version         int64 `json:",omitempty"`
}

func (s *Store) wrongOptional(ctx context.Context, t *asynq.Task) error {
	var e OptionalOfferChanged
	json.Unmarshal(t.Payload(), &e)
	_, err := s.db.ExecContext(ctx, "UPDATE optional_offers SET status = $2 WHERE id = $1", e.OfferID, e.Status) // want unguarded
	return err
}

type SourcedOfferChanged struct {
	OfferID, Status string
	Version         int64
	Source          string
}

func (s *Store) wrongSourced(ctx context.Context, t *asynq.Task) error {
	var e SourcedOfferChanged
	json.Unmarshal(t.Payload(), &e)
	_, err := s.db.ExecContext(ctx, "UPDATE sourced_offers SET status = $2 WHERE id = $1", e.OfferID, e.Status) // want unguarded
	return err
}

type ForeignOfferChanged struct {
	OfferID, Status string
	Version         int64
	BasketID        string
}

func (s *Store) wrongForeign(ctx context.Context, t *asynq.Task) error {
	var e ForeignOfferChanged
	json.Unmarshal(t.Payload(), &e)
	_, err := s.db.ExecContext(ctx, "UPDATE foreign_offers SET status = $2 WHERE id = $1", e.OfferID, e.Status) // want unguarded
	return err
}

type NestedOfferChanged struct {
	OfferID, Status string
	Supplier        struct{ Version int64 }
}

func (s *Store) wrongNested(ctx context.Context, t *asynq.Task) error {
	var e NestedOfferChanged
	json.Unmarshal(t.Payload(), &e)
	_, err := s.db.ExecContext(ctx, "UPDATE nested_offers SET status = $2 WHERE id = $1", e.OfferID, e.Status) // want unguarded
	return err
}

type PassedOfferChanged struct {
	OfferID, Status string
	Version         int64
}

func (s *Store) wrongPassed(ctx context.Context, t *asynq.Task) error {
	var e PassedOfferChanged
	json.Unmarshal(t.Payload(), &e)
	_, err := s.db.ExecContext(ctx, "UPDATE passed_offers SET status = $2 WHERE id = $1", e.OfferID, e.Status) // want unguarded
	s.changed <- e.Status
	return err
}

type LinedOfferChanged struct {
	OfferID, Status string
	Version         int64
}

func (s *Store) wrongLined(ctx context.Context, t *asynq.Task) error {
	var e LinedOfferChanged
	json.Unmarshal(t.Payload(), &e)
	_, err := s.db.ExecContext(ctx, "UPDATE lined_offers SET status = $2 WHERE id = $1", e.OfferID, e.Status) // want unguarded
	s.db.ExecContext(ctx, "DELETE FROM offer_lines WHERE offer = $1", e.OfferID)
	return err
}

type RankedOfferChanged struct {
	OfferID, Status string
	Sequence        int
}

func (s *Store) wrongRanked(ctx context.Context, t *asynq.Task) error {
	var e RankedOfferChanged
	json.Unmarshal(t.Payload(), &e)
	_, err := s.db.ExecContext(ctx, "UPDATE ranked_offers SET status = $2, sequence = $3 WHERE id = $1", e.OfferID, e.Status, e.Sequence) // want unguarded
	return err
}

type NullableOfferChanged struct {
	OfferID, Status string
	Version         *int64
}

func (s *Store) wrongNullable(ctx context.Context, t *asynq.Task) error {
	var e NullableOfferChanged
	json.Unmarshal(t.Payload(), &e)
	_, err := s.db.ExecContext(ctx, "UPDATE nullable_offers SET status = $2, version = $3 WHERE id = $1", e.OfferID, e.Status, e.Version) // want unguarded
	return err
}

type PatchedOfferChanged struct {
	OfferID, Status string
	Version         int64
	Note            *string
}

func (s *Store) wrongPatched(ctx context.Context, t *asynq.Task) error {
	var e PatchedOfferChanged
	json.Unmarshal(t.Payload(), &e)
	_, err := s.db.ExecContext(ctx, "UPDATE patched_offers SET status = $2, note = COALESCE($3, note) WHERE id = $1", e.OfferID, e.Status, e.Note) // want unguarded
	return err
}

type CountedOfferChanged struct {
	OfferID, Status string
	Version         int64
}

func (s *Store) wrongCounted(ctx context.Context, t *asynq.Task) error {
	var e CountedOfferChanged
	json.Unmarshal(t.Payload(), &e)
	var changes int
	s.db.QueryRowContext(ctx, "SELECT changes FROM counted_offers WHERE id = $1", e.OfferID).Scan(&changes)
	_, err := s.db.ExecContext(ctx, "UPDATE counted_offers SET status = $2, changes = $3 WHERE id = $1", e.OfferID, e.Status, changes+1) // want unguarded
	return err
}

type CounterOfferChanged struct {
	OfferID, Status string
}

func (s *Store) wrongCounter(ctx context.Context, t *asynq.Task) error {
	var e CounterOfferChanged
	json.Unmarshal(t.Payload(), &e)
	err := s.setStatus(ctx, e.OfferID, e.Status)
	return err
}

type LayeredOfferChanged struct {
	OfferID, Status string
	Created         int64
}

func (s *Store) wrongLayered(ctx context.Context, t *asynq.Task) error {
	var e LayeredOfferChanged
	json.Unmarshal(t.Payload(), &e)
	err := s.saveStatus(ctx, e.OfferID, e.Status)
	return err
}
