package hints

import (
	"context"
	"database/sql"

	"github.com/hibiken/asynq"
)

// Doors lets people in who follow a link.
type Doors struct {
	db    *sql.DB
	queue *asynq.Client
}

func (d *Doors) store(ctx context.Context, who, key string) error {
	_, err := d.db.ExecContext(ctx, "UPDATE doors SET key = $2 WHERE owner = $1", who, key)
	return err
}

func (d *Doors) mail(kind, who string) error {
	_, err := d.queue.Enqueue(asynq.NewTask(kind, []byte(who)))
	return err
}

func (d *Doors) sendConfirmationMail(who string) error { return d.mail("resend_confirmation", who) }

func (d *Doors) sendWelcomeMail(who string) error { return d.mail("welcome", who) }

// ForgotPassword can be called again by who waits.
func (d *Doors) ForgotPassword(ctx context.Context, who, key string) error {
	if err := d.store(ctx, who, key); err != nil {
		return err
	}
	return d.mail("reset_link", who)
}

// ResendConfirmation can be called again by a user who has lost the link.
func (d *Doors) ResendConfirmation(ctx context.Context, who, key string) error {
	if err := d.store(ctx, who, key); err != nil {
		return err
	}
	return d.sendConfirmationMail(who)
}

// Confirm sends a mail that nobody can ask for.
func (d *Doors) Confirm(ctx context.Context, who string) error {
	if _, err := d.db.ExecContext(ctx, "UPDATE doors SET open = true WHERE owner = $1", who); err != nil {
		return err
	}
	return d.sendWelcomeMail(who) // want dual-write "follows"
}

// Invite sends a link that nothing sends again.
func (d *Doors) Invite(ctx context.Context, who string) error {
	if _, err := d.db.ExecContext(ctx, "INSERT INTO guests (name) VALUES ($1)", who); err != nil {
		return err
	}
	return d.sendInvitationMail(who) // want dual-write "follows"
}

func (d *Doors) sendInvitationMail(who string) error { return d.mail("invitation", who) }
