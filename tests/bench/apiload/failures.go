package main

import "sync"

// failures counts errors and keeps the text of the first one. Safe for concurrent use.
type failures struct {
	lock  sync.Mutex
	count int
	first string
}

func (f *failures) add(err error) {
	f.lock.Lock()
	defer f.lock.Unlock()
	if f.count == 0 {
		f.first = err.Error()
	}
	f.count++
}

func (f *failures) pending() bool {
	f.lock.Lock()
	defer f.lock.Unlock()
	return f.count > 0
}

// take returns the failures and resets them.
func (f *failures) take() (count int, first string) {
	f.lock.Lock()
	defer f.lock.Unlock()
	count, first = f.count, f.first
	f.count, f.first = 0, ""
	return count, first
}
