package io.kvorum.apimachinery.codec;

/** The representation of an object that a client requests. */
public enum Representation {
    /** The object or list itself. */
    OBJECT,
    /** Rows and columns: {@code as=Table}. */
    TABLE,
    /** Only the object's metadata, requested with {@code as=PartialObjectMetadata}. */
    METADATA,
    /** Only the metadata of a list's items, requested with {@code as=PartialObjectMetadataList}. */
    METADATA_LIST
}
