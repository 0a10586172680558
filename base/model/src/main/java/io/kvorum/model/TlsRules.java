package io.kvorum.model;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The TLS versions and cipher suites that a server supports, by their Java names (IANA's for the suites).
 *
 * @param versions the newest first
 * @param cipherSuites in order of preference; unsupported ones are ignored; empty for the library's default
 */
public record TlsRules(List<String> versions, List<String> cipherSuites) {
    private static final List<String> VERSIONS = List.of("TLSv1.3", "TLSv1.2");
    /** The TLS 1.3 suites, which are all secure and, as in Go, not configurable. */
    private static final List<String> OF_TLS_13 =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    private static final Pattern SUITE = Pattern.compile("TLS_[A-Z0-9]+(_[A-Z0-9]+)+");

    /** The default, unless the configuration restricts it. */
    public static final TlsRules STANDARD = new TlsRules(VERSIONS, List.of());

    public TlsRules {
        versions = List.copyOf(versions);
        cipherSuites = List.copyOf(cipherSuites);
    }

    /**
     * @param isTls13Alone whether TLS 1.2 is disabled
     * @param suites of TLS 1.2, separated by commas; empty for all secure ones
     * @throws IllegalArgumentException if a suite name is unknown
     */
    public static TlsRules of(boolean isTls13Alone, String suites) {
        List<String> versions = isTls13Alone ? VERSIONS.subList(0, 1) : VERSIONS;
        List<String> chosen = Arrays.stream(suites.split(","))
                .map(String::strip)
                .filter(suite -> !suite.isEmpty())
                .map(TlsRules::checked)
                .toList();
        return new TlsRules(
                versions,
                chosen.isEmpty()
                        ? List.of()
                        : Stream.concat(OF_TLS_13.stream(), chosen.stream())
                                .distinct()
                                .toList());
    }

    private static String checked(String suite) {
        if (!SUITE.matcher(suite).matches()) {
            throw new IllegalArgumentException(
                    "unknown cipher suite \"%s\"; use a name such as TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"
                            .formatted(suite));
        }
        // Go's older name for these suites lacks the _SHA256 suffix
        return suite.endsWith("_CHACHA20_POLY1305") ? suite + "_SHA256" : suite;
    }
}
