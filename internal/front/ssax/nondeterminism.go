package ssax

import (
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// IsNondeterministic reports whether f returns a different value on every call,
// such as a random ID or the current time.
func IsNondeterministic(f *types.Func) bool {
	if f == nil || f.Pkg() == nil {
		return false
	}
	path, name := f.Pkg().Path(), f.Name()
	switch path {
	case "time":
		return name == "Now" || name == "Since" || name == "Until"
	case "math/rand", "math/rand/v2", "crypto/rand":
		return true
	}
	base := path[strings.LastIndexByte(path, '/')+1:]
	if strings.HasPrefix(base, "v") && len(base) <= 3 { // a major version
		base = strings.TrimSuffix(path, "/"+base)
		base = base[strings.LastIndexByte(base, '/')+1:]
	}
	switch strings.TrimSuffix(strings.TrimPrefix(base, "go-"), "-go") {
	case "uuid", "go.uuid", "uuid.go":
		// Name-based UUIDs (versions 3 and 5) are deterministic.
		return strings.HasPrefix(name, "New") && !strings.Contains(name, "V3") && !strings.Contains(name, "V5") &&
			!strings.Contains(name, "MD5") && !strings.Contains(name, "SHA1") && !strings.Contains(name, "Hash") || name == "GenerateUUID"
	case "ulid":
		return name == "Make" || name == "New" || name == "MustNew" || name == "Now"
	case "xid", "ksuid", "shortuuid", "cuid", "cuid2", "typeid":
		return strings.HasPrefix(name, "New") || name == "Generate"
	case "nanoid", "snowflake", "sonyflake":
		return name == "New" || name == "Must" || name == "Generate" || name == "NextID"
	case "primitive", "bson":
		return name == "NewObjectID"
	case "watermill":
		return name == "NewUUID" || name == "NewShortUUID" || name == "NewULID"
	}
	return heuristic.RandomFunc.Matches(name)
}

// IsSaltedDigest reports whether c hashes data that always contains a nondeterministic value:
//
//	sha256.Sum256([]byte(id + time.Now().String()))
//
// The result is as good as random, whatever else went into it.
func IsSaltedDigest(c *ssa.CallCommon) bool {
	f := CalledFunc(c)
	if f == nil {
		return false
	}
	switch f.Pkg().Path() {
	case "crypto/md5", "crypto/sha1", "crypto/sha256", "crypto/sha3", "crypto/sha512":
		return strings.HasPrefix(f.Name(), "Sum") && slices.ContainsFunc(c.Args, alwaysVaries)
	case "github.com/google/uuid":
		return (f.Name() == "NewSHA1" || f.Name() == "NewMD5") && slices.ContainsFunc(c.Args, alwaysVaries)
	}
	return false
}

// alwaysVaries reports whether v contains a nondeterministic value on every path. It does not
// follow operations that may round one, such as the formatting of a time as a date.
func alwaysVaries(v ssa.Value) bool {
	switch v := Unbox(v).(type) {
	case *ssa.Convert:
		return alwaysVaries(v.X)
	case *ssa.BinOp:
		return v.Op == token.ADD && (alwaysVaries(v.X) || alwaysVaries(v.Y))
	case *ssa.Slice:
		elements, _ := VariadicArgs(v)
		return slices.ContainsFunc(elements, alwaysVaries)
	case *ssa.Call:
		f := CalledFunc(&v.Call)
		return f != nil && (IsNondeterministic(f) || keepsArguments(f) && slices.ContainsFunc(v.Call.Args, alwaysVaries))
	}
	return false
}

// keepsArguments reports whether f only converts or joins its receiver and arguments.
func keepsArguments(f *types.Func) bool {
	switch f.FullName() {
	case "fmt.Sprint", "fmt.Sprintf", "fmt.Appendf", "strings.Join", "strconv.Itoa", "strconv.FormatInt",
		"(time.Time).UTC", "(time.Time).String", "(time.Time).Unix", "(time.Time).UnixMilli",
		"(time.Time).UnixMicro", "(time.Time).UnixNano", "(github.com/google/uuid.UUID).String":
		return true
	}
	return false
}
