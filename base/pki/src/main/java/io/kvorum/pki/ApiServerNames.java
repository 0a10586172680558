package io.kvorum.pki;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.util.IPAddress;

/**
 * The DNS names and addresses of the API servers. One CA signs the serving certificates of API servers and kubelets, so a kubelet's
 * certificate must not be valid for any of them. Loopback is exempt, because it always means the client's own host. Immutable.
 */
public final class ApiServerNames {
    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", canonical("::1"));

    private final Set<String> names;

    /** @param names may include wildcards such as {@code *.example.com} */
    public ApiServerNames(Collection<String> names) {
        this.names = names.stream().map(ApiServerNames::canonical).collect(Collectors.toUnmodifiableSet());
    }

    /** Returns true if a client could accept a certificate with this name as an API server's. That holds for every wildcard. */
    public boolean overlaps(String name) {
        String host = canonical(name);
        int dot = host.indexOf('.');
        return !LOOPBACK.contains(host)
                && (host.contains("*")
                        || names.contains(host)
                        || (dot >= 0 && names.contains("*" + host.substring(dot))));
    }

    /** Returns the one notation of an IP address, or a DNS name in lower case without a trailing dot. */
    public static String canonical(String name) {
        if (!IPAddress.isValid(name)) {
            return name.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        }
        return textOf(new GeneralName(GeneralName.iPAddress, name));
    }

    static String textOf(GeneralName name) {
        try {
            return name.getName() instanceof ASN1OctetString address
                    ? InetAddress.getByAddress(address.getOctets()).getHostAddress()
                    : name.getName().toString();
        } catch (UnknownHostException e) {
            throw new PkiException("an IP address must have 4 or 16 bytes", e);
        }
    }
}
