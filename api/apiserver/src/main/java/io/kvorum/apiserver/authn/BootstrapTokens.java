package io.kvorum.apiserver.authn;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.apiserver.cluster.KnownResources;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.InstantSource;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.node.ObjectNode;

/** Authenticates bootstrap tokens ({@code ID.SECRET}), which are stored as Secrets in kube-system. Thread-safe. */
final class BootstrapTokens implements TokenAuthenticator {
    private static final Pattern TOKEN = Pattern.compile("([a-z0-9]{6})\\.([a-z0-9]{16})");
    private static final Pattern GROUP = Pattern.compile("system:bootstrappers:[a-z0-9:-]{0,255}[a-z0-9]");

    private final ClusterObjects objects;
    private final InstantSource clock;

    BootstrapTokens(ClusterObjects objects, InstantSource clock) {
        this.objects = objects;
        this.clock = clock;
    }

    @Override
    public Optional<TokenResult> check(String token, List<String> audiences) {
        Matcher parts = TOKEN.matcher(token);
        if (!parts.matches()) {
            return Optional.empty();
        }
        String id = parts.group(1);
        return Optional.of(objects.find(KnownResources.SECRETS, "kube-system", "bootstrap-token-" + id)
                .filter(secret -> Tree.text(secret, "type").equals("bootstrap.kubernetes.io/token"))
                .filter(secret -> !Fields.isBeingDeleted(secret))
                .filter(secret -> isSame(value(secret, "token-id"), id))
                .filter(secret -> isSame(value(secret, "token-secret"), parts.group(2)))
                .map(secret -> caller(id, secret))
                .orElseGet(() -> new TokenResult.Rejected("bootstrap token not found")));
    }

    private TokenResult caller(String id, ObjectNode secret) {
        if (!value(secret, "usage-bootstrap-authentication").equals("true")) {
            return new TokenResult.Rejected("bootstrap token %s is not enabled for authentication".formatted(id));
        }
        if (isExpired(value(secret, "expiration"))) {
            return new TokenResult.Rejected("bootstrap token %s has expired".formatted(id));
        }
        List<String> groups = new ArrayList<>(List.of("system:bootstrappers"));
        Arrays.stream(value(secret, "auth-extra-groups").split(","))
                .filter(group -> !group.isEmpty())
                .forEach(groups::add);
        return groups.stream()
                .skip(1)
                .filter(group -> !GROUP.matcher(group).matches())
                .findFirst()
                .<TokenResult>map(wrong -> new TokenResult.Rejected(
                        "bootstrap token %s has the group \"%s\", which does not match system:bootstrappers:*"
                                .formatted(id, wrong)))
                .orElseGet(() ->
                        new TokenResult.Known(new Caller("system:bootstrap:" + id, "", groups, Map.of()), List.of()));
    }

    /** Returns true if the time has passed or cannot be parsed. */
    private boolean isExpired(String expiration) {
        try {
            return !expiration.isEmpty()
                    && !OffsetDateTime.parse(expiration).toInstant().isAfter(clock.instant());
        } catch (DateTimeParseException unreadable) {
            return true;
        }
    }

    private static boolean isSame(String held, String shown) {
        return MessageDigest.isEqual(held.getBytes(StandardCharsets.UTF_8), shown.getBytes(StandardCharsets.UTF_8));
    }

    private static String value(ObjectNode secret, String key) {
        return new String(Base64.getMimeDecoder().decode(Tree.text(secret, "data", key)), StandardCharsets.UTF_8);
    }
}
