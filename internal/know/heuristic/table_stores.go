package heuristic

import "strings"

// This file holds the rules about tables, columns and the code that accesses them.

// auditRecord finds a name whose subject is the audit record itself, unlike the
// business entity in audit_engagements.
var auditRecord = word("auditlog* audittrail auditevent auditentr* auditrecord audithistor*")

// AuxiliaryTable recognizes a log, inbox, counter or cache rather than business state.
var AuxiliaryTable = define("auxiliary-table", Rule{
	match: patterns{
		lastWord("log audit inbox counter ratelimit resourcelimit metrics stats statistics cache accesstoken refreshtoken"),
		word("processedmessage idempotenc* otel schemamigration"),
		auditRecord,
	},
	examples: "delivery_logs AuditEntry otel_spans", counterexamples: "orders product_catalog hotels motel_bookings patient_encounters audit_engagements quotas",
})

// StoredInbox recognizes a table in which a consumer may keep its messages for a worker.
var StoredInbox = define("stored-inbox", Rule{
	match:    patterns{lastWord("inbox")},
	examples: "inbox order_inbox", counterexamples: "inbox_log",
})

// RowType recognizes a type that its package names, as in outbox.Event.
var RowType = define("row-type", Rule{
	fold:     strings.ToLower,
	match:    patterns{exact("event message record entry row model document")},
	examples: "Event record", counterexamples: "ProcessedEvent",
})

// OutboxTable recognizes an outbox.
var OutboxTable = define("outbox-table", Rule{
	match:    patterns{word("outbox* outgoingmessage pendingevent eventstopublish messagestopublish"), suffix("outbox")},
	examples: "outbox_events PendingEvent events_to_publish", counterexamples: "events inbox checkout_boxes spending_events",
})

// RouterColumn recognizes a column that Debezium's outbox event router expects by default. The
// spelling with an underscore does not count, since event stores have that too.
var RouterColumn = define("router-column", Rule{
	match:    patterns{exact("aggregatetype aggregateid")},
	examples: "aggregatetype aggregateid", counterexamples: "aggregate_type aggregate_id",
})

// DeliveryTable recognizes a record of how messages or jobs were handled. A table of
// parcel deliveries is ordinary state.
var DeliveryTable = define("delivery-table", Rule{
	fold: strings.ToLower,
	match: patterns{
		word(`inbox outbox processed dedup* idempot* attempt taskqueue webhook hook deadletter retry
		retries`),
		lastWord("job jobrun jobqueue jobexecution"),
		exact("notification notifications").on(Unqualified),
		word("deliver*").and(word("message event notif* mail email sms push")).on(Unqualified),
	},
	examples: "public.notifications email_deliveries jobs", counterexamples: "deliveries notification_settings job_applications hookups",
})

// JobTable recognizes a job queue. Tables with the same Match.Word belong to one queue.
var JobTable = define("job-table", Rule{
	match:    patterns{byParts("job task queue", singularParts)},
	examples: "jobs job_queue background_tasks", counterexamples: "jobsites orders",
})

// HeartbeatColumn recognizes a heartbeat time or attempt counter.
var HeartbeatColumn = define("heartbeat-column", Rule{
	match: patterns{word(`heartbeat lastseen* lastping* keepalive retrycount* retries attempts attemptcount
		lastattempt*`)},
	examples: "last_seen_at retry_count retry_counter", counterexamples: "updated_at status",
})

// PeriodColumn recognizes a part of the calendar, which the clock gives alike to most attempts.
var PeriodColumn = define("period-column", Rule{
	fold:     Normalize,
	match:    patterns{suffix("year quarter month week day")},
	examples: "fiscal_year quarter", counterexamples: "created_at day_id",
})

// AttemptColumn recognizes the number or response of one attempt.
var AttemptColumn = define("attempt-column", Rule{
	fold: Normalize,
	match: patterns{
		exact(`attempt attemptnumber attemptno attemptnum attemptid trynumber tryno durationms httpstatus
			httpstatuscode`),
		substring("responsestatus responsecode responsebody responseheader"),
	},
	examples: "attempt_no ResponseBody", counterexamples: "attempts status",
})

