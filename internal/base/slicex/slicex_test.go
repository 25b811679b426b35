package slicex

import (
	"reflect"
	"slices"
	"strconv"
	"testing"
)

func TestMap(t *testing.T) {
	if got := Map([]int{1, 2}, strconv.Itoa); !slices.Equal(got, []string{"1", "2"}) {
		t.Errorf("Map = %q", got)
	}
	if Map(nil, strconv.Itoa) == nil {
		t.Error("Map returned nil")
	}
}

func isOdd(n int) bool { return n%2 == 1 }

func TestCount(t *testing.T) {
	if got := Count([]int{1, 2, 3}, isOdd); got != 2 {
		t.Errorf("Count = %d, want 2", got)
	}
}

func TestGroupKeepsOrder(t *testing.T) {
	if got, want := Group([]int{3, 4, 1, 2}, isOdd), [][]int{{3, 1}, {4, 2}}; !reflect.DeepEqual(got, want) {
		t.Errorf("Group = %v, want %v", got, want)
	}
}

func TestAppendNew(t *testing.T) {
	if got, want := AppendNew([]int{2, 1}, 3, 1, 3, 0), []int{2, 1, 3, 0}; !slices.Equal(got, want) {
		t.Errorf("AppendNew = %v, want %v", got, want)
	}
}
