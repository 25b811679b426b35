package answers

import (
	"github.com/gin-gonic/gin"
)

// This file holds a test input for TestAnswers: a Gin webhook that records its error with c.Error, and a
// middleware that turns recorded errors into status 500.
//
// It is linted separately from gin.go. Once a module has such a middleware, the verdict on every handler
// that relies on c.Error is unknown, which would hide the finding that ginNoted must get.

// AnsweringRouter returns a router whose middleware answers 500 if the handler has recorded an error.
func AnsweringRouter() *gin.Engine {
	r := gin.New()
	r.Use(func(c *gin.Context) {
		c.Next()
		if len(c.Errors) > 0 {
			c.Status(500)
		}
	})
	r.POST("/ginNoteAnswered", ginNoteAnswered)
	return r
}

// ginNoteAnswered keeps the event, because the middleware answers 500. Its expected verdict is unknown.
func ginNoteAnswered(c *gin.Context) {
	if err := save(c.GetHeader("svix-id")); err != nil {
		c.Error(err)
		return
	}
	c.JSON(200, "done")
}
