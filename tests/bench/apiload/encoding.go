package main

import (
	"bufio"
	"io"
	"time"
)

// encoding holds the functions that differ between JSON and protobuf clients.
type encoding struct {
	mediaType      string
	encode         func(manifest) []byte
	splitFrames    bufio.SplitFunc
	decodePodEvent func(frame []byte) (podEvent, error)
	// listPosition reads the resourceVersion and the continue token from the first bytes of a list.
	listPosition func(head []byte) (version, next string)
	eventVersion func(frame []byte) string
}

var encodings = map[string]encoding{
	"json":     {jsonMediaType, encodeJSON, bufio.ScanLines, decodeJSONPodEvent, jsonListPosition, jsonEventVersion},
	"protobuf": {protobufMediaType, encodeProtobuf, splitProtobufFrames, decodeProtobufPodEvent, protobufListPosition, protobufEventVersion},
}

func (e encoding) frames(watch io.Reader) *bufio.Scanner {
	frames := bufio.NewScanner(watch)
	frames.Buffer(nil, maxFrameBytes)
	frames.Split(e.splitFrames)
	return frames
}

// manifest describes an API object once for both encodings.
type manifest struct {
	apiVersion, kind string
	content          object
}

type object []field

// field has a JSON name and a protobuf number. JSON inlines the object of a field without a name.
// The value is a string, int, []string, object, []object, stringMap, quantities, intOrString or microTime.
type field struct {
	name   string
	number int
	value  any
}

type (
	stringMap   map[string]string
	quantities  map[string]string
	intOrString int
	microTime   time.Time
)
