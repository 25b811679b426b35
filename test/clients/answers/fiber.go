package answers

import (
	"log"

	"github.com/gofiber/fiber/v2"
)

// This file holds test inputs: webhooks for Fiber, some of them wrong on purpose. TestAnswers calls each
// while save fails. A handler that still answers 2xx loses the event, and the linter must report it; the
// others must be safe. The header svix-id is what marks a handler as a webhook.
//
// Fiber sends nothing until the handler returns, so the last status counts.

// FiberApp returns an app that serves each handler of this file under its name.
func FiberApp() *fiber.App {
	app := fiber.New()
	app.Post("/fiberReplaced", fiberReplaced)
	app.Post("/fiberReturned", fiberReturned)
	app.Post("/fiberOnlyBody", fiberOnlyBody)
	app.Post("/fiberError", fiberError)
	app.Post("/fiberAnsweredFirst", fiberAnsweredFirst)
	app.Use("/fiberBehindPrefix", fiberVerify)
	app.Post("/fiberBehindPrefix", fiberBehindPrefix)
	return app
}

// fiberVerify is a middleware that reads the webhook's header on behalf of the handler.
func fiberVerify(c *fiber.Ctx) error {
	c.Locals("id", c.Get("svix-id"))
	return c.Next()
}

// fiberReplaced loses the event: it lacks a return, and 200 replaces the 500 even after a body was set.
func fiberReplaced(c *fiber.Ctx) error {
	if err := save(c.Get("svix-id")); err != nil {
		c.Status(500).SendString("broken")
	}
	return c.SendStatus(200)
}

// fiberReturned is safe: it returns after setting 500.
func fiberReturned(c *fiber.Ctx) error {
	if err := save(c.Get("svix-id")); err != nil {
		return c.Status(500).SendString("broken")
	}
	return c.SendStatus(200)
}

// fiberOnlyBody is safe although it lacks a return: SendString does not change the 500.
func fiberOnlyBody(c *fiber.Ctx) error {
	if err := save(c.Get("svix-id")); err != nil {
		c.Status(500)
	}
	return c.SendString("success")
}

// fiberError is safe: Fiber answers a returned error with 500, whatever status was set.
func fiberError(c *fiber.Ctx) error {
	if err := save(c.Get("svix-id")); err != nil {
		c.Status(200)
		return err
	}
	return c.SendStatus(200)
}

// fiberAnsweredFirst is safe: the early 200 is not sent yet, so 500 replaces it.
func fiberAnsweredFirst(c *fiber.Ctx) error {
	c.SendStatus(200)
	if err := save(c.Get("svix-id")); err != nil {
		return c.SendStatus(500)
	}
	return nil
}

// fiberBehindPrefix loses the event, because it only logs the error. The linter must recognize it as a
// webhook by fiberVerify, which is registered for its path.
func fiberBehindPrefix(c *fiber.Ctx) error {
	if err := save(c.Locals("id").(string)); err != nil {
		log.Print(err)
	}
	return c.SendStatus(200)
}
