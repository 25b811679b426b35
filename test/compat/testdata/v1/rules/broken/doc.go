// Package broken does not compile with the build tag broken.
package broken
