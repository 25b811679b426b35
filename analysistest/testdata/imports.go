//go:build tidy

// Package testdata keeps go mod tidy from dropping the libraries that only generated cases import.
package testdata

import _ "github.com/gin-gonic/gin"
