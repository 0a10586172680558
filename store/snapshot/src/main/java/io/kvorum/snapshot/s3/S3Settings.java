package io.kvorum.snapshot.s3;

import io.kvorum.snapshot.catalogue.SnapshotName;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The S3 destination of snapshots and its connection settings.
 *
 * @param credentials empty to use the host's credentials, as the AWS tools do
 * @param timeout the limit for one upload, download or listing, including retries
 */
public record S3Settings(Place place, Connection connection, Optional<Credentials> credentials, Duration timeout) {
    /**
     * The location of the snapshots.
     *
     * @param folder the key prefix, without leading or trailing slashes; may be empty
     */
    public record Place(String bucket, String region, String folder) {
        String prefix() {
            return folder.isEmpty() ? "" : folder + "/";
        }

        String location(SnapshotName name) {
            return "s3://" + bucket + "/" + prefix() + name.text();
        }
    }

    /**
     * The connection settings.
     *
     * @param endpoint the host and an optional port
     * @param isPlain whether to use HTTP without TLS
     * @param isUnverified whether to skip certificate verification
     * @param authority CA certificates to trust in addition to the system's: a file name, PEM, or base64-encoded PEM; may be empty
     * @param proxies the rules that select a proxy
     */
    public record Connection(
            String endpoint,
            Lookup lookup,
            boolean isPlain,
            boolean isUnverified,
            String authority,
            ProxyRules proxies) {
        /** A regional AWS endpoint, or the global {@code s3.amazonaws.com}. */
        private static final Pattern PUBLIC =
                Pattern.compile("s3([.-](?!fips|accelerate)[a-z0-9-]+)?\\.amazonaws\\.com");
        /** Other AWS endpoints: FIPS, dual-stack, accelerated and VPC endpoints. */
        private static final Pattern SPECIAL = Pattern.compile("(s3(-fips|-accelerate)?(\\.dualstack)?(\\.[a-z0-9-]+)?"
                + "|.+\\.s3\\.[a-z0-9-]+\\.vpce)\\.amazonaws\\.com");

        /**
         * Returns true if the host is derived from the region. As in K3s, this applies to every public AWS endpoint, whichever region it
         * names. Other endpoints are used as given.
         */
        boolean isOfRegion() {
            return !isPlain && isPublic();
        }

        private boolean isPublic() {
            return PUBLIC.matcher(endpoint).matches();
        }

        boolean hasBucketInPath() {
            boolean isAmazon = isPublic() || SPECIAL.matcher(endpoint).matches();
            boolean isAlibaba = endpoint.matches(".+\\.aliyuncs\\.com(:\\d+)?");
            return lookup == Lookup.PATH || (lookup == Lookup.AUTO && !isAmazon && !isAlibaba);
        }

        URI address() {
            return URI.create((isPlain ? "http://" : "https://") + endpoint);
        }

        /** A human-readable description of the endpoint and its proxy. */
        public String route() {
            try {
                return endpoint
                        + proxies.forTarget(address())
                                .map(proxy -> " through the proxy " + proxy)
                                .orElse("");
            } catch (IllegalArgumentException e) {
                return endpoint;
            }
        }
    }

    /** The bucket addressing style. */
    public enum Lookup {
        /** Virtual-hosted style for AWS, and path style for other servers. */
        AUTO,
        DNS,
        PATH
    }

    /**
     * The keys of an account. {@code toString} hides them.
     *
     * @param sessionToken may be empty
     */
    public record Credentials(String accessKey, String secretKey, String sessionToken) {
        @Override
        public String toString() {
            return "credentials";
        }
    }
}
