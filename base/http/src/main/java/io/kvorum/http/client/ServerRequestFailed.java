package io.kvorum.http.client;

import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.PKIXReason;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import tools.jackson.core.JacksonException;

/** Thrown when a server rejects a request, or sends no valid response. The message is for users, and names the server. */
public final class ServerRequestFailed extends IOException {
    private final int status;
    private final String reason;

    /** Creates a rejection, whose message is the prefix and the reason. */
    public ServerRequestFailed(int status, String prefix, String reason) {
        super(prefix + reason);
        this.status = status;
        this.reason = reason;
    }

    ServerRequestFailed(String problem, Throwable cause) {
        super(problem + ": " + describe(cause), cause);
        this.status = 0;
        this.reason = describe(cause);
    }

    private static String describe(Throwable cause) {
        return switch (cause) {
            case SSLHandshakeException rejected
            when hasNoTrustedChain(rejected) -> "the server's certificate is not signed by the cluster's CA";
            case ConnectException _ -> "connection refused";
            case UnknownHostException _ -> "unknown host";
            case JacksonException malformed -> malformed.getOriginalMessage();
            default ->
                Objects.requireNonNullElse(cause.getMessage(), cause.getClass().getSimpleName());
        };
    }

    private static boolean hasNoTrustedChain(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof CertPathBuilderException
                        || (cause instanceof CertPathValidatorException invalid
                                && (invalid.getReason() == PKIXReason.NO_TRUST_ANCHOR
                                        || invalid.getReason()
                                                == CertPathValidatorException.BasicReason.INVALID_SIGNATURE)));
    }

    /** Returns the HTTP status of a rejection, or else 0. */
    public int status() {
        return status;
    }

    /** Returns the server's own message, or why there is no response. */
    public String reason() {
        return reason;
    }

    public boolean isRejection() {
        return status != 0;
    }

    /** Returns true if the same request would be rejected again. */
    public boolean isPermanent() {
        return isRejection() && status < 500 && status != 429;
    }

    /** Returns true if nothing listens on the server's port. */
    public boolean isRefused() {
        return getCause() instanceof ConnectException;
    }

    /** Returns true if the server's certificate is not signed by the cluster's CA. */
    public boolean isOfUnknownCa() {
        return getCause() instanceof SSLHandshakeException rejected && hasNoTrustedChain(rejected);
    }

    /** Returns true if the request exceeded its deadline. The server may still carry it out. */
    public boolean isTimeout() {
        return getCause() instanceof TimeoutException;
    }
}
