package io.kvorum.apiserver.watch;

import io.kvorum.apimachinery.codec.Encoding;
import tools.jackson.databind.node.ObjectNode;

/** What a watcher wants to see of each object; immutable, any thread. */
public sealed interface EventEncoding {
    /** How it is written. */
    Encoding wire();

    /** Whether nothing but the object's metadata is shown. */
    boolean isOfMetadata();

    /** The object itself, from its stored bytes. */
    record Plain(Encoding wire) implements EventEncoding {
        @Override
        public boolean isOfMetadata() {
            return false;
        }
    }

    /**
     * Something made of the object, such as a table.
     *
     * @param metadataVersion the version of meta.k8s.io if it is a PartialObjectMetadata, otherwise empty
     * @param key equal for watchers that get the same bytes, which are made once for all of them
     */
    record Transformed(Encoding wire, String metadataVersion, Object key, Form form) implements EventEncoding {
        @Override
        public boolean isOfMetadata() {
            return !metadataVersion.isEmpty();
        }
    }

    /** Makes what is shown of an object. */
    @FunctionalInterface
    interface Form {
        /** @param isFirst whether it is the first event of a stream, which may tell more than later ones */
        ObjectNode of(ObjectNode object, boolean isFirst);
    }
}
