package io.kvorum.kinds;

/** A flag for behaviour in which a kind differs from the default. */
public enum Trait {
    /** Only the kind's own validation rules check required fields and enumerations; the schema's constraints on these are ignored. */
    VALIDATED_BY_RULES,
    /** Changes do not increment {@code metadata.generation}. */
    WITHOUT_GENERATION,
    /** An update creates the object if it does not exist. */
    CREATED_BY_UPDATE,
    /** An update must specify a resourceVersion; for other kinds it is optional. */
    NEEDS_VERSION_TO_UPDATE,
    /** Each list item includes its kind and apiVersion, which untyped clients need. */
    NAMED_IN_LISTS
}
