package io.kvorum.apimachinery.codec;

/** The representation of an object that a client requests. */
public enum Representation {
    /** The object or list itself. */
    OBJECT,
    /** Rows and columns: {@code as=Table}. */
    TABLE,
    /** {@code as=PartialObjectMetadata} */
    METADATA,
    /** {@code as=PartialObjectMetadataList} */
    METADATA_LIST
}
