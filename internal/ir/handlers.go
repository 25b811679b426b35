package ir

// What acks a delivery, and what becomes of one whose handler failed, beyond the
// words of the catalog's entries.
const (
	AckReturn   = "return"   // a nil error, or returning at all
	AckExplicit = "explicit" // a call for each delivery
	AckAuto     = "auto"     // the library, before or whatever the handler does
	AckOffset   = "offset"   // an offset, which covers all earlier deliveries
	AckResponse = "response" // a 2xx answer
	AckNone     = "none"     // nothing: no position is kept

	Redeliver = "redeliver"
	Drop      = "drop"
	Skip      = "skip"
)
