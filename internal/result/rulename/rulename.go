// Package rulename names the rules, for the packages that treat some of them specially
// but cannot import them.
package rulename

// The rules.
const (
	AssignState        = "assignstate"
	CheckThenAct       = "checkthenact"
	EarlyAck           = "earlyack"
	EffectUnkeyed      = "effectunkeyed"
	MissingInbox       = "missinginbox"
	OutboxRelay        = "outboxrelay"
	PoisonRetry        = "poisonretry"
	PublishOutsideTx   = "publishoutsidetx"
	PublishUnconfirmed = "publishunconfirmed"
	PublishUnkeyed     = "publishunkeyed"
	Requirements       = "requirements"
)
