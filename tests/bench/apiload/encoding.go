package main

import "bufio"

// encoding holds the functions that differ between JSON and protobuf clients.
type encoding struct {
	mediaType      string
	encode         func(manifest) []byte
	splitFrames    bufio.SplitFunc
	decodePodEvent func(frame []byte) (podEvent, error)
}

var encodings = map[string]encoding{
	"json":     {jsonMediaType, encodeJSON, bufio.ScanLines, decodeJSONPodEvent},
	"protobuf": {protobufMediaType, encodeProtobuf, splitProtobufFrames, decodeProtobufPodEvent},
}

// manifest describes an API object once for both encodings.
type manifest struct {
	apiVersion, kind string
	content          object
}

type object []field

// field has a JSON name and a protobuf number. JSON inlines the object of a field without a name.
// The value is a string, int, []string, object, []object, stringMap, quantities or intOrString.
type field struct {
	name   string
	number int
	value  any
}

type (
	stringMap   map[string]string
	quantities  map[string]string
	intOrString int
)
