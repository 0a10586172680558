package io.kvorum.certificates;

import io.kvorum.pki.ApiServerNames;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.supervisor.JoinClient;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The API server's serving certificate. Unless it is strict, it adds SANs for the names and addresses by which clients with a valid
 * token reached this server, such as a load balancer's. Thread-safe.
 */
public final class ServingCertificate {
    private static final Logger LOG = LoggerFactory.getLogger(ServingCertificate.class);
    private static final String LABEL = "[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?";

    /** A canonical DNS name, IPv4 address or IPv6 address. Some clients reject a certificate that has a malformed SAN. */
    private static final Pattern HOST =
            Pattern.compile("(?=.{1,253}$)%s(\\.%s)*|[0-9a-f]{1,4}(:[0-9a-f]{1,4}){7}".formatted(LABEL, LABEL));
    /**
     * The maximum number of SANs added at run time, even for clients with a valid token, because more SANs would slow down every
     * handshake.
     */
    private static final int MAX_LEARNED = 32;

    /** Agents leave the remaining SANs to servers. */
    private static final int MAX_FROM_AGENTS = 24;

    /** Limits a host that uses its token to join under many node names. */
    private static final int MAX_PER_ADDRESS = 8;

    private static final int MAX_PER_CLIENT = 4;

    /** The client of the SANs whose record names none. They stay in the certificate, whatever the shares are. */
    static final JoinClient UNKNOWN = new JoinClient("", "", false);

    private final ServerCertificates certificates;
    private final ServerCertificates.Names given;
    private final boolean isStrict;
    private final ReloadableKeyManager keys;
    private final Map<String, JoinClient> learned = new LinkedHashMap<>();

    ServingCertificate(ServerCertificates certificates, ServerCertificates.Names given, boolean isStrict) {
        this.certificates = certificates;
        this.given = given;
        this.isStrict = isStrict;
        this.keys = certificates.live(certificates.apiServing(given));
    }

    ReloadableKeyManager keys() {
        return keys;
    }

    /**
     * Adds a SAN, effective from the next handshake.
     *
     * @param host in canonical notation
     * @return true if it was added, or if a trusted client confirmed an agent's SAN
     */
    synchronized boolean learn(String host, JoinClient client) {
        JoinClient earlier = learned.get(host);
        if (earlier != null) {
            return client.isTrusted() && !earlier.isTrusted() && learned.replace(host, earlier, client);
        }
        if (isStrict
                || given.apiNames().stream().map(ApiServerNames::canonical).anyMatch(host::equals)
                || !HOST.matcher(host).matches()
                || !isWithinLimits(client)) {
            return false;
        }
        learned.put(host, client);
        List<String> all = new ArrayList<>(given.apiNames());
        all.addAll(learned.keySet());
        keys.replace(certificates.apiServing(
                new ServerCertificates.Names(given.nodeName(), all, given.etcdNames(), given.memberUri())));
        LOG.atInfo()
                .addKeyValue("name", host)
                .addKeyValue("address", client.address())
                .log("added a SAN to the API server certificate");
        return true;
    }

    private boolean isWithinLimits(JoinClient client) {
        if (learned.size() >= MAX_LEARNED) {
            return false;
        }
        return client.isTrusted()
                || client.equals(UNKNOWN)
                || (countFromAgents(_ -> true) < MAX_FROM_AGENTS
                        && countFromAgents(other -> other.address().equals(client.address())) < MAX_PER_ADDRESS
                        && countFromAgents(other -> other.id().equals(client.id())) < MAX_PER_CLIENT);
    }

    private long countFromAgents(Predicate<JoinClient> filter) {
        return learned.values().stream()
                .filter(client -> !client.isTrusted())
                .filter(filter)
                .count();
    }

    /** Returns the SANs that no agent has chosen. If an agent's SANs were reserved, it could block other nodes' names. */
    synchronized List<String> trustedNames() {
        List<String> names = new ArrayList<>(given.apiNames());
        learned.forEach((host, client) -> {
            if (client.isTrusted()) {
                names.add(host);
            }
        });
        return names;
    }
}
