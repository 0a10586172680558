package io.kvorum.certificates;

import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.ServerCertificates;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The API server's serving certificate. Unless it is strict, it adds SANs for the names and addresses by which clients with a valid
 * token reached this server, such as a load balancer's. Thread-safe.
 */
public final class ServingCertificate {
    private static final Logger LOG = LoggerFactory.getLogger(ServingCertificate.class);
    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9:]([-A-Za-z0-9.:]{0,251}[A-Za-z0-9])?");
    /**
     * The maximum number of SANs added at run time, even for clients with a valid token, because more SANs would slow down every
     * handshake.
     */
    private static final int MAX_LEARNED = 32;

    private final ServerCertificates certificates;
    private final ServerCertificates.Names given;
    private final boolean isStrict;
    private final ReloadableKeyManager keys;
    private final List<String> learned = new ArrayList<>();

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
     * @return true if it was added
     */
    synchronized boolean learn(String host) {
        if (isStrict
                || given.apiNames().contains(host)
                || learned.contains(host)
                || learned.size() >= MAX_LEARNED
                || !HOST.matcher(host).matches()) {
            return false;
        }
        learned.add(host);
        List<String> all = new ArrayList<>(given.apiNames());
        all.addAll(learned);
        keys.replace(certificates.apiServing(
                new ServerCertificates.Names(given.nodeName(), all, given.etcdNames(), given.memberUri())));
        LOG.atInfo().addKeyValue("name", host).log("added a SAN to the API server certificate");
        return true;
    }
}
