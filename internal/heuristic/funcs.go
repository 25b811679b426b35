package heuristic

import (
	"go/ast"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"unicode"
)

func IsTxHelper(verb string) bool {
	l := strings.ToLower(verb)
	return HasAny(l, "intx", "withtx", "intransaction", "withtransaction", "withintransaction", "runtx", "atomic") || l == "transaction" || l == "transact"
}

func HasAny(s string, words ...string) bool {
	for _, w := range words {
		if strings.Contains(s, w) {
			return true
		}
	}
	return false
}

// StartsWith reports whether a name is one of the verbs or goes on with a word.
func StartsWith(name string, verbs ...string) bool {
	for _, v := range verbs {
		if rest, ok := strings.CutPrefix(name, v); ok && (rest == "" || rest[0] >= 'A' && rest[0] <= 'Z') {
			return true
		}
	}
	return false
}

// Asks: by its name, a function answers a question.
func Asks(name string) bool {
	for _, verb := range []string{"Is", "is", "Has", "has", "Should", "should", "Can", "can"} {
		if rest, ok := strings.CutPrefix(name, verb); ok && rest != "" && unicode.IsUpper(rune(rest[0])) {
			return true
		}
	}
	return false
}

// Handles reports whether a method is called to handle something.
func Handles(method string) bool {
	l := strings.ToLower(method)
	for _, w := range []string{"process", "processmessage", "processevent", "execute", "onmessage", "onevent"} {
		if l == w {
			return true
		}
	}
	return strings.HasPrefix(l, "handle") || strings.HasPrefix(l, "consume")
}

// Settles: by its name, a method is done with a delivery, looks at it or sends it on.
func Settles(method string) bool {
	l := strings.ToLower(method)
	return slices.ContainsFunc([]string{
		"ack", "nack", "nak", "reject", "requeue", "commit", "complete", "abandon", "delete", "finish", "mark",
		"publish", "send", "produce", "write", "forward", "log", "debug", "info", "warn", "error", "trace", "record", "observe",
		"extract", "inject", "valid", "check", "retry", "deadletter", "todeadletter", "dlq", "filter", "match",
	}, func(verb string) bool { return strings.HasPrefix(l, verb) })
}

// Effectful: by its name, a method that nobody has read changes something.
func Effectful(name string) bool {
	return slices.ContainsFunc([]string{"Save", "Create", "Insert", "Update", "Delete", "Publish", "Send", "Process", "Handle", "Execute"}, func(p string) bool {
		return strings.HasPrefix(name, p)
	})
}

// NamesLock tells by its name what keeps others out: Lock, TryLock, WithLock.
func NamesLock(name string) bool {
	name = name[strings.LastIndexByte(name, '.')+1:]
	return strings.Contains(name, "Lock") || strings.HasPrefix(name, "lock") || strings.Contains(name, "Mutex")
}

// Streams: what gRPC gives a function that answers with many messages.
func Streams(typ string) bool {
	return typ == "ServerStreamingServer" || typ == "BidiStreamingServer" || strings.Contains(typ, "_") && strings.HasSuffix(typ, "Server")
}

// PutsAside: by its name, a function takes care of a delivery that could not be handled.
func PutsAside(name string) bool {
	l := strings.ToLower(name)
	return HasAny(l, "dlq", "deadletter", "poison", "retry", "requeue", "aside") || strings.HasSuffix(l, "error") ||
		l == "handlefailure" || strings.HasSuffix(l, "parsefailure")
}

// HandlesByName: a function's name says that it handles something.
func HandlesByName(name string) bool {
	if Handles(name) {
		return true
	}
	l := strings.ToLower(name)
	return strings.HasPrefix(l, "process") && slices.ContainsFunc([]string{"message", "msg", "event", "job", "task", "update", "delivery", "record", "command", "request"},
		func(what string) bool { return strings.HasSuffix(l, what) })
}

// MayKeep: a library beside the standard one, that is not known to log, to encode or to serve.
func MayKeep(symbol string) bool {
	l := strings.ToLower(strings.TrimLeft(symbol, "(*"))
	host, _, path := strings.Cut(l, "/")
	return path && strings.Contains(host, ".") && !HasAny(l, "log", "zap", "otel", "opentelemetry", "opentracing", "prometheus", "sentry", "json", "proto", "msgpack", "uuid", "errors",
		"websocket", "melody", "socket", "gin-gonic", "fiber", "echo", "graphql", "golang.org/x/", "nats", "redis", "cloudevents")
}

