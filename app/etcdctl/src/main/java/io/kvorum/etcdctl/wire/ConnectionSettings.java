package io.kvorum.etcdctl.wire;

import java.time.Duration;
import java.util.List;

/** The settings for connecting to etcd. An empty file name means none. {@code secureByDefault} applies to endpoints without a scheme. */
public record ConnectionSettings(
        List<String> endpoints,
        String cacert,
        String cert,
        String key,
        boolean skipVerification,
        boolean secureByDefault,
        Duration dialTimeout,
        Duration commandTimeout,
        Duration keepaliveTime,
        Duration keepaliveTimeout,
        Credentials credentials) {
    public ConnectionSettings {
        endpoints = List.copyOf(endpoints);
    }

    boolean secure(String endpoint) {
        if (endpoint.startsWith("https://")) {
            return true;
        }
        if (endpoint.startsWith("http://")) {
            return false;
        }
        return secureByDefault || !cacert.isEmpty() || !cert.isEmpty();
    }
}
