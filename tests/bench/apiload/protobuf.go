package main

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"time"
)

const (
	protobufMediaType = "application/vnd.kubernetes.protobuf"
	// Precedes the envelope of every object.
	protobufMagic    = "k8s\x00"
	frameHeaderBytes = 4

	wireTypeBits = 3
	wireVarint   = 0
	wireBytes    = 2
)

// Field numbers on the path from a watch event to a pod's name and conditions.
const (
	eventTypeField       = 1
	eventObjectField     = 2
	extensionRawField    = 1
	envelopeRawField     = 2
	metadataField        = 1
	nameField            = 1
	statusField          = 3
	podConditionsField   = 2
	conditionTypeField   = 1
	conditionStatusField = 2
)

// Field numbers in the metadata of an object and of a list.
const (
	versionField      = 6
	listVersionField  = 2
	listContinueField = 3
)

func encodeProtobuf(m manifest) []byte {
	return appendObject([]byte(protobufMagic), object{
		{"typeMeta", 1, object{{"apiVersion", 1, m.apiVersion}, {"kind", 2, m.kind}}},
		{"raw", envelopeRawField, m.content},
	})
}

func appendObject(out []byte, o object) []byte {
	for _, f := range o {
		out = appendField(out, f.number, f.value)
	}
	return out
}

func appendField(out []byte, number int, value any) []byte {
	switch value := value.(type) {
	case int:
		out = binary.AppendUvarint(out, uint64(number<<wireTypeBits|wireVarint))
		out = binary.AppendUvarint(out, uint64(value))
	case string:
		out = binary.AppendUvarint(out, uint64(number<<wireTypeBits|wireBytes))
		out = append(binary.AppendUvarint(out, uint64(len(value))), value...)
	case object:
		out = appendField(out, number, string(appendObject(nil, value)))
	case intOrString:
		out = appendField(out, number, object{{"type", 1, 0}, {"intVal", 2, int(value)}})
	case microTime:
		out = appendField(out, number, object{{"seconds", 1, int(time.Time(value).Unix())}})
	case []string:
		for _, element := range value {
			out = appendField(out, number, element)
		}
	case []object:
		for _, element := range value {
			out = appendField(out, number, element)
		}
	case stringMap:
		for key, text := range value {
			out = appendField(out, number, object{{"key", 1, key}, {"value", 2, text}})
		}
	case quantities:
		for key, text := range value {
			out = appendField(out, number, object{{"key", 1, key}, {"value", 2, object{{"string", 1, text}}}})
		}
	default:
		panic(fmt.Sprintf("no protobuf encoding for %T", value))
	}
	return out
}

// splitProtobufFrames splits a watch stream, in which a big-endian length precedes each event.
func splitProtobufFrames(data []byte, atEOF bool) (advance int, frame []byte, err error) {
	if len(data) >= frameHeaderBytes {
		if end := frameHeaderBytes + int(binary.BigEndian.Uint32(data)); end <= len(data) {
			return end, data[frameHeaderBytes:end], nil
		}
	}
	if atEOF && len(data) > 0 {
		return 0, nil, io.ErrUnexpectedEOF
	}
	return 0, nil, nil
}

func decodeProtobufPodEvent(frame []byte) (podEvent, error) {
	event := podEvent{eventType: string(message(frame).at(eventTypeField))}
	envelope, found := bytes.CutPrefix(message(frame).at(eventObjectField, extensionRawField), []byte(protobufMagic))
	if !found {
		return event, fmt.Errorf("watch event without a protobuf object: %.*q", maxErrorBytes, frame)
	}
	pod := message(envelope).at(envelopeRawField)
	event.name = string(pod.at(metadataField, nameField))
	for _, condition := range pod.at(statusField).all(podConditionsField) {
		if string(condition.at(conditionTypeField)) == "Ready" {
			event.ready = string(condition.at(conditionStatusField)) == "True"
		}
	}
	return event, nil
}

func protobufListPosition(head []byte) (version, next string) {
	metadata := message(bytes.TrimPrefix(head, []byte(protobufMagic))).at(envelopeRawField, metadataField)
	return string(metadata.at(listVersionField)), string(metadata.at(listContinueField))
}

func protobufEventVersion(frame []byte) string {
	envelope := bytes.TrimPrefix(message(frame).at(eventObjectField, extensionRawField), []byte(protobufMagic))
	return string(message(envelope).at(envelopeRawField, metadataField, versionField))
}

// message is an encoded protobuf message or string.
type message []byte

// at follows a path of field numbers. It returns nil if a field is missing.
func (m message) at(path ...int) message {
	for _, number := range path {
		values := m.all(number)
		if len(values) == 0 {
			return nil
		}
		m = values[0]
	}
	return m
}

// all returns the values of a length-delimited field. The last one may be truncated. It stops at malformed input and at
// the fixed-size wire types, which pods do not have.
func (m message) all(number int) []message {
	var values []message
	for {
		tag, tagBytes := binary.Uvarint(m)
		if tagBytes <= 0 {
			return values
		}
		value, valueBytes := binary.Uvarint(m[tagBytes:])
		if valueBytes <= 0 {
			return values
		}
		m = m[tagBytes+valueBytes:]
		wireType := tag & (1<<wireTypeBits - 1)
		if wireType == wireVarint {
			continue
		}
		if wireType != wireBytes {
			return values
		}
		value = min(value, uint64(len(m)))
		if tag>>wireTypeBits == uint64(number) {
			values = append(values, m[:value])
		}
		m = m[value:]
	}
}
