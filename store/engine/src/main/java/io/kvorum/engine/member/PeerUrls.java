package io.kvorum.engine.member;

import io.kvorum.store.StoreException.MembersRejected;
import io.kvorum.store.StoreException.MembersRejected.Reason;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Validates peer URLs by etcd's rules. Stateless. */
final class PeerUrls {
    private static final String FORM = "; use the form https://10.0.0.2:2380";

    private PeerUrls() {}

    /**
     * The address of the first URL.
     *
     * @throws MembersRejected if a URL is not a valid peer URL
     */
    static InetSocketAddress address(List<String> urls) {
        if (urls.isEmpty()) {
            throw rejected("a member needs a peer URL" + FORM);
        }
        return urls.stream().map(PeerUrls::address).toList().getFirst();
    }

    private static InetSocketAddress address(String url) {
        try {
            URI parsed = new URI(url.strip());
            String scheme = String.valueOf(parsed.getScheme());
            if (!scheme.equals("http") && !scheme.equals("https")) {
                throw rejected("the peer URL " + url + " must use http or https" + FORM);
            }
            String path = String.valueOf(parsed.getRawPath());
            if (!path.isEmpty() && !path.equals("/")) {
                throw rejected("the peer URL " + url + " must not have a path" + FORM);
            }
            return address(url, parsed.getRawAuthority());
        } catch (URISyntaxException e) {
            throw rejected("the peer URL " + url + " is invalid: " + e.getMessage() + FORM);
        }
    }

    /**
     * Parses the address from the URL's authority. Does not use the host that the URI class parses, because that class rejects names
     * with underscores.
     */
    private static InetSocketAddress address(String url, @Nullable String authority) {
        int colon = authority == null ? -1 : authority.lastIndexOf(':');
        if (authority == null || colon < 1 || authority.endsWith("]")) {
            throw rejected("the peer URL " + url + " must have a host and a port" + FORM);
        }
        String host = authority.substring(0, colon).replace("[", "").replace("]", "");
        try {
            return new InetSocketAddress(host, Integer.parseInt(authority.substring(colon + 1)));
        } catch (IllegalArgumentException e) {
            throw rejected("the peer URL " + url + " must have a port from 0 to 65535" + FORM);
        }
    }

    private static MembersRejected rejected(String why) {
        return new MembersRejected(Reason.BAD_ADDRESS, why);
    }
}
