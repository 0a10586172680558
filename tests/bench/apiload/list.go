package main

import (
	"context"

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
		PodCIDR  string
		Taints   []struct{ Key string }
	}
	Status struct {
		Phase      string
		Conditions []condition
		Addresses  []struct{ Type, Address string }
	}
}

type condition struct{ Type, Status, LastTransitionTime string }

func (i item) readyCondition() condition {
	for _, each := range i.Status.Conditions {
		if each.Type == "Ready" {
			return each
		}
	}
	return condition{}
}

func (i item) ready() bool { return i.readyCondition().Status == "True" }

func (i item) internalIP() string {
	for _, each := range i.Status.Addresses {
		if each.Type == "InternalIP" {
			return each.Address
		}
	}
	return ""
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
	err := c.decode(ctx, request{method: http.MethodGet, path: path}, &list)
	return list, err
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
