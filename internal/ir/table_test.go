package ir_test

import (
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/internal/ir"
)

func TestCompareTables(t *testing.T) {
	mapped := func(table, model string) ir.TableID {
		return ir.NewTableID(ir.TableName{By: ir.ByConstant, Text: table}, model)
	}
	model := func(name string) ir.TableID { return ir.NewTableID(ir.TableName{By: ir.ByModel, Text: name}, name) }
	setting := func(key string) ir.TableID { return ir.NewTableID(ir.TableName{By: ir.BySetting, Text: key}, "Row") }
	tests := []struct {
		a, b ir.TableID
		want ir.Sameness
	}{
		{ir.TableNamed("job"), ir.TableNamed("jobs"), ir.OtherTable},
		{mapped("pets", "Entity"), mapped("outgoing", "Entity"), ir.OtherTable},
		{mapped("pets", "Entity"), model("Entity"), ir.OtherTable},
		{mapped("pets", "Entity"), ir.TableNamed("pets"), ir.SameTable},
		{model("Category"), ir.TableNamed("categories"), ir.SameTable},
		{model("Job"), ir.TableNamed("job"), ir.LikelySame},
		{setting("a.table"), setting("a.table"), ir.SameTable},
		{setting("a.table"), setting("b.table"), ir.LikelySame},
		{ir.TableLike("OrderRecord"), ir.TableNamed("order_records"), ir.LikelySame},
		{ir.TableLike("Order"), ir.TableLike("Order"), ir.LikelySame},
		{ir.TableLike("Order"), ir.TableNamed("shop_orders"), ir.PossiblySame},
		{ir.TableLike("Order"), ir.TableNamed("users"), ir.UnlikelySame},
		{setting("a.table"), ir.TableNamed("users"), ir.UnlikelySame},
		{model("Payment"), model("PaymentRecord"), ir.OtherTable},
		{model("PaymentRecord"), ir.TableNamed("payments"), ir.PossiblySame},
		{model("Order"), ir.TableNamed("order_items"), ir.OtherTable},
		{model("Order"), ir.TableNamed("shop_orders"), ir.PossiblySame},
		{model("Person"), ir.TableNamed("people"), ir.PossiblySame},
		{ir.NewTableID(ir.ConstantName("public", "users"), ""), ir.TableNamed("users"), ir.SameTable},
		{ir.NewTableID(ir.ConstantName("audit", "users"), ""), ir.TableNamed("users"), ir.LikelySame},
		{ir.TableID{}, ir.TableNamed("users"), ir.PossiblySame},
	}
	for _, test := range tests {
		if ab, ba := test.a.Compare(test.b), test.b.Compare(test.a); ab != test.want || ba != test.want {
			t.Errorf("%v and %v: got %d and %d, want %d", test.a, test.b, ab, ba, test.want)
		}
		if must, may := test.a.MustBe(test.b), test.a.MayBe(test.b); must != (test.want == ir.SameTable) || may != (test.want != ir.OtherTable) {
			t.Errorf("%v and %v: MustBe is %t, and MayBe is %t", test.a, test.b, must, may)
		}
		var m ir.TableMap[int]
		m.Add([]ir.TableID{test.a}, 1)
		if found := slices.Contains(m.Find([]ir.TableID{test.b}), 1); found != test.a.IsLikely(test.b) {
			t.Errorf("%v is found under %v: %t", test.a, test.b, found)
		}
	}
}

func TestTableSet(t *testing.T) {
	entity := func(table string) ir.TableID {
		return ir.NewTableID(ir.TableName{By: ir.ByConstant, Text: table}, "Entity")
	}
	var set ir.TableSet
	set.Add(entity("pets"))
	set.Add(ir.TableNamed("categories"))
	for _, test := range []struct {
		table ir.TableID
		want  bool
	}{
		{ir.TableNamed("pets"), true},
		{ir.TableLike("Entity"), true},
		{ir.TableLike("Category"), true},
		{entity("owners"), false},
		{ir.TableNamed("pet"), false},
		{ir.TableID{}, false},
	} {
		if got := set.Has(test.table); got != test.want {
			t.Errorf("Has(%v) = %t, want %t", test.table, got, test.want)
		}
	}
	if set.Add(ir.TableID{}); !set.Has(ir.TableID{}) || set.Has(ir.TableNamed("users")) {
		t.Error("an unknown member must match only an unknown table")
	}
}
