package catalog

import (
	"regexp"
	"slices"
	"strings"
)

// This file describes libraries that have no effect on a database or broker, but whose
// calls shape the analysis: web frameworks, loggers, errors, configuration and metrics.

func oneOf(name string, names ...string) bool { return slices.Contains(names, name) }

// IsControllerType reports whether the named type is the base of controllers that a framework
// creates for each request.
func IsControllerType(importPath, name string) bool {
	return name == "Controller" && controllerFrameworks.Has(importPath)
}

// AbortsRequest reports whether a method sends the status in its first argument, which may be a
// string, and then ends the handler by a panic that the framework recovers.
func AbortsRequest(method Symbol) bool {
	return oneOf(method.Name, "Abort", "CustomAbort") && oneOf(method.Type, "Controller", "Context") && strings.Contains(method.Package, "/beego")
}

// IsRequestType reports whether the named type is an incoming HTTP request or its context.
func IsRequestType(importPath, name string) bool {
	switch name {
	case "Request":
		return requestFrameworks.Has(importPath)
	case "Context":
		return contextFrameworks.Has(importPath)
	case "Ctx":
		return strings.Contains(importPath, "/fiber")
	case "RequestCtx":
		return strings.HasSuffix(importPath, "/fasthttp")
	case "RequestContext":
		return strings.Contains(importPath, "/hertz")
	}
	return gatewayRequests.Has(name) && LambdaEvents.Has(importPath)
}

// ReflectsOnMethods reports whether a function looks up methods by reflection, or belongs
// to a framework that does.
func ReflectsOnMethods(importPath, name string) bool {
	if importPath == "reflect" {
		return oneOf(name, "Method", "MethodByName", "NumMethod")
	}
	return reflectingFrameworks.Has(importPath)
}

// OnlyPrints reports whether a function of the standard library at most logs, or builds a text or an error.
func OnlyPrints(fn Symbol) bool {
	return printingPackages.Has(fn.Package) && !strings.HasPrefix(fn.Name, "Fprint")
}

// LogsAndExits reports whether a function or method of a logging library exits or panics.
func LogsAndExits(importPath, name string) bool {
	return (strings.HasPrefix(name, "Fatal") || strings.HasPrefix(name, "Panic")) && exitingLoggers.Has(importPath)
}

var (
	settingsLibrary = regexp.MustCompile(`(conf|config|configor|env|envdecode|viper|koanf|yaml|toml|kong|go-flags)([./]v\d+)?$`)
	gaugeFunc       = regexp.MustCompile(`^expvar\.(New|Publish)|(prometheus|metric|statsd|tally).*\.\w*(Gauge|UpDownCounter|Histogram|NewDesc|BuildFQName)\w*$`)
)

// ReadsSettings reports whether a package reads configuration.
func ReadsSettings(importPath string) bool { return settingsLibrary.MatchString(importPath) }

// IsGaugeFunc reports whether a function of a metrics library creates or sets a value that
// can fall.
func IsGaugeFunc(symbol string) bool { return gaugeFunc.MatchString(symbol) }

// IsUUIDNamespace reports whether a variable of the named package is a standard namespace for name-based UUIDs.
func IsUUIDNamespace(pkgName, name string) bool {
	return pkgName == "uuid" && oneOf(strings.ToLower(name), "namespacedns", "namespaceurl", "namespaceoid", "namespacex500")
}

// ParsesUUID reports whether a function returns the UUID that its argument spells.
func ParsesUUID(fn Symbol) bool {
	return strings.Contains(fn.Package, "uuid") && oneOf(fn.Name, "MustParse", "FromStringOrNil")
}
