package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.validation.Field;
import java.util.List;
import java.util.regex.Pattern;

/** Validates the probes and lifecycle hooks of a container. Stateless. */
final class ProbeRules {
    private static final List<String> HANDLERS = List.of("exec", "httpGet", "tcpSocket", "grpc", "sleep");
    private static final List<String> COUNTS =
            List.of("initialDelaySeconds", "timeoutSeconds", "periodSeconds", "successThreshold", "failureThreshold");
    private static final Pattern HEADER_NAME = Pattern.compile("[-A-Za-z0-9]+");

    private ProbeRules() {}

    /** @param graceSeconds the pod's termination grace period, which limits a sleep */
    static void check(Field container, long graceSeconds) {
        container.get("lifecycle", "postStart").ifPresent(hook -> handler(hook, graceSeconds));
        container.get("lifecycle", "preStop").ifPresent(hook -> handler(hook, graceSeconds));
        container.get("livenessProbe").ifPresent(probe -> probe(probe, false));
        container.get("readinessProbe").ifPresent(probe -> probe(probe, true));
        container.get("startupProbe").ifPresent(probe -> probe(probe, false));
    }

    private static void probe(Field probe, boolean isReadiness) {
        handler(probe, 0);
        COUNTS.forEach(count -> probe.get(count).notNegative());
        Field grace = probe.get("terminationGracePeriodSeconds");
        if (grace.isPresent() && grace.number() <= 0) {
            grace.invalid("must be greater than 0");
        }
        if (isReadiness && grace.isPresent()) {
            grace.invalid("must not be set for readinessProbes");
        }
        if (!isReadiness && probe.get("successThreshold").number() != 1) {
            probe.get("successThreshold").invalid("must be 1");
        }
    }

    private static void handler(Field holder, long graceSeconds) {
        List<String> present =
                HANDLERS.stream().filter(name -> holder.get(name).isPresent()).toList();
        if (present.isEmpty()) {
            holder.required("must specify a handler type");
            return;
        }
        Field action = holder.get(present.getFirst());
        switch (present.getFirst()) {
            case "exec" -> action.get("command").require();
            case "httpGet" -> http(action);
            case "sleep" -> sleep(action.get("seconds").reportedAt(action), graceSeconds);
            default -> port(action.get("port"));
        }
        present.stream()
                .skip(1)
                .forEach(name -> holder.get(name).forbidden("may not specify more than 1 handler type"));
    }

    private static void http(Field action) {
        port(action.get("port"));
        action.get("scheme").oneOf(List.of("HTTP", "HTTPS"));
        Field headers = action.get("httpHeaders");
        for (Field header : headers.items()) {
            if (!HEADER_NAME.matcher(header.get("name").text()).matches()) {
                header.get("name")
                        .reportedAt(headers)
                        .invalid("a valid HTTP header must consist of alphanumeric characters or '-' (e.g."
                                + " 'X-Header-Name', regex used for validation is '" + HEADER_NAME + "')");
            }
        }
    }

    private static void sleep(Field seconds, long graceSeconds) {
        if (seconds.number() < 0 || seconds.number() > graceSeconds) {
            seconds.invalid(
                    "must be non-negative and less than terminationGracePeriodSeconds (%d)".formatted(graceSeconds));
        }
    }

    /** Validates a port number or the name of a container port. */
    private static void port(Field port) {
        if (port.value().isString()) {
            port.check(Names::portName);
        } else {
            port.port();
        }
    }
}
