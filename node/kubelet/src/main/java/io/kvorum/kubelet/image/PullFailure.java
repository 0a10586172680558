package io.kvorum.kubelet.image;

import io.kvorum.cri.CriException;
import java.util.regex.Pattern;

/** The cause of a failed pull. CRI has no codes for these, so they follow from the runtime's message. */
enum PullFailure {
    /** The request did not reach the registry, or the registry cannot serve anything. A captive portal fails the TLS handshake. */
    UNREACHABLE,
    /** The registry limits the rate of requests. */
    THROTTLED,
    /** The registry has refused the image, or the cause is unknown. */
    OTHER;

    /** These contain the image's name, which a tenant chooses. */
    private static final Pattern NAMES = Pattern.compile("\"[^\"]*\"|\\S*/\\S*/\\S*");

    private static final Pattern REFUSAL =
            Pattern.compile("(?i)\\b40[134] [a-z]|unauthorized|access denied|authorization failed|: not found");

    private static final Pattern NETWORK = Pattern.compile(
            "dial (tcp|udp)[ :]|proxyconnect |i/o timeout|TLS handshake timeout|timeout awaiting response|connection reset by peer"
                    + "|connection timed out|tls: failed to verify certificate|x509: |: (unexpected )?EOF|no progress in "
                    + "|\\b50[0234] [A-Z]|: (Bad Gateway|Service Unavailable|Gateway Timeout)");

    static PullFailure of(CriException failure) {
        return failure.kind() == CriException.Kind.TIMEOUT ? UNREACHABLE : of(failure.reason());
    }

    static PullFailure of(String reason) {
        String text = NAMES.matcher(reason).replaceAll("");
        if (REFUSAL.matcher(text).find()) {
            return OTHER;
        }
        if (text.contains("429 Too Many Requests")) {
            return THROTTLED;
        }
        return NETWORK.matcher(text).find() ? UNREACHABLE : OTHER;
    }
}
