package testdb

import "io"

// AppendRead reads exactly n bytes from r and appends them to b. n may come from an unchecked
// header of a wire protocol: AppendRead allocates memory only as the bytes arrive.
func AppendRead(b []byte, r io.Reader, n int) ([]byte, error) {
	const chunk = 64 << 10
	for ; n > 0; n -= chunk {
		at := len(b)
		b = append(b, make([]byte, min(n, chunk))...)
		if _, err := io.ReadFull(r, b[at:]); err != nil {
			return nil, err
		}
	}
	return b, nil
}
