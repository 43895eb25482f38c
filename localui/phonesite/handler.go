package phonesite

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"time"

	"tramxa/appliance/lib/bounded"
	"tramxa/appliance/lib/formbody"
	"tramxa/replication/link"
)

// The phones' API:
//
//	POST /hop/join            {"token", "access"}: opens an invitation's mailbox
//	POST /hop/letter?number=N an encrypted message to the station; older apps send N in Tx-Number
//	GET  /hop/letters?after=N acknowledges messages up to N and returns later ones
//	GET  /hop/app             {"release"}: the hash of the served app
//
// Mailbox requests need "Authorization: Bearer BOX.SECRET". Binary values are unpadded
// base64url. DESIGN.md lists the responses.
const (
	hopPath    = "/hop/"
	maxMessage = 64 << 10
	maxJoin    = 1 << 10
	maxMark    = 32
	// maxResponse limits the message bytes in one response, unless it has only one message.
	maxResponse = 256 << 10
	// maxConcurrent limits concurrent calls of Mailboxes. A request that waits for its phone
	// holds no slot; see transfers.
	maxConcurrent = 128
	// transferTimeout limits a request and its response on a slow connection.
	transferTimeout = 3 * time.Minute
)

// Mailboxes is the hub's store of messages between phones and stations. Errors other than those
// of package link are treated as temporary.
type Mailboxes interface {
	JoinPhone(ctx context.Context, token []byte, access [32]byte) (fresh bool, err error)
	SendFromPhone(ctx context.Context, k link.BoxKey, number uint64, sealed []byte) (fresh bool, err error)
	PhoneMessages(ctx context.Context, k link.BoxKey, after uint64, max int) ([]link.MailMessage, error)
}

// Options configures New.
type Options struct {
	Mailboxes Mailboxes    // required
	Site      *Site        // the app; nil means the embedded one
	Log       *slog.Logger // nil discards; addresses, mailboxes and messages are never logged
}

type handler struct {
	o             Options
	slots         chan struct{}
	transfers     transfers
	boxes         rateLimiter // requests by mailbox
	failures      rateLimiter // rejected requests by address
	authenticated rateLimiter // mailboxes used with their secret in the last day
}

// New returns a handler that serves the app and the phones' API.
func New(o Options) (http.Handler, error) {
	if o.Mailboxes == nil {
		return nil, errors.New("phonesite: Options.Mailboxes is required")
	}
	if o.Site == nil {
		var err error
		if o.Site, err = NewSite(nil); err != nil {
			return nil, err
		}
	}
	if o.Log == nil {
		o.Log = slog.New(slog.DiscardHandler)
	}
	return &handler{o: o, slots: make(chan struct{}, maxConcurrent), transfers: transfers{limit: maxTransferBytes},
		boxes:         rateLimiter{burst: 60, every: 5 * time.Second},
		failures:      rateLimiter{burst: 600, every: 200 * time.Millisecond},
		authenticated: rateLimiter{burst: 1, every: 24 * time.Hour}}, nil
}

func (h *handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	path, ours := strings.CutPrefix(r.URL.Path, hopPath)
	if !ours {
		h.o.Site.ServeHTTP(w, r)
		return
	}
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	var serve func(http.ResponseWriter, *http.Request) error
	switch r.Method + " " + path {
	case "GET app":
		writeJSON(w, map[string]string{"release": h.o.Site.Release()})
		return
	case "POST join":
		serve = h.join
	case "POST letter":
		serve = h.postMessage
	case "GET letters":
		serve = h.getMessages
	default:
		http.NotFound(w, r)
		return
	}
	// The app believes only a response that repeats its random mark, which no proxy's page or cache does.
	if mark := r.Header.Get("Tx-Mark"); mark != "" && len(mark) <= maxMark {
		w.Header().Set("Tx-Hub", mark)
	}
	until := time.Now().Add(transferTimeout)
	c := http.NewResponseController(w)
	if err := errors.Join(c.SetReadDeadline(until), c.SetWriteDeadline(until)); err != nil && !errors.Is(err, http.ErrNotSupported) {
		return // the connection is closed
	}
	err := serve(w, r)
	if err == nil {
		return
	}
	if writeError(w, err) >= http.StatusInternalServerError {
		h.o.Log.Warn("phone request failed", "request", path, "error", err)
	}
}

