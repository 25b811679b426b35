package rewrite

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
)

func TestAnyContext(t *testing.T) {
	const gomock, testify = "go.uber.org/mock/gomock", "github.com/stretchr/testify/mock"
	for _, c := range []struct{ library, before, after string }{
		{gomock, `ctx := f(); m.EXPECT().Add(ctx, 1); m.EXPECT().Get(ctx)`, `ctx := f(); m.EXPECT().Add(gomock.Any(), 1); m.EXPECT().Get(ctx)`},
		{testify, `m.On("Add", context.TODO(), 1); run(context.TODO())`, `m.On("Add", mock.Anything, 1); run(context.TODO())`},
		{gomock, `m.EXPECT().Add(hasTenant(), 1)`, `m.EXPECT().Add(hasTenant(), 1)`},
		{gomock, `ctx := f(); m.EXPECT().Add(ctx)`, `ctx := f(); m.EXPECT().Add(ctx)`},
		{gomock + `"; import "` + testify, `c := f(c); m.On("Add", c); m.EXPECT().Add(c)`, `c := f(c); m.On("Add", mock.Anything); m.EXPECT().Add(gomock.Any())`},
		{"testing", `ctx := f(); m.On("Add", ctx); run(ctx)`, `ctx := f(); m.On("Add", ctx); run(ctx)`},
	} {
		head := `package p; import "` + c.library + `"; func test() {`
		text := []byte(head + c.before + "}")
		if got, _ := edit.Apply(text, anyContext(text, []string{"Add"})); string(got) != head+c.after+"}" {
			t.Errorf("got %s, want %s", got[len(head):], c.after)
		}
	}
}
