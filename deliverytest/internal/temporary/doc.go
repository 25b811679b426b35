// Package temporary gives a server a home that ends with the test program, however that ends. It needs Unix.
//
// Tests have no hook for the end of their program, and a killed one runs none. So a
// shell waits for the end of a pipe that only this program can write to, and then stops
// the server and removes its directory. If that shell is killed too, a later test
// removes the directory, which it finds unlocked.
package temporary