func (h *handler) call(fn func() error) error {
	select {
	case h.slots <- struct{}{}:
		defer func() { <-h.slots }()
		return fn()
	default:
		return errBusy
	}
}

// Request errors in addition to those of package link.
var (
	errMalformed   = errors.New("malformed request")
	errTooLarge    = errors.New("request too large")
	errRateLimited = errors.New("rate limit exceeded")
	errBusy        = errors.New("too many concurrent requests")
)

// errorResponses maps errors to a status, a message for the user and Retry-After in seconds.
var errorResponses = []struct {
	err    error
	status int
	say    string
	again  int
}{
	{errMalformed, http.StatusBadRequest, "Yêu cầu không đúng dạng.", 0},
	{errTooLarge, http.StatusRequestEntityTooLarge, "Thư quá lớn.", 0},
	{errRateLimited, http.StatusTooManyRequests, "Gửi quá nhiều lần, xin thử lại sau.", 60},
	{errBusy, http.StatusServiceUnavailable, "Máy chủ đang bận, xin thử lại sau.", 15},
	{link.ErrInvitation, http.StatusForbidden, "Giấy mời không đúng hoặc đã hết hạn. Xin trạm giấy mời mới.", 0},
	{link.ErrInvitationUsed, http.StatusConflict, "Giấy mời này đã dùng cho điện thoại khác. Xin trạm giấy mời mới.", 0},
	{link.ErrWrongSecret, http.StatusUnauthorized, "Không mở được hòm thư này.", 0},
	{link.ErrNoBox, http.StatusNotFound, "Không có hòm thư này.", 0},
	{link.ErrBoxClosed, http.StatusGone, "Hòm thư đã đóng.", 0},
	{link.ErrMailFull, http.StatusTooManyRequests, "Hòm thư đầy, chờ trạm nhận thư.", 6 * 60 * 60},
}

func writeError(w http.ResponseWriter, err error) int {
	status, say, again := http.StatusServiceUnavailable, "Máy chủ chưa trả lời được, xin thử lại sau.", 30
	for _, a := range errorResponses {
		if errors.Is(err, a.err) {
			status, say, again = a.status, a.say, a.again
			break
		}
	}
	if limit, ok := errors.AsType[bounded.LimitError](err); ok {
		say += " Tối đa " + bounded.Size(int64(limit)) + "."
	}
	if number, ok := errors.AsType[*link.NumberError](err); ok {
		status, say, again = http.StatusConflict, "Số thư này đã dùng.", 0
		w.Header().Set("Tx-Number", strconv.FormatUint(number.Last, 10))
	}
	if again > 0 {
		w.Header().Set("Retry-After", strconv.Itoa(again))
	}
	http.Error(w, say, status)
	return status
}

func writeJSON(w http.ResponseWriter, v any) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(v) // the phone detects a broken connection
}

func (h *handler) join(w http.ResponseWriter, r *http.Request) error {
	from := clientKey(r)
	if !h.failures.allows(from) {
		return errRateLimited
	}
	b, err := h.body(w, r, maxJoin)
	if err != nil {
		return err
	}
	var in struct{ Token, Access string }
	if json.Unmarshal(b, &in) != nil {
		return errMalformed
	}
	token, err1 := base64.RawURLEncoding.DecodeString(in.Token)
	access, err2 := base64.RawURLEncoding.DecodeString(in.Access)
	if err1 != nil || err2 != nil || len(access) != 32 {
		return errMalformed
	}
	return h.call(func() error {
		fresh, err := h.o.Mailboxes.JoinPhone(r.Context(), token, [32]byte(access))
		if err != nil {
			h.failures.take(from)
			return err
		}
		created(w, fresh)
		return nil
	})
}

func created(w http.ResponseWriter, fresh bool) {
	if fresh {
		w.WriteHeader(http.StatusCreated)
	}
}

