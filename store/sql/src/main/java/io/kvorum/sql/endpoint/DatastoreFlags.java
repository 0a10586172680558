package io.kvorum.sql.endpoint;

/** The raw {@code --datastore-…} flags, empty where unset. The endpoint may contain a password. */
public record DatastoreFlags(String endpoint, String caFile, String certFile, String keyFile) {
    @Override
    public String toString() {
        return "DatastoreFlags[" + Endpoint.schemeOf(endpoint) + "]";
    }
}
