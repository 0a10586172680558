package io.kvorum.pki.revocation;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The node to which a certificate was issued, as the subject alternative name {@code kvorum://node/NAME/GENERATION}.
 *
 * @param generation distinguishes the hosts that have had this name: empty for the first one, and random after a revocation, so that an
 *     earlier host cannot put it into a certificate request
 */
public record NodeBinding(String node, String generation) {
    /** The header with which an agent declares that it replaces its unbound certificates. */
    public static final String HEADER = "Kvorum-Node-Binding";

    /** The users that all agents share. Only the binding tells their certificates apart. */
    public static final Set<String> SHARED_USERS = Set.of("system:kube-proxy", "system:k3s-controller");

    private static final Pattern FORMAT = Pattern.compile("kvorum://node/([^/]+)/([^/]*)");

    /** Returns the binding; empty for a certificate without one, such as those from K3s or a CertificateSigningRequest. */
    public static Optional<NodeBinding> of(X509Certificate certificate) {
        try {
            return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .map(name -> FORMAT.matcher(String.valueOf(name.get(1))))
                    .filter(Matcher::matches)
                    .map(parts -> new NodeBinding(parts.group(1), parts.group(2)))
                    .findFirst();
        } catch (CertificateParsingException e) {
            return Optional.empty();
        }
    }

    public String uri() {
        return "kvorum://node/" + node + "/" + generation;
    }
}
