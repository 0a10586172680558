package io.kvorum.apiserver.watch;

import io.kvorum.apimachinery.codec.Encoding;
import tools.jackson.databind.node.ObjectNode;

/** The representation in which a watcher receives objects. Immutable. */
public sealed interface EventEncoding {
    /** The wire format. */
    Encoding wire();

    /** Returns true if events contain only the object's metadata. */
    boolean isOfMetadata();

    /** The object itself, from its stored bytes. */
    record Plain(Encoding wire) implements EventEncoding {
        @Override
        public boolean isOfMetadata() {
            return false;
        }
    }

    /**
     * A representation derived from the object, such as a Table.
     *
     * @param metadataVersion the version of meta.k8s.io if it is a PartialObjectMetadata, otherwise empty
     * @param key equal for watchers that share the same encoded bytes
     */
    record Transformed(Encoding wire, String metadataVersion, Object key, Form form) implements EventEncoding {
        @Override
        public boolean isOfMetadata() {
            return !metadataVersion.isEmpty();
        }
    }

    /** Derives the representation of an object. */
    @FunctionalInterface
    interface Form {
        /** @param isFirst whether it is the first event of a stream, which may contain more than later ones */
        ObjectNode of(ObjectNode object, boolean isFirst);
    }
}
