package answers

import (
	"log"

	"github.com/gin-gonic/gin"
)

// This file holds test inputs: webhooks for Gin, some of them wrong on purpose. TestAnswers calls each
// while save fails. A handler that still answers 2xx loses the event, and the linter must report it; the
// others must be safe. The header svix-id is what marks a handler as a webhook.
//
// In Gin, c.Status only sets the status, and a later call may replace it. The status is sent, and becomes
// final, with a body, a flush or c.AbortWithStatus. The default is 200.

// GinRouter returns a router that serves each handler of this file under its name.
func GinRouter() *gin.Engine {
	r := gin.New()
	r.Use(gin.Recovery(), logErrors)
	r.POST("/ginReplaced", ginReplaced)
	r.POST("/ginReturned", ginReturned)
	r.POST("/ginHeaderReplaced", ginHeaderReplaced)
	r.POST("/ginSent", ginSent)
	r.POST("/ginBodySent", ginBodySent)
	r.POST("/ginAborted", ginAborted)
	r.POST("/ginOnlyAborted", ginOnlyAborted)
	r.POST("/ginNoted", ginNoted)
	r.POST("/ginNotedAndSet", ginNotedAndSet)
	r.POST("/ginAnsweredFirst", ginAnsweredFirst)
	r.POST("/ginSetFirst", ginSetFirst)
	r.POST("/ginFlushed", ginFlushed)
	r.POST("/ginDeferred", ginDeferred)
	r.POST("/ginBehindRoute", ginVerify, ginBehindRoute)
	signed := r.Group("/")
	signed.Use(ginVerifier())
	signed.POST("/ginBehindGroup", ginBehindGroup)
	return r
}

// logErrors is a middleware that reads the errors recorded by c.Error, but does not change the status.
func logErrors(c *gin.Context) {
	c.Next()
	log.Print(c.Writer.Status(), c.Errors)
}

// ginVerify is a middleware that reads the webhook's header on behalf of the handler.
func ginVerify(c *gin.Context) {
	c.Set("id", c.GetHeader("svix-id"))
	c.Next()
}

// ginVerifier returns a middleware like ginVerify that does not call Next. Gin runs the handler anyway.
func ginVerifier() gin.HandlerFunc {
	return func(c *gin.Context) { c.Set("id", c.GetHeader("svix-id")) }
}

// ginReplaced loses the event: it lacks a return, so 200 replaces the 500.
func ginReplaced(c *gin.Context) {
	if err := save(c.GetHeader("svix-id")); err != nil {
		c.Status(500)
	}
	c.JSON(200, "done")
}

// ginReturned is safe: it returns after setting 500.
func ginReturned(c *gin.Context) {
	if err := save(c.GetHeader("svix-id")); err != nil {
		c.Status(500)
		return
	}
	c.JSON(200, "done")
}

// ginHeaderReplaced loses the event: unlike in net/http, WriteHeader does not send the 500, so 200 replaces
// it.
func ginHeaderReplaced(c *gin.Context) {
	if err := save(c.GetHeader("svix-id")); err != nil {
		c.Writer.WriteHeader(500)
	}
	c.Status(200)
}

// ginSent is safe although it lacks a return: c.JSON sends the 500.
func ginSent(c *gin.Context) {
	if err := save(c.GetHeader("svix-id")); err != nil {
		c.JSON(500, "failed")
	}
	c.JSON(200, "done")
}

// ginBodySent is safe: writing a body sends the 500.
func ginBodySent(c *gin.Context) {
	if err := save(c.GetHeader("svix-id")); err != nil {
		c.Status(500)
		c.Writer.WriteString("broken")
	}
	c.JSON(200, "done")
}

// ginAborted is safe: AbortWithStatus sends the 500 without a body.
func ginAborted(c *gin.Context) {
	if err := save(c.GetHeader("svix-id")); err != nil {
		c.AbortWithStatus(500)
	}
	c.JSON(200, "done")
}

// ginOnlyAborted loses the event: Abort sets no status, so Gin answers 200.
func ginOnlyAborted(c *gin.Context) {
	if err := save(c.GetHeader("svix-id")); err != nil {
		c.Abort()
		return
	}
	c.JSON(200, "done")
}

// ginNoted loses the event: c.Error only records the error, and logErrors only logs it.
func ginNoted(c *gin.Context) {
	if err := save(c.GetHeader("svix-id")); err != nil {
		c.Error(err)
		return
	}
	c.JSON(200, "done")
}

// ginNotedAndSet is safe: it sets 500 as well as recording the error.
func ginNotedAndSet(c *gin.Context) {
	if err := save(c.GetHeader("svix-id")); err != nil {
		c.Error(err)
		c.Status(500)
		c.Abort()
		return
	}
	c.JSON(200, "done")
}

// ginAnsweredFirst loses the event: it sends 200 before the write, so the 500 is ignored.
func ginAnsweredFirst(c *gin.Context) {
	c.JSON(200, "done")
	if err := save(c.GetHeader("svix-id")); err != nil {
		c.JSON(500, "failed")
	}
}

// ginSetFirst is safe: the early 200 is set but not sent, so 500 replaces it.
func ginSetFirst(c *gin.Context) {
	c.Status(200)
	if err := save(c.GetHeader("svix-id")); err != nil {
		c.Status(500)
	}
}

// ginFlushed is safe: Flush sends the 500. The linter must not take the 200 in c.Set for a status.
func ginFlushed(c *gin.Context) {
	c.Set("limit", 200)
	if err := save(c.GetHeader("svix-id")); err != nil {
		c.Status(500)
		c.Writer.Flush()
	}
	c.Status(200)
}

// ginDeferred is safe: the 500 is sent before the deferred 200.
func ginDeferred(c *gin.Context) {
	defer c.JSON(200, "done")
	if err := save(c.GetHeader("svix-id")); err != nil {
		c.JSON(500, "failed")
	}
}

// ginBehindRoute loses the event, because it only logs the error. The linter must recognize it as a webhook
// by ginVerify, the middleware of its route.
func ginBehindRoute(c *gin.Context) {
	if err := save(c.GetString("id")); err != nil {
		log.Print(err)
	}
	c.JSON(200, "done")
}

// ginBehindGroup is like ginBehindRoute, but its middleware is registered for a group of routes.
func ginBehindGroup(c *gin.Context) {
	if err := save(c.GetString("id")); err != nil {
		log.Print(err)
	}
	c.JSON(200, "done")
}
