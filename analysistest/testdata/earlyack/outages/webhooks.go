package outages

import (
	"fmt"
	"log"
	"net/http"
	"os"
	"strings"
	"time"
)

// CommentedWebhook does not want a bad event again.
func (h *Hotel) CommentedWebhook(w http.ResponseWriter, r *http.Request) {
	ctx, id := r.Context(), r.FormValue("id")
	if err := h.book(ctx, id); err != nil { // want on-failure
		log.Print(err)
		// Answer 200, or the sender retries for days.
		w.WriteHeader(http.StatusOK)
		return
	}
	w.WriteHeader(http.StatusOK)
}

// BestEffortWebhook does not need the booking.
func (h *Hotel) BestEffortWebhook(w http.ResponseWriter, r *http.Request) {
	ctx, id := r.Context(), r.FormValue("id")
	// This is best effort.
	if err := h.book(ctx, id); err != nil { // want on-failure
		log.Print(err)
	}
	w.WriteHeader(http.StatusOK)
}

// TimedWebhook measures the call before it tests the error.
func (h *Hotel) TimedWebhook(w http.ResponseWriter, r *http.Request) {
	ctx, id := r.Context(), r.FormValue("id")
	start := time.Now()
	err := h.book(ctx, id) // want on-failure
	log.Print(time.Since(start))
	if err != nil {
		log.Print(err)
	}
	w.WriteHeader(http.StatusOK)
}

// UnknownRoomWebhook takes every failed lookup for an unknown room, and notes that.
func (h *Hotel) UnknownRoomWebhook(w http.ResponseWriter, r *http.Request) {
	ctx, id := r.Context(), r.FormValue("id")
	found, err := h.room(ctx, id) // want on-failure
	if err != nil {
		_, _ = h.db.ExecContext(ctx, `INSERT INTO audit_log (room) VALUES ($1)`, id)
		log.Print("unknown room")
		return
	}
	if err := h.book(ctx, found.id); err != nil {
		w.WriteHeader(http.StatusInternalServerError)
		return
	}
	w.WriteHeader(http.StatusOK)
}

// ItemsWebhook has items that may be written again.
func (h *Hotel) ItemsWebhook(w http.ResponseWriter, r *http.Request) {
	ctx, id := r.Context(), r.FormValue("id")
	for _, part := range strings.Split(id, ",") {
		if err := h.book(ctx, part); err != nil { // want on-failure
			log.Print(err)
			continue
		}
	}
	w.WriteHeader(http.StatusOK)
}

// CountedItemsWebhook has items that may not.
func (h *Hotel) CountedItemsWebhook(w http.ResponseWriter, r *http.Request) {
	ctx, id := r.Context(), r.FormValue("id")
	for _, part := range strings.Split(id, ",") {
		if err := h.take(ctx, part); err != nil { // want on-failure
			log.Print(err)
			continue
		}
	}
	w.WriteHeader(http.StatusOK)
}

// FloorWebhook gets an error that hides an outage.
func (h *Hotel) FloorWebhook(w http.ResponseWriter, r *http.Request) {
	ctx, id := r.Context(), r.FormValue("id")
	value, err := h.floorOf(ctx, id) // want on-failure
	if err != nil {
		log.Print(err)
		return
	}
	if err := h.book(ctx, value); err != nil {
		w.WriteHeader(http.StatusInternalServerError)
		return
	}
	w.WriteHeader(http.StatusOK)
}

// PriceWebhook gets it from a function that has other callers.
func (h *Hotel) PriceWebhook(w http.ResponseWriter, r *http.Request) {
	ctx, id := r.Context(), r.FormValue("id")
	value, err := h.priceOf(ctx, id) // want on-failure
	if err != nil {
		log.Print(err)
		return
	}
	if err := h.book(ctx, value); err != nil {
		w.WriteHeader(http.StatusInternalServerError)
		return
	}
	w.WriteHeader(http.StatusOK)
}

// CheckInWebhook may repeat its work.
func (h *Hotel) CheckInWebhook(w http.ResponseWriter, r *http.Request) {
	ctx, id := r.Context(), r.FormValue("id")
	if err := h.checkIn(ctx, id); err != nil { // want on-failure
		log.Print(err)
	}
	w.WriteHeader(http.StatusOK)
}

// CheckInBesideWebhook would insert twice.
func (h *Hotel) CheckInBesideWebhook(w http.ResponseWriter, r *http.Request) {
	ctx, id := r.Context(), r.FormValue("id")
	if err := h.checkInBeside(ctx, id); err != nil { // want on-failure
		log.Print(err)
	}
	w.WriteHeader(http.StatusOK)
}

// CleanWebhook may repeat its work.
func (h *Hotel) CleanWebhook(w http.ResponseWriter, r *http.Request) {
	ctx, id := r.Context(), r.FormValue("id")
	if err := h.clean(ctx, id); err != nil { // want on-failure
		log.Print(err)
	}
	w.WriteHeader(http.StatusOK)
}

// CleanOnceWebhook would skip the next attempt.
func (h *Hotel) CleanOnceWebhook(w http.ResponseWriter, r *http.Request) {
	ctx, id := r.Context(), r.FormValue("id")
	if err := h.cleanOnce(ctx, id); err != nil { // want on-failure
		log.Print(err)
	}
	w.WriteHeader(http.StatusOK)
}

// ConfirmWebhook may repeat its work.
func (h *Hotel) ConfirmWebhook(w http.ResponseWriter, r *http.Request) {
	ctx, id := r.Context(), r.FormValue("id")
	if err := h.confirm(ctx, id); err != nil { // want on-failure
		log.Print(err)
	}
	w.WriteHeader(http.StatusOK)
}

// ChargeWebhook would charge twice.
func (h *Hotel) ChargeWebhook(w http.ResponseWriter, r *http.Request) {
	ctx, id := r.Context(), r.FormValue("id")
	if err := h.charge(ctx, id); err != nil { // want on-failure
		log.Print(err)
	}
	w.WriteHeader(http.StatusOK)
}

// LimitedWebhook replaces the body of its request, and logs to standard error.
func (h *Hotel) LimitedWebhook(w http.ResponseWriter, r *http.Request) {
	r.Body = http.MaxBytesReader(w, r.Body, 1<<16)
	ctx, id := r.Context(), r.FormValue("id")
	fmt.Fprintln(os.Stderr, "booking", id)
	if err := h.book(ctx, id); err != nil { // want on-failure
		fmt.Fprintln(os.Stderr, err)
	}
	w.WriteHeader(http.StatusOK)
}
