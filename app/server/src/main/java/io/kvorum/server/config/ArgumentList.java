package io.kvorum.server.config;

import io.kvorum.model.argument.ComponentArgument;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Combines the values of a flag such as {@code --kubelet-arg}. K3s passes a repeated key to the component several times, so a list
 * accumulates, and otherwise the last value applies. {@code key+=value} adds a value after the default, and {@code key-=value} before it.
 * Not thread-safe.
 */
final class ArgumentList {
    private static final Pattern ARGUMENT = Pattern.compile("(?s)-*+([^=]+?)(?:([+-]?)=(.*))?");

    /** The types of arguments whose values may contain commas. */
    private static final Set<String> REPEATABLE_TYPES = Set.of("repeatable", "key=value");

    private static final String K3S_CIPHER_SUITES = String.join(
            ",",
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");

    private final List<ComponentArgument> declared;
    private final Map<String, String> computedDefaults;
    private final SortedMap<String, String> values = new TreeMap<>();

    ArgumentList(List<ComponentArgument> declared, String clusterDomain) {
        this.declared = declared;
        String issuer = "https://kubernetes.default.svc." + clusterDomain;
        this.computedDefaults = Map.ofEntries(
                Map.entry("service-account-issuer", issuer),
                Map.entry("api-audiences", issuer + ",k3s"),
                Map.entry("authorization-mode", "Node,RBAC"),
                Map.entry("controllers", "*"),
                Map.entry("tls-cipher-suites", K3S_CIPHER_SUITES));
    }

    /** Returns false if the argument has no key. A key without a value means {@code true}, as in the upstream components. */
    boolean add(String argument) {
        Matcher parts = ARGUMENT.matcher(argument);
        if (!parts.matches() || parts.group(1).isBlank()) {
            return false;
        }
        String key = parts.group(1);
        String modifier = Optional.ofNullable(parts.group(2)).orElse("");
        String value = Optional.ofNullable(parts.group(3)).orElse("true");
        String separator = separator(key);
        String earlier = values.getOrDefault(key, modifier.isEmpty() || separator.isEmpty() ? "" : defaultOf(key));
        if (earlier.isEmpty()) {
            values.put(key, value);
        } else {
            values.put(key, modifier.equals("-") ? join(value, separator, earlier) : join(earlier, separator, value));
        }
        return true;
    }

    SortedMap<String, String> values() {
        return new TreeMap<>(values);
    }

    Optional<ComponentArgument> declaration(String key) {
        return declared.stream().filter(argument -> argument.name().equals(key)).findFirst();
    }

    /** Returns an empty string for an argument that has a single value. */
    private String separator(String key) {
        String type = declaration(key).map(ComponentArgument::type).orElse("");
        if (REPEATABLE_TYPES.contains(type)) {
            return "\n";
        }
        return type.endsWith("list") || key.equals("feature-gates") ? "," : "";
    }

    private String defaultOf(String key) {
        return computedDefaults.getOrDefault(
                key, declaration(key).map(ComponentArgument::defaultText).orElse(""));
    }

    private static String join(String first, String separator, String last) {
        if (separator.isEmpty() || first.isEmpty()) {
            return last;
        }
        return last.isEmpty() ? first : first + separator + last;
    }
}
