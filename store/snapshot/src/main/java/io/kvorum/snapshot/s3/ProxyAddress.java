package io.kvorum.snapshot.s3;

import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The address and credentials of a proxy. {@code toString} hides the credentials. */
record ProxyAddress(Proxy.Type type, String host, int port, Optional<Credentials> credentials) {
    private static final Pattern FORM = Pattern.compile(
            "(?:([a-z][a-z0-9+.-]*)://)?(?:([^/]*)@)?(\\[[^]/]+]|[^]\\[:/@\\s]+)(?::(\\d{1,5}))?/?",
            Pattern.CASE_INSENSITIVE);

    /** The proxy credentials. */
    record Credentials(String user, String password) {
        @Override
        public String toString() {
            return "credentials";
        }
    }

    /**
     * Parses an address as Go does: the default scheme is HTTP, and the default port is the scheme's.
     *
     * @param source the flag or variable, for the error message
     * @throws IllegalArgumentException if the address is invalid
     */
    static ProxyAddress parse(String text, String source) {
        Matcher parts = FORM.matcher(text.strip());
        if (!parts.matches()) {
            throw unusable(source);
        }
        String scheme = Optional.ofNullable(parts.group(1)).orElse("http").toLowerCase(Locale.ROOT);
        Proxy.Type type = switch (scheme) {
            case "http" -> Proxy.Type.HTTP;
            case "socks5", "socks5h" -> Proxy.Type.SOCKS;
            default -> throw unusable(source);
        };
        int port = parts.group(4) == null ? usualPort(type) : Integer.parseInt(parts.group(4));
        Optional<Credentials> credentials = Optional.ofNullable(parts.group(2))
                .filter(each -> !each.isEmpty())
                .map(each -> credentials(each, source));
        if (port < 1 || port > 65535 || (type == Proxy.Type.SOCKS && credentials.isPresent())) {
            throw unusable(source);
        }
        return new ProxyAddress(type, parts.group(3).replaceAll("[\\[\\]]", ""), port, credentials);
    }

    private static int usualPort(Proxy.Type type) {
        return type == Proxy.Type.SOCKS ? 1080 : 80;
    }

    private static Credentials credentials(String text, String source) {
        int colon = text.indexOf(':');
        try {
            return colon < 0
                    ? new Credentials(decoded(text), "")
                    : new Credentials(decoded(text.substring(0, colon)), decoded(text.substring(colon + 1)));
        } catch (IllegalArgumentException e) {
            // the cause is omitted, because its message may contain part of the password
            throw unusable(source);
        }
    }

    private static String decoded(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private static IllegalArgumentException unusable(String source) {
        return new IllegalArgumentException(
                source + " must be the address of a proxy, such as http://proxy.example:3128, "
                        + "http://USER:PASSWORD@proxy.example:3128 (encode % as %25) or socks5://proxy.example:1080");
    }

    /** The hostname is not resolved until a connection is opened. */
    Proxy proxy() {
        return new Proxy(type, InetSocketAddress.createUnresolved(host, port));
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