// CounterColumn recognizes a counter that is meant to grow with every attempt.
var CounterColumn = define("counter-column", Rule{
	match: patterns{word(`attempt* retry* retries tries version revision lock generation hits views trigger*
		totalsent totalfailed totaldelivered errorcount`)},
	examples: "retry_count Version", counterexamples: "balance quantity entries blocked_amount reviews conversions",
})

// DocumentColumn recognizes a whole serialized entity.
var DocumentColumn = define("document-column", Rule{
	match:    patterns{exact("payload data state document doc body json")},
	examples: "payload", counterexamples: "payload_size",
})

// RoutingColumn recognizes the column that tells a relay where to send a row, or as which type of event.
var RoutingColumn = define("routing-column", Rule{
	fold:     Normalize,
	match:    patterns{exact("topic subject destination routingkey eventtype eventname messagetype aggregatetype aggregateid")},
	examples: "topic event_type aggregatetype", counterexamples: "title type",
})

// IdentifierColumn recognizes an identifier.
var IdentifierColumn = define("identifier-column", Rule{
	match:    patterns{suffix("id"), substring("key uuid ref hash number code token nonce")},
	examples: "order_id invoice_number", counterexamples: "amount",
})

// StateColumn recognizes a lifecycle state, or the time at which one was reached.
var StateColumn = define("state-column", Rule{
	fold: Normalize,
	match: patterns{
		suffix("statusid stateid"),
		suffix(`status state phase stage currentstep laststep nextstep active enabled disabled finalized
			completed cancelled canceled failed closed done paid settled approved rejected archived locked
			processed`).on(withoutAt),
	},
	examples: "order_status StatusID paid_at", counterexamples: "statement created_at",
})

// BoundaryColumn recognizes a column that may rightly keep the earlier of two values.
var BoundaryColumn = define("boundary-column", Rule{
	match:    patterns{inflected("first earliest oldest min lowest start create next due expire deadline")},
	examples: "first_seq started_at", counterexamples: "version measured_at",
})

// VersionColumn recognizes a version, sequence number or time that orders updates.
var VersionColumn = define("version-column", Rule{
	fold: Normalize,
	match: patterns{suffix(`version revision seq sequence sequencenumber seqno seqnum generation epoch offset timestamp
			updatedat modifiedat occurredat eventtime eventat lastevent updatetime lastmodified lastupdated
			etag nonce blocknumber blockheight`), exact("height slot")},
	examples: "row_version OccurredAt block_height slot", counterexamples: "created_at status TDMASlot screen_height",
})

// EnvelopePart recognizes a field that holds a whole message or its metadata, rather than an object in it.
var EnvelopePart = define("envelope-part", Rule{
	match:    patterns{anyWord("request body value payload data args event meta metadata header envelope base")},
	examples: "Body Metadata", counterexamples: "Order Raw Object",
})

// PeriodBound recognizes the start or end of a period.
var PeriodBound = define("period-bound", Rule{
	match:    patterns{anyWord("start end ends expires expiry expiration due deadline until anchor renews")},
	examples: "CurrentPeriodEnd ExpiresAt", counterexamples: "EndedAt",
})

// FulfilledState recognizes a state that an order reaches after its payment.
var FulfilledState = define("fulfilled-state", Rule{
	match:    patterns{anyWord("shipped delivered fulfilled")},
	except:   patterns{anyWord("not to")},
	examples: "SHIPPED", counterexamples: "paid not_delivered",
})

// PartyField recognizes a reference to someone whom many messages are about.
var PartyField = define("party-field", Rule{
	fold:     NormalizeColumn,
	match:    patterns{suffix("user userid customer customerid accountid memberid walletid tenantid email")},
	examples: "user_id StripeCustomerID", counterexamples: "payment_id",
})

// CreationTimeField recognizes a field that may hold the time of a message, or else the age of its entity.
var CreationTimeField = define("creation-time-field", Rule{
	fold:     NormalizeColumn,
	match:    patterns{exact("created createdat createtime sentat publishedat")},
	examples: "Created created_at", counterexamples: "CreatedBy",
})

