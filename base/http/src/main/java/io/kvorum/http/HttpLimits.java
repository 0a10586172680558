package io.kvorum.http;

/** The size limits that apply to both network requests and in-process calls. */
final class HttpLimits {
    /** Upstream's request body limit. A larger body would exceed etcd's 1.5 MiB limit anyway. */
    static final long DEFAULT_BODY_BYTES = 3L * 1024 * 1024;

    private HttpLimits() {}
}
