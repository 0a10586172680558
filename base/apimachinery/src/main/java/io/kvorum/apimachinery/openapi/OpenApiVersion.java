package io.kvorum.apimachinery.openapi;

/** The differences between the schema notations of OpenAPI v2 and v3. */
enum OpenApiVersion {
    V2("#/definitions/"),
    V3("#/components/schemas/");

    private final String root;

    OpenApiVersion(String root) {
        this.root = root;
    }

    String reference(String schema) {
        return root + schema;
    }
}
