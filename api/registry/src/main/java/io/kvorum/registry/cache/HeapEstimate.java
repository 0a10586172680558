package io.kvorum.registry.cache;

import io.kvorum.model.Bytes;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** Estimates the heap that a stored object costs in the whole process, apart from its cached value. */
final class HeapEstimate {
    /** The object's entries in the store's index, in the watch cache and in the garbage collector. */
    static final int INDEX_BYTES = 1280;
    /** Smaller objects are not parsed: their references cost a few times {@link #INDEX_BYTES} at most. */
    private static final int MIN_PARSED_BYTES = 1024;
    /** Heap bytes per byte of JSON, for the shortest owner references and finalizers. */
    private static final int REFERENCE_FACTOR = 8;

    private static final JsonFactory JSON = new JsonFactory();

    private HeapEstimate() {}

    /** @param isDecoded whether built-in components keep decoded copies of the object */
    static int of(Bytes json, boolean isDecoded) {
        return INDEX_BYTES + (isDecoded ? decodedBytes(json) : REFERENCE_FACTOR * referenceBytes(json));
    }

    /**
     * Estimates the heap size of the decoded copies in informers: the text, plus one object per brace and one field per comma in the
     * JSON.
     */
    private static int decodedBytes(Bytes json) {
        int bytes = 3 * json.length();
        for (int i = 0; i < json.length(); i++) {
            byte next = json.at(i);
            bytes += next == '{' ? 100 : next == ',' ? 30 : 0;
        }
        return bytes;
    }

    /** The JSON length of the owner references and finalizers, which the garbage collector keeps of every object. */
    private static int referenceBytes(Bytes json) {
        if (json.length() < MIN_PARSED_BYTES) {
            return 0;
        }
        long bytes = 0;
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), json.toByteArray())) {
            parser.nextToken();
            while (parser.nextToken() == JsonToken.PROPERTY_NAME
                    && !parser.currentName().equals("metadata")) {
                parser.nextToken();
                parser.skipChildren();
            }
            parser.nextToken();
            for (String field = parser.nextName(); field != null; field = parser.nextName()) {
                parser.nextToken();
                long start = parser.currentLocation().getByteOffset();
                parser.skipChildren();
                if (field.equals("ownerReferences") || field.equals("finalizers")) {
                    bytes += parser.currentLocation().getByteOffset() - start;
                }
            }
        } catch (JacksonException e) {
            return 0; // no component can decode it, so none keeps a copy
        }
        return (int) bytes;
    }
}