// SenderField recognizes the field that tells the senders of a message apart. Each may count
// for itself, as the sources of CloudEvents do.
var SenderField = define("sender-field", Rule{
	match:    patterns{lastWord("source origin producer sender shard partition")},
	examples: "Source EventOrigin", counterexamples: "SourceVersion",
})

// PositionColumn recognizes a name that is used both for a counter of changes and for a place in a list.
var PositionColumn = define("position-column", Rule{
	match:    patterns{firstWord("seq sequence")},
	examples: "seq sequence_number", counterexamples: "event_seq",
})

// EventTimeField recognizes the field of a message that says when its change happened, as opposed
// to a deadline or another date of the entity.
var EventTimeField = define("event-time-field", Rule{
	fold: NormalizeColumn,
	match: patterns{
		exact("time ts at timestamp"),
		suffix(`eventtime eventtimestamp eventat occurredat occurredon happenedat reportedat observedat recordedat measuredat
			emittedat changedat updatedat modifiedat updatetime lastmodified lastupdated`),
	},
	examples: "OccurredAt reported_at Timestamp", counterexamples: "ExpiresAt CreatedAt paid_at",
})

// WriteTimeColumn recognizes the time at which a row was written.
var WriteTimeColumn = define("write-time-column", Rule{
	fold:     NormalizeColumn,
	match:    patterns{exact("ctime utime mtime"), substring("creat updat modif insert")},
	examples: "o.utime gmt_modified", counterexamples: "occurred_at updates.total",
})

// MessageTable recognizes a table of messages to people or to other services.
var MessageTable = define("message-table", Rule{
	match: patterns{
		lastWord("message notification email mail sms callback deliveryattempt"),
		word(`webhookdeliver* webhookqueue webhookjob webhookattempt emailqueue emailjob emaildeliver* mailqueue mailjob
			smsqueue messagequeue notificationqueue notificationjob notificationdeliver* eventdeliver* eventqueue`),
	},
	examples: "scheduled_messages webhook_deliveries EmailJob", counterexamples: "deliveries email_templates webhooks",
})

// BodyColumn recognizes the content of a message.
var BodyColumn = define("body-column", Rule{
	fold:     Normalize,
	match:    patterns{word("payload body"), exact("content message text html data eventdata htmlcontent messagecontent messagetext")},
	examples: "payload_json html_body content", counterexamples: "error_message content_type",
})

// RecipientColumn recognizes the address to which a message is sent.
var RecipientColumn = define("recipient-column", Rule{
	fold: Normalize,
	match: patterns{
		word("recipient receiver endpoint webhook callback destination"),
		exact("to toemail toaddress toaddr tophone tonumber phone phonenumber chatid targeturl"),
	},
	examples: "recipient_email endpoint_id to", counterexamples: "user_id valid_to",
})

// SentState recognizes the state or flag of a message that has been sent.
var SentState = define("sent-state", Rule{
	fold:     Normalize,
	match:    patterns{exact("sent issent sentat delivered isdelivered deliveredat dispatched dispatchedat")},
	examples: "SENT delivered_at", counterexamples: "unsent reminder_sent",
})

// WaitingState recognizes a row that still awaits processing.
var WaitingState = define("waiting-state", Rule{
	fold:     strings.ToLower,
	match:    patterns{suffix("pending queued waiting scheduled unsent unprocessed todo requested new created")},
	examples: "PENDING StatusQueued", counterexamples: "sent",
})

// CacheType recognizes a cache.
var CacheType = define("cache-type", Rule{
	match:    patterns{word("cache*")},
	examples: "OrderCache", counterexamples: "OrderStore",
})

// RepositoryType recognizes a repository.
var RepositoryType = define("repository-type", Rule{
	fold:     strings.ToLower,
	match:    patterns{suffix("repository repo store storage dao queries")},
	examples: "OrderRepo Queries", counterexamples: "StoreService",
})

// StoreInterface recognizes an interface or field that holds a store.
var StoreInterface = define("store-interface", Rule{
	fold:     strings.ToLower,
	match:    patterns{substring("store repo storage dao persist database")},
	examples: "OrderStorer", counterexamples: "Mailer",
})

