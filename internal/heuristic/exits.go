package heuristic

import "go/types"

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
