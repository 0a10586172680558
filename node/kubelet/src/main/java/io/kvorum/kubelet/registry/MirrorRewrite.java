package io.kvorum.kubelet.registry;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A {@code rewrite} rule of a mirror that puts a prefix before every repository name, such as {@code "^(.*)": "proxy/$1"}. It becomes a part of the mirror's URL, and needs no {@link RewriteRedirector}.
 *
 * @param prefix without a trailing slash
 */
record MirrorRewrite(String prefix) {
    private static final Pattern WHOLE_NAME = Pattern.compile("\\^?\\(\\^?\\.[*+]\\$?\\)\\$?");
    private static final Pattern PREFIXED = Pattern.compile("/?((?:[a-z0-9][a-z0-9._-]*/)+)\\$(?:1|\\{1})");

    /** Converts a mirror's rewrite rules; returns empty if they do anything other than add a prefix. */
    static Optional<MirrorRewrite> of(List<YamlField> rules) {
        if (rules.size() != 1 || !WHOLE_NAME.matcher(rules.getFirst().name()).matches()) {
            return Optional.empty();
        }
        Matcher replacement = PREFIXED.matcher(rules.getFirst().text());
        return replacement.matches()
                ? Optional.of(new MirrorRewrite(replacement.group(1).replaceFirst("/$", "")))
                : Optional.empty();
    }

    String urlAt(URI endpoint) {
        String path = endpoint.getRawPath().replaceFirst("/+$", "");
        return endpoint.resolve(path.isEmpty() ? "/v2" : path) + "/" + prefix;
    }
}
