package op

import "fmt"

// UUID formats the first 16 bytes of a checksum as a UUID with the given version. A module uses it for
// the ID of a test's message, which must be the same in each run.
func UUID(checksum []byte, version byte) string {
	b := [16]byte(checksum)
	b[6] = b[6]&0x0f | version<<4
	b[8] = b[8]&0x3f | 0x80 // the variant of RFC 9562
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}
