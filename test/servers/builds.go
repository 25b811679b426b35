package servers

import "os"

// SpeedUpBuilds sets the environment of a test binary that builds many programs. The linker
// omits debugging information, and the compiler and the linters collect garbage less often.
// Neither changes the keys of compiled packages in the build cache.
func SpeedUpBuilds() {
	os.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -ldflags=-s")
	os.Setenv("GOGC", "800")
	os.Setenv("GOMEMLIMIT", "2GiB")
}
