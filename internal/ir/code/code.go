// Package code defines the instructions that package outcome evaluates.
//
// An effect graph keeps only calls, errors and bools. To follow a failure through an enum, a
// field or a list, the evaluator needs the whole function. The SSA form is too large to keep and
// cannot be stored in a fact, so each function also has a packed copy of it without types.
package code

import "encoding/binary"

// An Instr is an instruction. Its index in the function names the value that it computes.
type Instr struct {
	Op   Op
	N    int
	Name string
	// Args holds the indices of the operands.
	Args []int
	// Results holds the class of the value, or of each value of a tuple.
	Results []Class
	// Node is the ID of the corresponding node of the effect graph, or -1.
	Node int
}

// Class returns the class of the only result of in, or Data.
func (in *Instr) Class() Class {
	if len(in.Results) != 1 {
		return Data
	}
	return in.Results[0]
}

// A Class is a group of types.
type Class byte

// The classes.
const (
	Data Class = iota // a struct, array or floating-point number
	Bool
	Int
	String
	Error
	Context
	Func
	CancelFunc
	Map
	Chan
	Ref // any other pointer, slice or interface
)

// An Op is the operation of an instruction.
type Op byte

// The operations. A function consists of its parameters, its captured variables, its blocks and
// its constants, in that order. The comments call the operands x, y and z.
const (
	Other   Op = iota // an operation that is not modeled
	Nothing           // takes the place of dead code
	Param
	Free
	Block // starts a block; Args holds the indices of the successor blocks

	Zero
	Number   // N, which is 1 for true
	Text     // Name
	Function // the function with the symbol Name
	Global   // the address of the variable Name; x is its initial value, if that is a literal of constants
	// These occur only as such a value, after their parts.
	MapLiteral  // {x: y, ...}
	ListLiteral // {x, y, ...}
	Opaque      // the constant Name, of another type

	Sentinel  // the error in the variable Name; x is its message if errors.New made it
	Phi       // has one operand for each predecessor
	Copy      // x
	Alloc     // a new variable
	MakeSlice // a new slice of length x; N is 1 if that is its capacity
	MakeMap
	MakeChan  // a new channel of capacity x
	Closure   // the function x with the bindings y...
	Box       // x as an interface with the dynamic type Name; N is 1 if it may have methods without code
	Assert    // x.(Name); N is 1 for an interface, and Name then lists its methods
	Field     // field or result N of x, which is called Name
	FieldAddr // the same for the address x
	Index     // x[y] for an array
	IndexAddr // &x[y]
	Slice     // x[y:z]; z is absent for the rest of a slice, and N is 1 if it has no spare capacity
	Lookup    // x[y] for a map
	Load      // *x
	Not       // !x
	Binary    // x op y, where N is the token of op
	Range     // an iterator over the map x
	Next      // advances the iterator x

	Store     // *x = y
	MapUpdate // x[y] = z
	Send      // x <- y
	Receive   // <-x, where the text y names the type of the elements
	Select    // has two operands like Send or Receive for each s or r in Name; N is 1 if it blocks

	// These call the function x with y..., or, if N is 1, a method of the interface x.
	// Name is the full name of a static callee, interface method or built-in function.
	Call
	Go
	Defer

	RunDefers
	If // takes the first successor if x holds
	Return
	Panic
	Exit // ends the program or goroutine with a call of Name
)

// A Body is the packed form of a function. The zero value means that there is no code.
type Body struct {
	Packed string
	Names  []string
	// Recover is the index of the block that runs after a recovered panic, or 0.
	Recover int
}

// Pack returns the body with the given instructions.
func Pack(instrs []Instr) Body {
	var body Body
	buf := binary.AppendVarint(make([]byte, 0, 10*len(instrs)), int64(len(instrs)))
	put := func(numbers ...int) {
		for _, n := range numbers {
			buf = binary.AppendVarint(buf, int64(n))
		}
	}
	names := map[string]int{}
	number := func(name string) int {
		if name == "" {
			return 0
		}
		n, ok := names[name]
		if !ok {
			body.Names = append(body.Names, name)
			n, names[name] = len(body.Names), len(body.Names)
		}
		return n
	}
	for i := range instrs {
		in := &instrs[i]
		put(int(in.Op), in.N, in.Node, number(in.Name), len(in.Args))
		put(in.Args...)
		put(len(in.Results))
		for _, class := range in.Results {
			put(int(class))
		}
	}
	body.Packed = string(buf)
	return body
}

// Unpack returns the instructions of b.
func (b Body) Unpack() []Instr {
	buf := []byte(b.Packed)
	get := func() int {
		n, size := binary.Varint(buf)
		buf = buf[size:]
		return int(n)
	}
	instrs := make([]Instr, get())
	for i := range instrs {
		in := &instrs[i]
		in.Op, in.N, in.Node = Op(get()), get(), get()
		if name := get(); name > 0 {
			in.Name = b.Names[name-1]
		}
		for range get() {
			in.Args = append(in.Args, get())
		}
		for range get() {
			in.Results = append(in.Results, Class(get()))
		}
	}
	return instrs
}
