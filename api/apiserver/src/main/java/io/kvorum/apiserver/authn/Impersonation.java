package io.kvorum.apiserver.authn;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apiserver.authn.ImpersonationRule.Part;
import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.http.Headers;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Replaces the caller with the identity in the {@code Impersonate-*} headers, if authorized. Thread-safe. */
final class Impersonation {
    private static final String AUTHENTICATION = "authentication.k8s.io";
    private static final String EXTRA_PREFIX = "impersonate-extra-";
    private static final String SERVICE_ACCOUNT_PREFIX = "system:serviceaccount:";

    private final ImpersonationRule rule;
    private final ConstrainedImpersonation constrained;

    Impersonation(ImpersonationRule rule) {
        this.rule = rule;
        this.constrained = new ConstrainedImpersonation(rule);
    }

    Caller apply(Caller caller, Headers headers, RequestInfo request) {
        String user = headers.first("Impersonate-User").orElse("");
        List<String> groups = headers.all("Impersonate-Group");
        String uid = headers.first("Impersonate-Uid").orElse("");
        Map<String, List<String>> extra = extra(headers);
        if (user.isEmpty()) {
            if (!groups.isEmpty() || !uid.isEmpty() || !extra.isEmpty()) {
                throw ApiException.unclassified(
                        "requested " + groups + " " + uid + " " + extra.keySet() + " without impersonating a user");
            }
            return caller;
        }
        Caller other = new Caller(user, uid, groups, extra);
        if (constrained.allows(caller, other, request)) {
            List<String> own = ConstrainedImpersonation.isNode(other) ? List.of("system:nodes") : groups;
            return new Caller(user, uid, groups(user, own), extra);
        }
        require(caller, other);
        return new Caller(user, uid, groups(user, groups), extra);
    }

    private void require(Caller caller, Caller other) {
        requireUser(caller, other.user());
        other.groups().forEach(group -> rule.require(caller, new Part("", "groups", "", "", group)));
        if (!other.uid().isEmpty()) {
            rule.require(caller, new Part(AUTHENTICATION, "uids", "", "", other.uid()));
        }
        other.extra()
                .forEach((key, values) -> values.forEach(
                        value -> rule.require(caller, new Part(AUTHENTICATION, "userextras", key, "", value))));
    }

    private void requireUser(Caller caller, String user) {
        String[] account = account(user);
        if (account.length == 2) {
            rule.require(caller, new Part("", "serviceaccounts", "", account[0], account[1]));
        } else {
            rule.require(caller, new Part("", "users", "", "", user));
        }
    }

    private static List<String> groups(String user, List<String> named) {
        List<String> groups = new ArrayList<>(named);
        String[] account = account(user);
        if (groups.isEmpty() && account.length == 2) {
            groups.addAll(ServiceAccountAuthenticator.serviceAccountGroups(account[0]));
        }
        String everybody = user.equals(Caller.ANONYMOUS.user()) ? "system:unauthenticated" : "system:authenticated";
        if (!groups.contains(everybody) && !groups.contains("system:unauthenticated")) {
            groups.add(everybody);
        }
        return groups;
    }

    /** Returns the namespace and name of a service account; empty for other users. */
    static String[] account(String user) {
        String[] parts = user.startsWith(SERVICE_ACCOUNT_PREFIX)
                ? user.substring(SERVICE_ACCOUNT_PREFIX.length()).split(":", -1)
                : new String[0];
        boolean isValid = parts.length == 2
                && Names.dns1123Label(parts[0]).isEmpty()
                && Names.dns1123Subdomain(parts[1]).isEmpty();
        return isValid ? parts : new String[0];
    }

    private static Map<String, List<String>> extra(Headers headers) {
        Map<String, List<String>> extra = new TreeMap<>();
        headers.forEach((name, value) -> {
            String lower = name.toLowerCase(Locale.ROOT);
            if (lower.startsWith(EXTRA_PREFIX)) {
                String key = URLDecoder.decode(lower.substring(EXTRA_PREFIX.length()), StandardCharsets.UTF_8);
                extra.computeIfAbsent(key, any -> new ArrayList<>()).add(value);
            }
        });
        return extra;
    }
}
