package io.kvorum.supervisor;

import io.kvorum.http.Exchange;
import io.kvorum.http.RequestAudit;
import io.kvorum.model.SubjectName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reports the users of supervisor requests to the audit log. Stateless. */
final class SupervisorAudit {
    private static final String AUTHENTICATED = "system:authenticated";
    private static final Pattern BOOTSTRAP_TOKEN = Pattern.compile("(?i:bearer)\\s+([a-z0-9]{6})\\.");

    private SupervisorAudit() {}

    /** Reports a request that is identified by its certificate, also if the supervisor rejects that certificate afterwards. */
    static void reportCertificate(Exchange exchange) {
        if (RequestAudit.isEnabled()
                && exchange.requestHeaders().first("Authorization").isEmpty()
                && !exchange.peerCertificates().isEmpty()) {
            SubjectName subject = SubjectName.of(exchange.peerCertificates().getFirst());
            report(exchange, subject.commonName(), subject.organizations());
        }
    }

    /** Reports a request that has been authenticated, if it has a token. */
    static void reportToken(SupervisorCaller caller, Exchange exchange) {
        Optional<String> authorization = exchange.requestHeaders().first("Authorization");
        if (!RequestAudit.isEnabled() || authorization.isEmpty()) {
            return;
        }
        Matcher bootstrap = BOOTSTRAP_TOKEN.matcher(authorization.get());
        if (bootstrap.lookingAt()) {
            report(exchange, "system:bootstrap:" + bootstrap.group(1), List.of("system:bootstrappers"));
        } else if (caller.role() == SupervisorCaller.Role.SERVER) {
            report(exchange, "server", List.of("k3s:server"));
        } else {
            report(exchange, "node", List.of("k3s:agent"));
        }
    }

    private static void report(Exchange exchange, String name, List<String> groups) {
        var user = new RequestAudit.User(
                name, Stream.concat(groups.stream(), Stream.of(AUTHENTICATED)).toList());
        Map<String, String> annotations = new TreeMap<>();
        exchange.requestHeaders()
                .first("k3s-Node-Name")
                .ifPresent(node -> annotations.put("supervisor.kvorum.io/node-name", node));
        exchange.requestHeaders()
                .first("k3s-Node-IP")
                .ifPresent(addresses -> annotations.put("supervisor.kvorum.io/node-ip", addresses));
        RequestAudit.report(new RequestAudit.Identity(user, user, annotations));
    }
}
