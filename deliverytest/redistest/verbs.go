package redistest

import (
	"errors"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file classifies Redis commands, and replaces the commands that must not reach the server.

// A role classifies a Redis command by what it does, such as reading or writing keys. The role
// decides which faults the command can get.
type role int

const (
	// housekeeping is the role of a command that neither reads nor writes data, such as PING or
	// SELECT. Such a command gets no fault.
	housekeeping role = iota

	// query is the role of a command that only reads keys.
	query

	// write is the role of a command that may change keys.
	write

	// publish is the role of PUBLISH and SPUBLISH, which send a message.
	publish

	// tasking is the role of a command of the library asynq.
	tasking

	// produce is the role of XADD if streams are topics. The roles acknowledge, consume and manage
	// also occur only then.
	produce

	// acknowledge is the role of XACK.
	acknowledge

	// consume is the role of a command that reads or claims the entries of a consumer group, or lists its
	// consumers.
	consume

	// manage is the role of a command that changes a stream and gets no fault, such as XGROUP or XDEL.
	manage

	// unsupported is the role of a command that ends the run with an error, such as BLPOP.
	unsupported
)

// usesData reports whether a command with the role r reads or writes keys, or publishes to a channel.
func (r role) usesData() bool { return r == query || r == write || r == publish }

// A cmd is a client's Redis command, as the proxy has classified it.
type cmd struct {
	// words holds the verb and the arguments that the server gets. They differ from the client's
	// words if the proxy has substituted the command.
	words []string

	// verb is the first word that the client has sent, in upper case.
	verb string

	// role says whether the command reads, writes, publishes, touches no data, or is unsupported.
	role role

	// db is the number of the database in which the command runs.
	db int

	// keys holds the keys that the command names.
	keys []key

	// group names the stream, and any consumer group, of a command that treats a stream as a topic.
	// It is zero for XREADGROUP, which may name several.
	group group

	// isStopped is true for an XADD whose entry the test option StopAt keeps from the consumers.
	isStopped bool

	// whyUnsupported is the error message for a command whose role is unsupported.
	whyUnsupported string
}

var (
	// brokerVerbs lists the commands that use Redis as a message broker in a way that is not supported.
	brokerVerbs = strings.Fields(`BLPOP BRPOP BRPOPLPUSH BLMOVE BLMPOP BZPOPMIN BZPOPMAX BZMPOP
		XREAD XACKDEL SUBSCRIBE PSUBSCRIBE SSUBSCRIBE`)

	// forbidden matches the commands that could affect anything outside the run, or would break the
	// proxy. The client gets an error for them, and also for any command that the server flags as
	// "admin".
	forbidden = regexp.MustCompile(`^(?:SHUTDOWN|REPLICAOF|SLAVEOF|FAILOVER|MIGRATE|MODULE|DEBUG|ACL|SWAPDB|WAITAOF|` +
		`CONFIG (?:SET|REWRITE)|CLIENT (?:KILL|PAUSE|REPLY)|SCRIPT DEBUG)\b`)

	// tuning matches the names of settings that a service may change with CONFIG SET when it
	// starts, and that do not matter in a test. The proxy replies OK without changing the setting.
	tuning = regexp.MustCompile(`(?i)^(?:maxmemory.*|notify-keyspace-events|timeout|tcp-keepalive|slowlog-.*)$`)
)

// asBroker is the format of the error message for one of the brokerVerbs. The argument names the command.
const asBroker = "the service consumes messages with %s, which is not supported. " +
	"Redis is supported as a broker only for asynq, and for streams with XREADGROUP and XACK. " +
	"Test the service's handler in process, and replace its publisher by a fake that calls Process.Publish"

// errStreamInScript is the error for a Lua script that uses a stream which is a topic.
var errStreamInScript = errors.New("the service uses a stream in a Lua script, which is not supported if streams are topics. " +
	"A transaction with MULTI is supported")

// parse classifies the command with the given verb and arguments. db is the database that the
// client has selected, and addr is the address of the client's proxy.
func (s *server) parse(words []string, db int, addr *net.TCPAddr) (c cmd, err error) {
	c = cmd{words: words, verb: strings.ToUpper(words[0]), db: db}
	switch other := substitute(words, addr); {
	case s.hasStreams.Load() && streamRoles[c.verb] != housekeeping:
		c = c.asStreamCommand()
	case s.hasStreams.Load() && c.verb == "XINFO" && len(words) == 4 && strings.EqualFold(words[1], "CONSUMERS"):
		c.role, c.group = consume, group{key{db, words[2]}, words[3]}
	case slices.Contains(groupVerbs, c.verb):
		c = c.refused(fmt.Sprintf(needsStreams, c.verb))
	case slices.Contains(brokerVerbs, c.verb):
		c = c.refused(fmt.Sprintf(asBroker, c.verb))
	case c.verb == "SENTINEL":
		c = c.refused("a client uses Redis as a Sentinel, which is not supported. " +
			"Give it redistest.Addr as the address of a single server")
	case other != nil:
		c.words = other
	case c.verb == "CLIENT", c.verb == "CONFIG":
		// CLIENT and CONFIG are forwarded without faults. The proxy does not ask the server for
		// their flags, because Redis 6 flags all of their subcommands as "admin".
	case c.verb == "PUBLISH" || c.verb == "SPUBLISH":
		if len(words) == 3 {
			c.role = publish
		}
	default:
		s.mu.Lock()
		defer s.mu.Unlock()
		err = s.lookUp(&c)
		if c.isScript() && slices.ContainsFunc(c.keys, func(k key) bool { return s.streams[k] != nil }) {
			c = c.refused(errStreamInScript.Error())
		}
	}
	if c.isOfAsynq() {
		c = c.asAsynq()
	}
	return c, err
}

// refused returns c as an unsupported command, with the given error message.
func (c cmd) refused(why string) cmd {
	c.role = unsupported
	c.whyUnsupported = why
	return c
}

// lookUp asks the server for the flags and the keys of the command c, and sets c.role and c.keys.
// It replaces an administrative command by a script that returns an error. The caller must hold
// s.mu.
func (s *server) lookUp(c *cmd) error {
	flags, isKnown := s.flags[c.verb]
	if !isKnown {
		info, err := s.admin.do("COMMAND", "INFO", c.verb)
		if err != nil {
			return err
		}
		// The reply to COMMAND INFO holds one description of the command, whose third element lists
		// the flags. For an unknown verb, the description is null.
		if len(info.items) == 1 && len(info.items[0].items) > 2 {
			flags = info.items[0].items[2].texts()
		}
		s.flags[c.verb] = flags
	}
	switch {
	case slices.Contains(flags, "admin"):
		c.words = denial(c.verb)
		return nil
	case slices.Contains(flags, "readonly"), c.isScript() && strings.HasSuffix(c.verb, "_RO"):
		c.role = query
	case slices.Contains(flags, "write"), c.isScript():
		c.role = write
	default:
		return nil
	}
	// For a command without keys, the reply is an error, which has no elements.
	names, err := s.admin.ask(append([]string{"COMMAND", "GETKEYS"}, c.words...)...)
	for _, name := range names.texts() {
		c.keys = append(c.keys, key{c.db, name})
	}
	return err
}

// substitute returns the command that the server gets in place of the client's command words, or
// nil if the command is forwarded unchanged. For example, AUTH always succeeds, and SHUTDOWN always
// fails. Most substitutes are Lua scripts that return a fixed reply, so that in a transaction the
// server queues them and includes their replies in the reply to EXEC. addr is the address of the
// client's proxy.
func substitute(words []string, addr *net.TCPAddr) []string {
	switch head := strings.ToUpper(strings.Join(words[:min(2, len(words))], " ")); {
	case strings.HasPrefix(head, "AUTH "), head == "READONLY", head == "READWRITE",
		head == "CONFIG SET" && len(words) == 4 && tuning.MatchString(words[2]):
		return respondWith(`redis.status_reply('OK')`)
	case strings.HasPrefix(head, "HELLO ") && len(words) >= 5:
		at := slices.IndexFunc(words[:len(words)-2], func(w string) bool { return strings.EqualFold(w, "AUTH") })
		if at > 0 {
			return slices.Concat(words[:at], words[at+3:])
		}
	case strings.HasPrefix(head, "WAIT "): // Reply as if the requested number of replicas had the data.
		return respondWith(`tonumber(ARGV[1])`, words[1])
	case slices.Equal(words, []string{"cluster", "slots"}):
		// Reply to CLUSTER SLOTS with the proxy as the only node, because the cluster client of
		// go-redis needs a node. Only go-redis's lower-case spelling gets this reply. The client
		// library rueidis sends the command in upper case, and concludes from the server's error
		// that there is no cluster.
		return respondWith(`{{0, 16383, {ARGV[1], tonumber(ARGV[2]), 'deliverytest'}}}`,
			addr.IP.String(), strconv.Itoa(addr.Port))
	case forbidden.MatchString(head):
		return denial(forbidden.FindString(head))
	}
	return nil
}

// respondWith returns an EVAL command whose reply is the value of a Lua expression. The expression
// can refer to args as ARGV.
func respondWith(expression string, args ...string) []string {
	return append([]string{"EVAL", "return " + expression, "0"}, args...)
}

// denial returns an EVAL command that replies with an error such as "SHUTDOWN is not allowed". what
// is the name of the forbidden command.
func denial(what string) []string {
	return respondWith(`redis.error_reply(ARGV[1])`,
		"ERR deliverytest: "+what+" is not allowed, since a test may change only the keys of its run")
}

// isScript reports whether c runs a Lua script or a Redis function.
func (c cmd) isScript() bool {
	return slices.Contains([]string{"EVAL", "EVALSHA", "FCALL"}, strings.TrimSuffix(c.verb, "_RO"))
}

// dbAfter returns the number of the database that is selected after c has run. It predicts whether
// a SELECT succeeds, because a command that is queued in a transaction has no reply yet.
func (c cmd) dbAfter() int {
	if c.verb != "SELECT" || len(c.words) != 2 {
		return c.db
	}
	db, _ := strconv.Atoi(c.words[1])
	isCanonical := strconv.Itoa(db) == c.words[1]
	exists := 0 <= db && db < databases
	if !isCanonical || !exists { // The server rejects such a SELECT, even "SELECT 03".
		return c.db
	}
	return db
}

// takesKey reports whether c sets a key only if the key does not exist, as SETNX and SET NX do.
// That is how a client takes a lock.
func (c cmd) takesKey() bool {
	isNX := func(word string) bool { return strings.EqualFold(word, "NX") }
	return len(c.keys) == 1 && (c.verb == "SETNX" ||
		c.verb == "SET" && len(c.words) > 3 && slices.ContainsFunc(c.words[3:], isNX))
}

// use returns how c has used a key that c names but has not changed: contested if c is a write,
// such as a failed SET NX, and read otherwise.
func (c cmd) use() use {
	if c.role == write {
		return contested
	}
	return read
}