func (h *handler) postMessage(w http.ResponseWriter, r *http.Request) error {
	number, err := strconv.ParseUint(cmp.Or(r.Header.Get("Tx-Number"), r.URL.Query().Get("number")), 10, 59)
	if err != nil || number == 0 {
		return errMalformed
	}
	return h.withMailbox(r, func(k link.BoxKey) error {
		b, err := h.body(w, r, maxMessage)
		if err != nil {
			return err
		}
		return h.call(func() error {
			fresh, err := h.o.Mailboxes.SendFromPhone(r.Context(), k, number, b)
			if err == nil {
				created(w, fresh)
			}
			return err
		})
	})
}

func (h *handler) getMessages(w http.ResponseWriter, r *http.Request) error {
	after, err := strconv.ParseUint(r.URL.Query().Get("after"), 10, 60)
	if err != nil {
		return errMalformed
	}
	return h.withMailbox(r, func(k link.BoxKey) error {
		var list []link.MailMessage
		err := h.call(func() (err error) {
			list, err = h.o.Mailboxes.PhoneMessages(r.Context(), k, after, maxResponse)
			return err
		})
		if ahead, ok := errors.AsType[*link.NumberError](err); ok { // older apps expect 204
			w.Header().Set("Tx-Number", strconv.FormatUint(ahead.Last, 10))
		} else if err != nil {
			return err
		}
		if len(list) == 0 {
			w.WriteHeader(http.StatusNoContent)
			return nil
		}
		size := 0
		for _, l := range list {
			size += 12 + len(l.Ciphertext)
		}
		b := make([]byte, 0, size)
		for _, l := range list {
			b = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64(b, l.Number), uint32(len(l.Ciphertext)))
			b = append(b, l.Ciphertext...)
		}
		w.Header().Set("Content-Type", "application/octet-stream")
		w.Header().Set("Content-Length", strconv.Itoa(len(b)))
		defer h.transfers.begin(w, len(b))()
		_, _ = w.Write(b) // the phone detects a broken connection
		return nil
	})
}

// withMailbox calls use with the request's mailbox key, subject to rate limits. Wrong keys
// count against the client's address. Recently authenticated mailboxes are exempt from that
// limit, because thousands of phones share a carrier's address.
func (h *handler) withMailbox(r *http.Request, use func(link.BoxKey) error) error {
	k, ok := keyOf(r)
	if !ok {
		return errMalformed
	}
	from, box := clientKey(r), string(k.Box[:])
	if !h.authenticated.recent(box) && !h.failures.allows(from) || !h.boxes.allows(box) {
		return errRateLimited
	}
	err := use(k)
	switch {
	case errors.Is(err, link.ErrWrongSecret), errors.Is(err, link.ErrNoBox):
		h.failures.take(from)
	case errors.Is(err, errBusy), errors.Is(err, errMalformed), errors.Is(err, errTooLarge): // the secret was not checked
	default:
		h.boxes.take(box)
		if !h.authenticated.recent(box) {
			h.authenticated.take(box)
		}
	}
	return err
}

func keyOf(r *http.Request) (k link.BoxKey, ok bool) {
	bearer, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	box, secret, two := strings.Cut(bearer, ".")
	b, err1 := base64.RawURLEncoding.DecodeString(box)
	s, err2 := base64.RawURLEncoding.DecodeString(secret)
	if !ok || !two || err1 != nil || err2 != nil || len(b) != len(k.Box) || len(s) != len(k.Secret) {
		return k, false
	}
	return link.BoxKey{Box: link.BoxID(b), Secret: [32]byte(s)}, true
}

func (h *handler) body(w http.ResponseWriter, r *http.Request, max int64) ([]byte, error) {
	tooLarge := errors.Join(errTooLarge, bounded.LimitError(max))
	kind := r.Header.Get("Content-Type")
	size := formbody.Size(kind, max)
	if r.ContentLength > size {
		return nil, tooLarge
	}
	if r.ContentLength >= 0 {
		size = r.ContentLength
	}
	defer h.transfers.begin(w, int(size))()
	b, err := formbody.Read(r.Body, kind, max)
	switch {
	case errors.As(err, new(bounded.LimitError)):
		return nil, tooLarge
	case err != nil, len(b) == 0:
		return nil, errMalformed
	}
	return b, nil
}
