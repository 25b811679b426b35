package heuristic

import (
	"go/ast"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"unicode"
)

// IsTxHelper reports whether a method name suggests that it runs a callback in a
// transaction.
func IsTxHelper(verb string) bool {
	l := strings.ToLower(verb)
	return ContainsAny(l, "intx", "withtx", "intransaction", "withtransaction", "withintransaction", "runtx", "atomic") || l == "transaction" || l == "transact"
}

// ContainsAny reports whether s contains one of the words.
func ContainsAny(s string, words ...string) bool {
	for _, w := range words {
		if strings.Contains(s, w) {
			return true
		}
	}
	return false
}

// StartsWithWord reports whether the camel-case name starts with one of the verbs
// as a whole word.
func StartsWithWord(name string, verbs ...string) bool {
	for _, v := range verbs {
		if rest, ok := strings.CutPrefix(name, v); ok && (rest == "" || rest[0] >= 'A' && rest[0] <= 'Z') {
			return true
		}
	}
	return false
}

// IsPredicateName reports whether name starts with a word such as Is or Has.
func IsPredicateName(name string) bool {
	for _, verb := range []string{"Is", "is", "Has", "has", "Should", "should", "Can", "can"} {
		if rest, ok := strings.CutPrefix(name, verb); ok && rest != "" && unicode.IsUpper(rune(rest[0])) {
			return true
		}
	}
	return false
}

// IsHandlerMethodName reports whether a method is named like a message handler.
func IsHandlerMethodName(method string) bool {
	l := strings.ToLower(method)
	for _, w := range []string{"process", "processmessage", "processevent", "execute", "onmessage", "onevent"} {
		if l == w {
			return true
		}
	}
	return strings.HasPrefix(l, "handle") || strings.HasPrefix(l, "consume")
}

// IsPlumbingName reports whether a method's name suggests that it acknowledges,
// inspects or forwards a delivery instead of handling it.
func IsPlumbingName(method string) bool {
	l := strings.ToLower(method)
	return slices.ContainsFunc([]string{
		"ack", "nack", "nak", "reject", "requeue", "commit", "complete", "abandon", "delete", "finish", "mark",
		"publish", "send", "produce", "write", "forward", "log", "debug", "info", "warn", "error", "trace", "record", "observe",
		"extract", "inject", "valid", "check", "retry", "deadletter", "todeadletter", "dlq", "filter", "match",
	}, func(verb string) bool { return strings.HasPrefix(l, verb) })
}

// IsMutatorName reports whether the name of an unresolved method suggests a side
// effect.
func IsMutatorName(name string) bool {
	return slices.ContainsFunc([]string{"Save", "Create", "Insert", "Update", "Delete", "Publish", "Send", "Process", "Handle", "Execute"}, func(p string) bool {
		return strings.HasPrefix(name, p)
	})
}

// IsLockName reports whether name suggests locking, as Lock, TryLock and WithLock
// do.
func IsLockName(name string) bool {
	name = name[strings.LastIndexByte(name, '.')+1:]
	return strings.Contains(name, "Lock") || strings.HasPrefix(name, "lock") || strings.Contains(name, "Mutex")
}

// IsGRPCStream reports whether typ is named like a gRPC server stream.
func IsGRPCStream(typ string) bool {
	return typ == "ServerStreamingServer" || typ == "BidiStreamingServer" || strings.Contains(typ, "_") && strings.HasSuffix(typ, "Server")
}

// IsFailureHandlerName reports whether name suggests retrying or dead-lettering a
// failed delivery.
func IsFailureHandlerName(name string) bool {
	l := strings.ToLower(name)
	return ContainsAny(l, "dlq", "deadletter", "poison", "retry", "requeue", "aside") || strings.HasSuffix(l, "error") ||
		l == "handlefailure" || strings.HasSuffix(l, "parsefailure")
}

// IsHandlerFuncName reports whether a function is named like a message handler.
func IsHandlerFuncName(name string) bool {
	if IsHandlerMethodName(name) {
		return true
	}
	l := strings.ToLower(name)
	return strings.HasPrefix(l, "process") && slices.ContainsFunc([]string{"message", "msg", "event", "job", "task", "update", "delivery", "record", "command", "request"},
		func(what string) bool { return strings.HasSuffix(l, what) })
}

// MayPersist reports whether symbol is in a third-party library that is not known
// to only log, encode or serve.
func MayPersist(symbol string) bool {
	l := strings.ToLower(strings.TrimLeft(symbol, "(*"))
	host, _, path := strings.Cut(l, "/")
	return path && strings.Contains(host, ".") && !ContainsAny(l, "log", "zap", "otel", "opentelemetry", "opentracing", "prometheus", "sentry", "json", "proto", "msgpack", "uuid", "errors",
		"websocket", "melody", "socket", "gin-gonic", "fiber", "echo", "graphql", "golang.org/x/", "nats", "redis", "cloudevents")
}

// IsSignatureCheckName reports whether a callee's name suggests signature
// verification.
func IsSignatureCheckName(text string) bool {
	l := strings.ToLower(text[strings.LastIndexByte(text, '.')+1:])
	return l == "verify" || ContainsAny(l, "parsenotify", "parsewebhook") || ContainsAny(l, "signature") && ContainsAny(l, "verify", "check", "valid")
}

// IsPaymentCallbackName reports whether the names suggest a payment provider's
// notification, which is retried until it succeeds.
func IsPaymentCallbackName(name, owner string) bool {
	return ContainsAny(name, "notif", "notify", "callback", "ipn") &&
		ContainsAny(name+owner, "pay", "midtrans", "xendit", "momo", "doku", "mollie", "stripe", "transaction", "deposit", "topup", "billing", "invoice")
}

// IsNotificationName matches names such as SendImageNotification and NotifyUser.
// The plural is excluded because it usually names a batch or queue.
func IsNotificationName(name string) bool {
	l := strings.ToLower(name)
	if strings.HasSuffix(l, "notification") || strings.Contains(l, "notificationmessage") || strings.Contains(l, "notificationevent") {
		return true
	}
	return slices.ContainsFunc(noticeWords(), func(word string) bool { return strings.Contains(l, word) })
}

func noticeWords() []string {
	return []string{"notifytouser", "notifyuser", "notifyadmin", "chatrobot", "wechatrobot", "slack", "telegram", "discord", "webpush"}
}

// NoticePackages returns the names of packages that only send user notifications.
func NoticePackages() []string {
	return []string{"notification", "notifications"}
}

// NoReturn reports whether f terminates the program or goroutine, judging by its
// package and name.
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

// HasErrorName reports whether the name of n suggests an error type.
func HasErrorName(n *types.Named) bool {
	name := n.Obj().Name()
	return strings.HasSuffix(name, "Error") || strings.HasSuffix(name, "Err")
}

// CallsAny reports whether the files call a function or method with one of the
// names. Very common method names are ignored.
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

// IsNoOpType reports whether the name or package of a type suggests an in-memory or
// no-op implementation.
func IsNoOpType(t string) bool {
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
