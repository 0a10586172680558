package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"math/rand"
	"net/http"
	"net/url"
	"strings"
	"time"
)

const (
	firstBackoff = 200 * time.Millisecond
	maxBackoff   = 10 * time.Second
	// The metadata of a list and the type of an event are within this many bytes of the start.
	listHeadBytes  = 2048
	eventHeadBytes = 32
	// Kvorum's informers list again after this many failed requests.
	outageFailures = 3
	pageAttempts   = 8
)

// collection describes one informer of an agent. Objects are decoded only if there are callbacks.
type collection struct {
	path     string
	asProxy  bool
	encoding encoding
	// As in client-go, a list may come from the server's cache, in one page.
	listsFromCache bool
	onItem         func(item)
	onEvent        func(frame []byte)
}

func (c collection) with(query string) string {
	if strings.Contains(c.path, "?") {
		return c.path + "&" + query
	}
	return c.path + "?" + query
}

var errExpired = errors.New("the server ended the watch with an error")

// follow lists and watches the collection in the background, until the context ends.
func (a *agent) follow(ctx context.Context, c collection) {
	via := a.kubelet
	if c.asProxy {
		via = a.proxy
	}
	a.fleet.disconnected.Add(1)
	go func() {
		// The last version that the informer has reached, even if it has expired.
		var version, known string
		for failures := 0; ctx.Err() == nil; pause(ctx, backoff(failures)) {
			var err error
			if version != "" {
				known = version
			}
			if version == "" || (!c.listsFromCache && failures >= outageFailures) {
				version, err = c.list(ctx, via, known)
			}
			if err == nil {
				err = c.watch(ctx, via, &version, a.fleet)
			}
			if errors.Is(err, errExpired) {
				known, version = version, ""
			}
			if failures++; err == nil {
				failures = 0
			}
		}
	}()
}

// list returns the resourceVersion of the collection. Kvorum's informers ask only for the objects that have changed since the known
// version. They also verify a digest, which matches unless an object was deleted meanwhile.
func (c collection) list(ctx context.Context, via *client, known string) (string, error) {
	query := "limit=500"
	if c.listsFromCache {
		query += "&resourceVersion=0"
	} else if known != "" {
		query += "&kvorumChangedSince=" + known
	}
	for rejections := 0; ; {
		body, err := via.send(ctx, 0, request{method: http.MethodGet, path: c.with(query), accept: c.encoding.mediaType})
		if rejection := (statusError{}); errors.As(err, &rejection) && rejection.code == http.StatusTooManyRequests {
			if rejections++; rejections < pageAttempts && pause(ctx, backoff(rejections)) {
				continue
			}
		}
		if err != nil {
			return "", err
		}
		rejections = 0
		version, next, err := c.readPage(body)
		body.Close()
		if err != nil || next == "" {
			return version, err
		}
		query = "limit=500&continue=" + url.QueryEscape(next)
	}
}

func (c collection) readPage(body io.Reader) (version, next string, err error) {
	page := bufio.NewReaderSize(body, listHeadBytes)
	head, _ := page.Peek(listHeadBytes)
	version, next = c.encoding.listPosition(head)
	if c.onItem == nil {
		_, err = io.Copy(io.Discard, page)
	} else {
		var list itemList
		err = json.NewDecoder(page).Decode(&list)
		for _, each := range list.Items {
			c.onItem(each)
		}
	}
	if err != nil {
		return "", "", err
	}
	return version, next, nil
}

// watch updates the version. It returns nil if the watch was established and its version has not expired.
func (c collection) watch(ctx context.Context, via *client, version *string, f *fleet) error {
	path := c.with("watch=true&allowWatchBookmarks=true&resourceVersion=" + *version)
	body, err := via.send(ctx, 0, request{method: http.MethodGet, path: path, accept: c.encoding.mediaType})
	if rejection := (statusError{}); errors.As(err, &rejection) && (rejection.code == http.StatusGone || rejection.code == http.StatusGatewayTimeout) {
		return errExpired
	} else if err != nil {
		return err
	}
	defer body.Close()
	f.disconnected.Add(-1)
	defer f.disconnected.Add(1)
	var last []byte
	for frames := c.encoding.frames(body); frames.Scan(); {
		frame := frames.Bytes()
		if bytes.Contains(frame[:min(len(frame), eventHeadBytes)], []byte("ERROR")) {
			return errExpired
		}
		if c.onEvent != nil {
			c.onEvent(frame)
		}
		last = append(last[:0], frame...)
	}
	if last != nil {
		*version = c.encoding.eventVersion(last)
	}
	return nil
}

// backoff has jitter, and is zero without failures.
func backoff(failures int) time.Duration {
	if failures == 0 {
		return 0
	}
	limit := min(firstBackoff<<min(failures-1, 10), maxBackoff)
	return limit/2 + time.Duration(rand.Int63n(int64(limit/2)))
}

// retry repeats the call until it succeeds or the context ends.
func retry(ctx context.Context, call func() error) {
	for failures := 1; call() != nil && pause(ctx, backoff(failures)); failures++ {
	}
}

// pause returns false if the context has ended.
func pause(ctx context.Context, duration time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(duration):
		return true
	}
}
