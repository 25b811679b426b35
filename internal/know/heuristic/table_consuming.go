package heuristic

import (
	"slices"
	"strings"
)

// This file holds the rules about what handlers check and store.

// inflected matches a name if one of its [Words] is a form of a listed word, as
// "added" and "updating" are. A listed word of more than four letters matches
// with any ending.
func inflected(list string) pattern {
	words := strings.Fields(list)
	endings := []string{"", "e", "s", "es", "d", "ed", "ing", "w", "t"}
	return func(name, _ string) string {
		for _, part := range Words(name) {
			for _, word := range words {
				rest, ok := strings.CutPrefix(part, strings.TrimSuffix(word, "e"))
				if ok && (len(word) > 4 || slices.Contains(endings, rest)) {
					return word
				}
			}
		}
		return ""
	}
}

// longName matches a folded name of more than four letters, which excludes "seat"
// from the names that end in "at".
var longName pattern = func(_, folded string) string {
	if len(folded) > 4 {
		return folded
	}
	return ""
}

// participle finds a word that ends in "ing".
func participle(name, _ string) string {
	for _, word := range Words(name) {
		if strings.HasSuffix(word, "ing") {
			return word
		}
	}
	return ""
}

// IsProse reports whether a stored constant is a phrase for people, such as
// "Waiting for payment", rather than the name of a state.
func IsProse(value string) bool {
	last := value[strings.LastIndexByte(value, ' ')+1:]
	return len(last) < len(value) && last != "" && strings.ToLower(last[:1]) == last[:1]
}

// RateLimitName recognizes a rate limit or replay protection.
var RateLimitName = define("rate-limit-name", Rule{
	match:    patterns{word("nonce ratelimit* limiter cooldown throttl* captcha")},
	examples: "rate_limit", counterexamples: "inbox RunOnce",
})

// InboxTable recognizes a table of processed messages.
var InboxTable = define("inbox-table", Rule{
	match: patterns{word(`processed inbox dedup* idempot* seenevent seenmessage handledevent handledmessage
		consumedmessage consumedevent`)},
	examples: "seen_events", counterexamples: "events main_boxes",
})

// InboxColumn recognizes a column of an inbox record.
var InboxColumn = define("inbox-column", Rule{
	match: patterns{suffix(`id key uuid hash _at time timestamp consumer handler topic source type partition offset
		name group`), firstWord("id")},
	examples: "event_id", counterexamples: "amount",
})

// StoredMessageColumn recognizes the column in which an inbox keeps a message. It is wider than [BodyColumn],
// since the table is known to be about messages.
var StoredMessageColumn = define("stored-message-column", Rule{
	match: patterns{
		word("payload body json jsonb raw blob bytes envelope content data"),
		lastWord("message msg event value details text html request notification params args"),
	},
	examples: "event raw_request content_json", counterexamples: "subject event_version",
})

// MessageAttribute recognizes a column that says where a message has come from, or how its handling went.
var MessageAttribute = define("message-attribute", Rule{
	match: patterns{lastWord(`subject stream queue channel exchange tenant producer sender provider service kind version
			sequence seq position metadata headers checksum digest attempt attempts retries count error reason`)},
	examples: "subject event_version last_error", counterexamples: "document raw_request",
})

// MessageIDColumn recognizes the ID of a message.
var MessageIDColumn = define("message-id-column", Rule{
	fold: NormalizeColumn,
	match: patterns{exact(`eventid messageid msgid correlationid deliveryid
		stripeeventid providereventid webhookeventid sourceeventid`)},
	examples: "event_id", counterexamples: "order_id",
})

// SharedMessageField recognizes a field in which different messages often have the same value.
var SharedMessageField = define("shared-message-field", Rule{
	fold: NormalizeColumn,
	match: patterns{
		suffix("type kind status state topic routingkey amount cents quantity version timestamp time edat"),
		exact("at action subject queue currency"),
	},
	examples: "EventType Amount CreatedAt", counterexamples: "EventID Reference",
})

// UniqueMessageField recognizes a field that is worth suggesting as the ID of its message.
var UniqueMessageField = define("unique-message-field", Rule{
	fold:     NormalizeColumn,
	match:    patterns{exact("eventid messageid msgid deliveryid requestid")},
	examples: "EventID message_id", counterexamples: "OrderID CorrelationID",
})

// DomainTimeColumn recognizes the time of a business event.
var DomainTimeColumn = define("domain-time-column", Rule{
	match: patterns{suffix("at").and(longName), suffix("time date timestamp"), prefix("when")},
	except: patterns{substring(`seen checked synced received heartbeat ingested processed evaluat indexed retr attempt lock
		lease expir sent published poll refresh active activity cleanup run scan reset report stored
		recorded logged import used login access due next schedul escalat push remind notif`), prefix("delet")},
	examples: "paidat", counterexamples: "seat lastseenat deletedat",
})

// DetailColumn recognizes a time or reference, which describes a write less well than
// its other columns.
var DetailColumn = define("detail-column", Rule{
	fold:     NormalizeColumn,
	match:    patterns{suffix("id"), byParts("at time date", finalWord)},
	examples: "paid_at OrderID", counterexamples: "seat date_format",
})

// MetadataColumn recognizes a key or diagnostic rather than state.
var MetadataColumn = define("metadata-column", Rule{
	fold: Normalize,
	match: patterns{exact("id"), lastWord("ids key uuid"), word(`retry retries attempt* error message hash checksum seen lastused lastlogin lastaccess*
		heartbeat callback notif* reason remark feedback`)},
	examples: "id last_error", counterexamples: "price bids hashtag",
})