// VerifiesByName: a function that is handed in checks the signature.
func VerifiesByName(text string) bool {
	l := strings.ToLower(text[strings.LastIndexByte(text, '.')+1:])
	return l == "verify" || HasAny(l, "parsenotify", "parsewebhook") || HasAny(l, "signature") && HasAny(l, "verify", "check", "valid")
}

// TellsOfPayment: a provider of payments notifies of one, and does so again until it is
// answered.
func TellsOfPayment(name, owner string) bool {
	return HasAny(name, "notif", "notify", "callback", "ipn") &&
		HasAny(name+owner, "pay", "midtrans", "xendit", "momo", "doku", "mollie", "stripe", "transaction", "deposit", "topup", "billing", "invoice")
}

// IsNotice: SendImageNotification, NotificationMessage, NotifyUser, SlackEvent. Several
// notifications are what a loop or a queue is about.
func IsNotice(name string) bool {
	l := strings.ToLower(name)
	if strings.HasSuffix(l, "notification") || strings.Contains(l, "notificationmessage") || strings.Contains(l, "notificationevent") {
		return true
	}
	return slices.ContainsFunc(noticeWords(), func(word string) bool { return strings.Contains(l, word) })
}

func noticeWords() []string {
	return []string{"notifytouser", "notifyuser", "notifyadmin", "chatrobot", "wechatrobot", "slack", "telegram", "discord", "webpush"}
}

// NoticePackages are packages that do nothing but tell people.
func NoticePackages() []string {
	return []string{"notification", "notifications"}
}

// NoReturn: the function ends the program, by its package or by its name, which nobody
// gives to what goes on.
func NoReturn(f *types.Func) bool {
	if f.Pkg() == nil {
		return false
	}
	switch f.Pkg().Path() + "." + f.Name() {
	case "os.Exit", "log.Panic", "log.Panicf", "log.Panicln", "runtime.Goexit", "syscall.Exit":
		return true
	}
	sig, ok := f.Type().(*types.Signature)
	if !ok || sig.Results().Len() > 0 {
		return false
	}
	switch f.Name() {
	case "Fatal", "Fatalf", "Fatalln", "Fatalw", "FatalContext", "FatalfContext", "FatalDepth", "FatalDepthf", "FatalExit", "LogFatal", "LogFatalf", "LogPanic", "LogPanicf":
		return true
	case "Panic", "Panicf", "Panicln", "Panicw":
		switch f.Pkg().Path() {
		case "log", "go.uber.org/zap", "github.com/sirupsen/logrus", "github.com/golang/glog", "k8s.io/klog", "k8s.io/klog/v2":
			return true
		}
	}
	return false
}

func NamesError(n *types.Named) bool {
	name := n.Obj().Name()
	return strings.HasSuffix(name, "Error") || strings.HasSuffix(name, "Err")
}

// CallsAny reports whether a method or function of one of the names is called.
// Names that any type may have say nothing.
func CallsAny(files []*ast.File, names map[string]bool) bool {
	for _, common := range []string{"Close", "Get", "Set", "Value", "Error", "Err", "String", "Do", "Scan", "Next", "Delete", "With"} {
		delete(names, common)
	}
	found := false
	for _, f := range files {
		ast.Inspect(f, func(n ast.Node) bool {
			if c, ok := n.(*ast.CallExpr); ok && !found {
				if s, ok := c.Fun.(*ast.SelectorExpr); ok && names[s.Sel.Name] {
					found = true
				}
			}
			return !found
		})
	}
	return found
}

// IsTestSupport: testing.go, testutil/queue.go.
func IsTestSupport(file string) bool {
	dir, name := filepath.Split(filepath.ToSlash(file))
	name = strings.TrimSuffix(name, ".go")
	for _, s := range []string{name, filepath.Base(dir)} {
		for _, word := range []string{"testing", "testutil", "testutils", "testhelper", "testhelpers"} {
			if s == word || strings.HasSuffix(s, "_"+word) {
				return true
			}
		}
	}
	return false
}

// IsStandIn tells by a type's name, or that of its package, whether it stands in for
// what would reach a database or a broker.
func IsStandIn(t string) bool {
	dir, name, _ := strings.Cut(t[strings.LastIndexByte(t, '/')+1:], ".")
	words := append(Words(name), dir)
	return slices.ContainsFunc(words, func(w string) bool {
		switch w {
		case "mem", "memory", "inmem", "inmemory", "memstore", "memdb", "memrepo", "memorystore", "noop", "nop", "dummy", "null", "discard", "disabled", "stdout", "console":
			return true
		}
		return false
	})
}
