package io.kvorum.http;

/** The size limits that apply to both network requests and in-process calls. */
final class HttpLimits {
    /** Upstream's limit on a request's body: above it etcd's own limit of 1.5 MiB could not be met anyway. */
    static final long DEFAULT_BODY_BYTES = 3L * 1024 * 1024;

    private HttpLimits() {}
}