// RecurringEvent recognizes an event that recurs for one entity.
var RecurringEvent = define("recurring-event", Rule{
	match: patterns{inflected(`update upsert change rename rebrand modif edit sync moved replace adjust refresh status enable disable
		connect`)},
	examples: "PriceChanged", counterexamples: "Editor",
})

// CreationEvent recognizes the creation of an entity.
var CreationEvent = define("creation-event", Rule{
	match:    patterns{inflected("create register insert add placed opened signup signedup new")},
	examples: "ItemAdded", counterexamples: "Address",
})

// MilestoneEvent recognizes a state that an entity usually reaches once.
var MilestoneEvent = define("milestone-event", Rule{
	match:    patterns{inflected("paid submitted completed delivered shipped cancel")},
	examples: "OrderShipped", counterexamples: "Updated",
})

// PastTenseWord recognizes the verb in the name of an event.
var PastTenseWord = define("past-tense-word", Rule{
	match:    patterns{suffix("ed"), exact("paid sold sent read seen won lost")},
	examples: "viewed sold", counterexamples: "order",
})

// EventWord recognizes a word for a message as such, whose ID is not that of an entity.
var EventWord = define("event-word", Rule{
	match:    patterns{exact("event evt message msg envelope")},
	examples: "envelope", counterexamples: "payload job",
})

// EnvelopeWord recognizes a word in the name of a message or its handler that does not say what happened.
var EnvelopeWord = define("envelope-word", Rule{
	match: patterns{exact(`event evt message msg payload envelope data body dto args params command cmd task job webhook
		integration domain v handle handler on process consume`)},
	examples: "payload", counterexamples: "order",
})

// DeletionEvent recognizes an event after which its subject no longer exists.
var DeletionEvent = define("deletion-event", Rule{
	match:    patterns{anyWord("deleted")},
	examples: "customer.subscription.deleted OnUserDeleted", counterexamples: "DeleteUser member.removed",
})

// FailureState recognizes a negative outcome.
var FailureState = define("failure-state", Rule{
	match:    patterns{inflected("cancel fail reject declin expire")},
	examples: "failed", counterexamples: "paid",
})

// CancelledState recognizes a state with which a user calls off work that is under way.
var CancelledState = define("cancelled-state", Rule{
	match:    patterns{inflected("cancel abort withdraw revoke")},
	examples: "CANCELED withdrawn", counterexamples: "failed",
})

// SuccessState recognizes a positive outcome.
var SuccessState = define("success-state", Rule{
	match:    patterns{inflected("paid confirm approve capture ship succe complete")},
	examples: "approved", counterexamples: "failed",
})

// FinalState recognizes a final state.
var FinalState = define("final-state", Rule{
	match: patterns{inflected(`cancel delet void revoke expire archive close terminat refund complete done deliver finish
		succe fail reject final settle inactive remove abort declin processed sold sent`), exact("false f")},
	examples: "cancelled false", counterexamples: "pending",
})

// OutcomeState recognizes the end of a piece of work that is not attempted again.
var OutcomeState = define("outcome-state", Rule{
	match: patterns{anyWord(`succeeded success complete completed done finished processed ready uploaded
		expired canceled cancelled`)},
	except:   patterns{anyWord("not un partial partially to for"), participle},
	examples: "succeeded EXPIRED", counterexamples: "failed ready_to_ship paid",
})

// RowVersionColumn recognizes, among the version columns, one that can only be about its own row.
var RowVersionColumn = define("row-version-column", Rule{
	fold: NormalizeColumn,
	match: patterns{
		exact("version revision seq sequence sequencenumber seqno seqnum generation timestamp"),
		suffix(`rowversion eventversion sourceversion aggregateversion entityversion lastversion resourceversion
			eventseq eventsequence lastseq lastsequence updatedat modifiedat occurredat eventtime eventtimestamp eventat
			updatetime lastmodified lastupdated`),
	},
	examples: "version source_updated_at", counterexamples: "app_version etag",
})

// FormatVersionField recognizes, in the header of a message, what may be the version of its format.
var FormatVersionField = define("format-version-field", Rule{
	fold:     NormalizeColumn,
	match:    patterns{exact("version eventversion")},
	examples: "Version event_version", counterexamples: "AggregateVersion Sequence",
})

// IsVersionOf reports whether column appears to order the states of a row of table, as version
// and profile_version do in profiles.
func IsVersionOf(column, table string) bool {
	return RowVersionColumn.Find(column, strings.TrimPrefix(NormalizeColumn(column), EntityName(table))).OK()
}

// ConsumerColumn recognizes the part of an inbox's key that says who has handled a message.
var ConsumerColumn = define("consumer-column", Rule{
	match:    patterns{anyWord("consumer handler subscriber subscription group service topic queue")},
	examples: "consumer_name topic", counterexamples: "event_id",
})

// ScopeColumn recognizes the part of a key that says among which messages an ID is unique.
var ScopeColumn = define("scope-column", Rule{
	match:    patterns{anyWord("tenant org organization workspace merchant shop provider gateway source integration consumer handler")},
	examples: "tenant_id ProviderID", counterexamples: "user_id ticket_id",
})

// ReversedState recognizes a state that undoes any other.
var ReversedState = define("reversed-state", Rule{
	match:    patterns{anyWord("refunded refund reversed chargeback returned archived deleted compensated")},
	except:   patterns{anyWord("not un non requested request partial partially in to out for ready"), participle},
	examples: "refunded", counterexamples: "refund_pending partially_refunded",
})
