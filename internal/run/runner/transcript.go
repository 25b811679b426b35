package runner

import (
	"context"
	"fmt"

	"github.com/deliverylint/deliverylint/internal/base/cache"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	evaluator "github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// This file lets a run on a change reuse the evaluator's answers about the code that is unchanged.
// Each answer names the code that it depends on, so those of any earlier run will do, and the
// outcome is that of a run without them.

// transcripts holds the evaluator's latest answers for each module and its settings.
type transcripts map[string]*evaluator.Transcript

// transcribe gives the program the earlier answers for j. The function that it returns keeps the
// new ones, and must be called after the rules have ended.
func (out *Result) transcribe(ctx context.Context, cfg Config, j job, set *settings.Settings, program *engine.Result) (save func()) {
	if isOnChange := cfg.Compare != "" || cfg.cache != nil && (cfg.NewFrom != "" || cfg.Changed); !isOnChange {
		return func() {}
	}
	key := fmt.Sprintf("%q %x", j.dir, set.Digest())
	earlier := out.transcripts[key]
	if earlier == nil {
		earlier = cache.Get[evaluator.Transcript](cfg.cache, key)
	}
	program.Outcomes.Transcribe(earlier)
	return func() {
		// A rule may still be running, and the next change is closer to the work tree than to a base.
		if ctx.Err() != nil || cfg.reverted != nil {
			return
		}
		if out.transcripts == nil {
			out.transcripts = transcripts{}
		}
		out.transcripts[key] = program.Outcomes.Transcript()
		cache.Put(cfg.cache, key, out.transcripts[key])
	}
}
