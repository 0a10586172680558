package io.kvorum.notifications;

import io.kvorum.model.Sha256;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.snapshot.s3.ProxyRules;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The notification flags of a server.
 *
 * @param siteName empty to derive the name from the cluster's CA
 * @param receivers a receiver that is listed twice is used once
 */
public record NotificationSettings(String siteName, List<Receiver> receivers, ProxyRules proxies) {
    public NotificationSettings {
        Map<String, Receiver> distinct = new LinkedHashMap<>();
        receivers.forEach(receiver -> distinct.putIfAbsent(receiver.id(), receiver));
        receivers = List.copyOf(distinct.values());
    }

    /** Returns the configured name, or else one that is derived from the cluster's CA. */
    public String site(ServerCertificates certificates) {
        byte[] caKey = certificates.serverCa().certificate().getPublicKey().getEncoded();
        return siteName.isEmpty() ? "kvorum-" + Sha256.hex(caKey).substring(0, 8) : siteName;
    }

    public boolean isEnabled() {
        return !receivers.isEmpty();
    }
}
