package heuristic

import "strings"

// This file holds the rules that decide whether a write and a publish belong
// together, and those that find calls into unknown libraries.

// mutatingWord finds a word that makes a query-like name a command, as in
// FindOrCreate. GetOrLoad is still a query.
func mutatingWord(name, _ string) string {
	words := Words(Unqualified(name))
	for i, word := range words {
		conjunction := word == "and" || word == "or"
		if conjunction && (i+1 == len(words) || fallbackVerb("", words[i+1]) == "") || mutatingVerb("", word) != "" {
			return word
		}
	}
	return ""
}

var (
	mutatingVerb = exact("create update save insert delete set add upsert store mark remove register modify make")
	fallbackVerb = exact("refresh renew load fetch find get default")
)

// owner returns the lower-case package and receiver of a function's symbol.
func owner(symbol string) string {
	return strings.ToLower(strings.TrimSuffix(lastElement(symbol), Unqualified(symbol)))
}

var brokerOwner = substring("publisher producer bus broker pubsub queue topic mq kafka subscri").on(owner)

// PublishedMark recognizes a column or value that says that a message was published.
var PublishedMark = define("published-mark", Rule{
	match:    patterns{word("published sent dispatched processed notified relayed emitted enqueued")},
	examples: "sent_at PUBLISHED", counterexamples: "status consent",
})

// MarkPublishedColumn recognizes the delivery status of a row.
var MarkPublishedColumn = define("mark-published-column", Rule{
	match: patterns{word(`status state error attempt* retr* reason at sent publish* process* deliver* lock* claim*
		lease* worker`)},
	examples: "sent_at", counterexamples: "amount consent",
})

// RemovalName recognizes the removal of an entity.
var RemovalName = define("removal-name", Rule{
	match: patterns{word(`delet* remov* cancel* revok* terminat* expir* unassign* deregister* unregister* leave left
		drop* destroy* detach* clos* discard* purg* withdraw*`)},
	examples: "DeleteUser", counterexamples: "CreateUser AddEnclosure",
})

// RequestedMail recognizes a link or code that the user can request again.
var RequestedMail = define("requested-mail", Rule{
	match: patterns{word(`forgot* resend magiclink loginlink logincode sendotp requestotp generateotp createotp
		otpmail otpemail otpcode otpsms`),
		word("reset").and(word("mail* email* link token request* sms"))},
	examples: "ForgotPassword SendResetLink", counterexamples: "ResetCounter StoreSender PresetRequest",
})

// LibraryPublish recognizes a library call that publishes.
var LibraryPublish = define("library-publish", Rule{
	match: patterns{
		camelPrefix("Publish Produce Enqueue SendEvent").on(Unqualified),
		camelPrefix("Send Emit Push Put Write Dispatch Broadcast").on(Unqualified).and(brokerOwner),
	},
	examples: "(*example.com/acme.Client).Publish (example.com/acmemq.Conn).Send", counterexamples: "(example.com/mail.Client).Send example.com/acmemq.Producer",
})

// LibrarySubscribe recognizes a library call that receives messages.
var LibrarySubscribe = define("library-subscribe", Rule{
	match: patterns{
		camelPrefix("Subscribe").on(Unqualified),
		camelPrefix("Consume Receive Handle Listen OnMessage Poll Fetch").on(Unqualified).and(brokerOwner),
	},
	examples: "(*example.com/acme.Client).Subscribe (example.com/acmemq.Conn).Receive", counterexamples: "(example.com/web.Router).Handle",
})

// LibraryWrite recognizes a library call that writes to a database.
var LibraryWrite = define("library-write", Rule{
	match: patterns{
		camelPrefix("Insert Upsert").on(Unqualified),
		camelPrefix("Save Create Update Delete Put Exec Commit").on(Unqualified).
			and(substring("db sql store repo table collection .tx").on(owner)),
	},
	examples: "(*example.com/acmedb.Conn).Exec", counterexamples: "(example.com/hash.Digest).Update",
})

// RemoteCommand recognizes a method of a client library that changes a remote service.
var RemoteCommand = define("remote-command", Rule{
	match:           patterns{firstWord("send post put upload create insert upsert update patch delete").on(Unqualified)},
	require:         patterns{lastWord("client api bot service uploader").on(receiver)},
	examples:        "(*example.com/chat.BotAPI).Send (*example.com/blob.Client).PutObject",
	counterexamples: "(*example.com/blob.Client).GetObject (*example.com/tree.Map).Insert",
})
