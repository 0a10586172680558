package main

import (
	"bytes"
	"encoding/json"
	"time"
)

const jsonMediaType = "application/json"

func encodeJSON(m manifest) []byte {
	body, err := json.Marshal(m.content)
	if err != nil {
		panic(err)
	}
	return body
}

func (o object) MarshalJSON() ([]byte, error) {
	members := map[string]any{}
	o.addTo(members)
	return json.Marshal(members)
}

func (t microTime) String() string { return time.Time(t).UTC().Format("2006-01-02T15:04:05.000000Z") }

func (t microTime) MarshalJSON() ([]byte, error) { return json.Marshal(t.String()) }

func (o object) addTo(members map[string]any) {
	for _, f := range o {
		if f.name == "" {
			f.value.(object).addTo(members)
		} else {
			members[f.name] = f.value
		}
	}
}

func decodeJSONPodEvent(frame []byte) (podEvent, error) {
	var event struct {
		Type   string
		Object item
	}
	err := json.Unmarshal(frame, &event)
	if event.Type == "ERROR" {
		// The object is a Status, whose field "status" is a string.
		err = nil
	}
	return podEvent{eventType: event.Type, name: event.Object.Metadata.Name, ready: event.Object.ready()}, err
}

func jsonListPosition(head []byte) (version, next string) {
	head, _, _ = bytes.Cut(head, []byte(`"items":`))
	return firstString(head, "resourceVersion"), firstString(head, "continue")
}

func jsonEventVersion(frame []byte) string { return firstString(frame, "resourceVersion") }

// firstString finds a member in compact JSON. Its value must have no escapes.
func firstString(text []byte, name string) string {
	_, rest, _ := bytes.Cut(text, []byte(`"`+name+`":"`))
	value, _, _ := bytes.Cut(rest, []byte(`"`))
	return string(value)
}
