package io.kvorum.client.objects;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConditionBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceStatus;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The condition in which ServiceLB lists the load balancer addresses of a Service that only agents report. An agent can report any
 * address, so other nodes do not intercept traffic to them. Stateless.
 */
public final class AgentAddresses {
    private static final String CONDITION = "kvorum.io/AgentAddresses";

    private AgentAddresses() {}

    public static Set<String> of(Service service) {
        return conditions(service)
                .filter(condition -> CONDITION.equals(condition.getType()) && condition.getMessage() != null)
                .flatMap(condition -> Stream.of(condition.getMessage().split(",")))
                .collect(Collectors.toSet());
    }

    /** Returns the Service's conditions with these addresses in place of the previous ones. */
    public static List<Condition> conditionsWith(Service service, Set<String> addresses, Instant now) {
        List<Condition> all = new ArrayList<>(conditions(service)
                .filter(condition -> !CONDITION.equals(condition.getType()))
                .toList());
        if (!addresses.isEmpty()) {
            all.add(new ConditionBuilder()
                    .withType(CONDITION)
                    .withStatus("True")
                    .withReason("ReportedByAgents")
                    .withMessage(String.join(",", new TreeSet<>(addresses)))
                    .withLastTransitionTime(now.truncatedTo(ChronoUnit.SECONDS).toString())
                    .build());
        }
        return all;
    }

    private static Stream<Condition> conditions(Service service) {
        return Optional.ofNullable(service.getStatus()).map(ServiceStatus::getConditions).orElse(List.of()).stream()
                .filter(Objects::nonNull);
    }
}