// WriteMethod recognizes a write to a store.
var WriteMethod = define("write-method", Rule{
	match:    patterns{camelPrefix("Save Create Insert Update Delete Set Store Upsert Put Add Remove Persist Increment Decrement")},
	examples: "Save AddItem", counterexamples: "Address Settle",
})

// OutboxMarkMethod recognizes a relay's update of an outbox row.
var OutboxMarkMethod = define("outbox-mark-method", Rule{
	match:    patterns{camelPrefix("Mark Update Set Delete Remove Clean Prune Claim Lock")},
	examples: "MarkSent", counterexamples: "Save MarketEvent",
})

// MigrationFunc recognizes a schema migration.
var MigrationFunc = define("migration-func", Rule{
	match:    patterns{word("migrat*")},
	examples: "runMigrations", counterexamples: "emigrate",
})

// TxHelperFunc recognizes a helper that runs a callback in a transaction.
var TxHelperFunc = define("tx-helper-func", Rule{
	fold:     strings.ToLower,
	match:    patterns{substring("intx withtx intransaction withtransaction runtx atomic"), exact("transaction transact")},
	examples: "WithinTransaction Transact", counterexamples: "GetTransaction",
})

// WritingRoutine recognizes a stored procedure or SQL function that writes.
var WritingRoutine = define("writing-routine", Rule{
	match:    patterns{firstWord("add create decrement del delete increment insert remove save update upsert")},
	examples: "addFollower delete_order", counterexamples: "get_updates address_of",
})

// ExecMethod recognizes a driver call that writes.
var ExecMethod = define("exec-method", Rule{
	fold:     strings.ToLower,
	match:    patterns{substring("exec batch")},
	examples: "ExecContext SendBatch", counterexamples: "QueryRow",
})

// UpsertFunc recognizes a query that handles conflicts.
var UpsertFunc = define("upsert-func", Rule{
	fold:     strings.ToLower,
	match:    patterns{substring("conflict upsert")},
	examples: "OnConflict", counterexamples: "Where",
})

// VersionOption recognizes an option that makes a write conditional on a version.
var VersionOption = define("version-option", Rule{
	match:    patterns{substring("Version IfSeqNo")},
	examples: "WithIfSeqNo", counterexamples: "WithRefresh",
})

// DedupeName recognizes deduplication.
var DedupeName = define("dedupe-name", Rule{
	match: patterns{word(`dedup* idempot* inbox* alreadyproc* isprocessed markprocessed isduplicate processedevent
		processedmessage processonce runonce executeonce`).on(lastElement)},
	examples: "app/store.MarkProcessed", counterexamples: "app/inbox/store.Save CreditMainBox",
})

// LockFunc recognizes mutual exclusion.
var LockFunc = define("lock-func", Rule{
	fold:     Unqualified,
	match:    patterns{substring("Lock Mutex"), prefix("lock")},
	examples: "mu.TryLock lockOrder", counterexamples: "Unlock Locker.Close",
})

// UnlockFunc recognizes the end of mutual exclusion.
var UnlockFunc = define("unlock-func", Rule{
	fold:     Unqualified,
	match:    patterns{substring("Unlock")},
	examples: "mu.Unlock RUnlock", counterexamples: "mu.Lock",
})

// QueryHelperType recognizes a handle or option rather than an entity.
var QueryHelperType = define("query-helper-type", Rule{
	match:    patterns{exact("string db"), suffix("options")},
	examples: "db updateoptions", counterexamples: "order",
})

// QueryRequestType recognizes a request or condition rather than an entity.
var QueryRequestType = define("query-request-type", Rule{
	match:    patterns{suffix("ItemInput ItemsInput"), exact("Eq NotEq Lt LtOrEq Gt GtOrEq And Or ILike Expr")},
	examples: "PutItemInput Eq", counterexamples: "Order",
})

// ModificationTime recognizes a column that records when its row was last changed.
var ModificationTime = define("modification-time", Rule{
	match:    patterns{substring("updated modified")},
	examples: "updated_at lastmodified", counterexamples: "created_at",
})
