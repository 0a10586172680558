package io.kvorum.kubelet.image;

import com.google.re2j.Pattern;
import io.kvorum.model.regex.BoundedRegex;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The images that a key of a Docker configuration matches: a host with {@code *} wildcards in its labels, a port and a path prefix, such
 * as {@code *.registry.local:5000/team}.
 */
record CredentialScope(List<String> hostParts, String port, String path) {
    /** Sorts the most specific scope first. */
    static final Comparator<CredentialScope> CLOSEST_FIRST = Comparator.comparingInt(
                    (CredentialScope scope) -> scope.path.length())
            .reversed()
            .thenComparing(scope -> scope.hostParts.toString().contains("*"));

    private static final int LONGEST_HOST = 253;
    private static final Set<String> DOCKER_HUB = Set.of("index.docker.io", "registry-1.docker.io");

    /** Parses a key as users and {@code docker login} write it, with an optional scheme and API version. */
    static CredentialScope ofKey(String key) {
        CredentialScope scope = of(key.strip().replaceFirst("^https?://", ""));
        return new CredentialScope(
                scope.hostParts,
                scope.port,
                scope.path.replaceFirst("^/v[12](/|$)", "/").replaceFirst("/$", ""));
    }

    /** The scope of an image. A name without a registry refers to Docker Hub. */
    static CredentialScope ofImage(String image) {
        int slash = image.indexOf('/');
        String first = slash < 0 ? "" : image.substring(0, slash);
        boolean hasRegistry = first.contains(".") || first.contains(":") || first.equals("localhost");
        if (hasRegistry) {
            return of(image);
        }
        return of("docker.io/" + (slash < 0 ? "library/" : "") + image);
    }

    private static CredentialScope of(String text) {
        int slash = text.indexOf('/');
        String authority = (slash < 0 ? text : text.substring(0, slash)).toLowerCase(Locale.ROOT);
        int colon = authority.lastIndexOf(':');
        boolean hasPort = colon > authority.lastIndexOf(']');
        String host = hasPort ? authority.substring(0, colon) : authority;
        return new CredentialScope(
                List.of((DOCKER_HUB.contains(host) ? "docker.io" : host).split("\\.", -1)),
                hasPort ? authority.substring(colon + 1) : "",
                slash < 0 ? "" : text.substring(slash));
    }

    /** Returns the registry name: the host and, if set, the port. */
    String registry() {
        return String.join(".", hostParts) + (port.isEmpty() ? "" : ":" + port);
    }

    boolean covers(CredentialScope image) {
        if (!port.equals(image.port) || hostParts.size() != image.hostParts.size() || !image.path.startsWith(path)) {
            return false;
        }
        for (int i = 0; i < hostParts.size(); i++) {
            if (!matches(hostParts.get(i), image.hostParts.get(i))) {
                return false;
            }
        }
        return true;
    }

    private static boolean matches(String glob, String part) {
        String pattern = Pattern.quote(glob).replace("\\*", ".*").replace("\\?", ".");
        return glob.equals(part)
                || (glob.length() <= LONGEST_HOST
                        && BoundedRegex.compile(pattern).matches(part));
    }
}
