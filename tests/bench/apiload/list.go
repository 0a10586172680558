package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"
)

const (
	pollInterval       = 250 * time.Millisecond
	preparationTimeout = 2 * time.Minute
)

// item holds the fields of pods, nodes, volumes and claims that preparations and checks read.
type item struct {
	Metadata struct {
		Name   string
		Labels map[string]string
	}
	Spec struct {
		NodeName string
		Taints   []struct{ Key string }
	}
	Status struct {
		Phase      string
		Conditions []struct{ Type, Status string }
	}
}

func (i item) ready() bool {
	for _, condition := range i.Status.Conditions {
		if condition.Type == "Ready" {
			return condition.Status == "True"
		}
	}
	return false
}

type itemList struct {
	Metadata struct{ ResourceVersion string }
	Items    []item
}

func (l itemList) count(matches func(item) bool) int {
	count := 0
	for _, i := range l.Items {
		if matches(i) {
			count++
		}
	}
	return count
}

// list always uses JSON. It is not part of any measured load.
func (c *client) list(path string) (itemList, error) {
	ctx, cancel := context.WithTimeout(context.Background(), preparationTimeout)
	defer cancel()
	var list itemList
	body, err := c.send(ctx, 0, request{method: http.MethodGet, path: path, accept: jsonMediaType})
	if err == nil {
		defer body.Close()
		err = json.NewDecoder(body).Decode(&list)
	}
	if err != nil {
		return list, fmt.Errorf("GET %s: %w", path, err)
	}
	return list, nil
}

// awaitItems polls until count items are in the named state.
func (c *client) awaitItems(path string, count int, state string, matches func(item) bool) error {
	for deadline := time.Now().Add(preparationTimeout); ; time.Sleep(pollInterval) {
		list, err := c.list(path)
		if err != nil || list.count(matches) >= count {
			return err
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("only %d of %d items of %s are %s after %v", list.count(matches), count, path, state, preparationTimeout)
		}
	}
}
