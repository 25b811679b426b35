package catalog

import (
	"regexp"
	"slices"
	"strings"
)

// This file describes libraries that have no effect on a database or broker, but whose
// calls shape the analysis: web frameworks, loggers, errors, configuration and metrics.

func oneOf(name string, names ...string) bool { return slices.Contains(names, name) }

func containsAny(s string, parts ...string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(s, part) })
}

// IsRequestType reports whether the named type is an incoming HTTP request or its context.
func IsRequestType(importPath, name string) bool {
	switch name {
	case "Request":
		return importPath == "net/http" || strings.Contains(importPath, "go-restful")
	case "Context":
		return containsAny(importPath, "/gin", "/echo", "/iris", "/fiber", "/beego", "/goframe", "/ghttp")
	case "Ctx":
		return strings.Contains(importPath, "/fiber")
	case "RequestCtx":
		return strings.HasSuffix(importPath, "/fasthttp")
	case "RequestContext":
		return strings.Contains(importPath, "/hertz")
	case "APIGatewayProxyRequest", "APIGatewayV2HTTPRequest", "APIGatewayWebsocketProxyRequest", "ALBTargetGroupRequest", "LambdaFunctionURLRequest":
		return strings.HasSuffix(importPath, "aws-lambda-go/events")
	}
	return false
}

// IsRPCOption reports whether a variadic parameter of the given type marks a remote call.
func IsRPCOption(typ string) bool { return strings.HasSuffix(typ, "google.golang.org/grpc.CallOption") }

// IsOAuthFunc reports whether the function is part of an OAuth login.
func IsOAuthFunc(symbol string) bool { return strings.HasPrefix(symbol, "golang.org/x/oauth2.") }

// ReflectsOnMethods reports whether a function looks up methods by reflection, or belongs
// to a framework that does.
func ReflectsOnMethods(importPath, name string) bool {
	if importPath == "reflect" {
		return oneOf(name, "Method", "MethodByName", "NumMethod")
	}
	return importPath == "net/rpc" || containsAny(importPath, "/beego", "/rpcx", "/gogf/")
}

// IsLogEntry reports whether the type with the qualified name is the entry of a chaining
// logger, as in log.Fatal().Msg(text).
func IsLogEntry(qualified string) bool {
	return oneOf(qualified, "github.com/rs/zerolog.Event", "github.com/phuslu/log.Entry")
}

// StartsFatalEntry reports whether the method starts a log entry that ends the goroutine.
func StartsFatalEntry(method string) bool { return oneOf(method, "Fatal", "Panic") }

// LogsAndPanics reports whether a function or method of a logging library panics.
func LogsAndPanics(importPath, name string) bool {
	return oneOf(name, "Panic", "Panicf", "Panicln", "Panicw") &&
		oneOf(importPath, "log", "go.uber.org/zap", "github.com/sirupsen/logrus", "github.com/golang/glog", "k8s.io/klog", "k8s.io/klog/v2")
}

// CreatesError reports whether a package-level function returns a new error.
func CreatesError(importPath, name string) bool {
	switch importPath {
	case "errors":
		return name == "New"
	case "fmt":
		return name == "Errorf"
	case "github.com/pkg/errors":
		return oneOf(name, "New", "Errorf")
	case "google.golang.org/grpc/status":
		return oneOf(name, "Error", "Errorf")
	}
	return false
}

// JoinsErrors reports whether a function returns an error if any of its arguments is one.
func JoinsErrors(fullName string) bool {
	return oneOf(fullName, "errors.Join", "go.uber.org/multierr.Append", "go.uber.org/multierr.Combine")
}

// OnlyGeneratesCalls reports whether a dependency injection library generates code that
// calls the functions passed to it, instead of calling them.
func OnlyGeneratesCalls(importPath string) bool { return importPath == "github.com/google/wire" }

var (
	settingsLibrary = regexp.MustCompile(`(conf|config|configor|env|envdecode|viper|koanf|yaml|toml|kong|go-flags)([./]v\d+)?$`)
	gaugeFunc       = regexp.MustCompile(`^expvar\.(New|Publish)|(prometheus|metric|statsd|tally).*\.\w*(Gauge|UpDownCounter|Histogram|NewDesc|BuildFQName)\w*$`)
)

// ReadsSettings reports whether a package reads configuration.
func ReadsSettings(importPath string) bool { return settingsLibrary.MatchString(importPath) }

// IsGaugeFunc reports whether a function of a metrics library creates or sets a value that
// can fall.
func IsGaugeFunc(symbol string) bool { return gaugeFunc.MatchString(symbol) }

// IsMetricNamePart reports whether a field of a metric's options is part of its name.
func IsMetricNamePart(field string) bool { return oneOf(field, "Namespace", "Subsystem", "Name") }
