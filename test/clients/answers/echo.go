package answers

import (
	"github.com/labstack/echo/v4"
)

// This file holds test inputs: webhooks for Echo, some of them wrong on purpose. TestAnswers calls each
// while save fails. A handler that still answers 2xx loses the event, and the linter must report it; the
// others must be safe. The header svix-id is what marks a handler as a webhook.
//
// Echo sends the first status at once, and ignores any later one. The handlers drop the result of
// c.NoContent where they imitate a forgotten return or an early answer.

// EchoRouter returns a router that serves each handler of this file under its name.
func EchoRouter() *echo.Echo {
	e := echo.New()
	e.POST("/echoSent", echoSent)
	e.POST("/echoAnsweredFirst", echoAnsweredFirst)
	e.POST("/echoErrorTooLate", echoErrorTooLate)
	return e
}

// echoSent is safe although it lacks a return: the 500 is already sent, so the 200 is ignored.
func echoSent(c echo.Context) error {
	if err := save(c.Request().Header.Get("svix-id")); err != nil {
		c.NoContent(500)
	}
	return c.NoContent(200)
}

// echoAnsweredFirst loses the event: it sends 200 before the write, so the 500 is ignored.
func echoAnsweredFirst(c echo.Context) error {
	c.NoContent(200)
	if err := save(c.Request().Header.Get("svix-id")); err != nil {
		return c.NoContent(500)
	}
	return nil
}

// echoErrorTooLate loses the event: once 200 is sent, Echo cannot turn the returned error into a 500.
func echoErrorTooLate(c echo.Context) error {
	c.NoContent(200)
	if err := save(c.Request().Header.Get("svix-id")); err != nil {
		return err
	}
	return nil
}
