package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.validation.Field;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Validates the containers of one pod spec. Single-use and not thread-safe. */
final class ContainerRules {
    private static final List<String> HOOKS_AND_PROBES =
            List.of("lifecycle", "livenessProbe", "readinessProbe", "startupProbe");
    private static final List<String> NOT_EPHEMERAL =
            List.of("ports", "resources", "resizePolicy", "restartPolicy", "restartPolicyRules");
    private static final String EPHEMERAL = "cannot be set for an Ephemeral Container";

    private final Field spec;
    private final Map<String, Field> volumes;
    private final Set<String> claims;
    private final Set<String> names = new HashSet<>();

    /**
     * @param volumes the pod's valid volumes by name
     * @param claims the names of the pod's resource claims
     */
    ContainerRules(Field spec, Map<String, Field> volumes, Set<String> claims) {
        this.spec = spec;
        this.volumes = volumes;
        this.claims = claims;
    }

    void check() {
        long graceSeconds = spec.get("terminationGracePeriodSeconds").number();
        Set<String> hostPorts = new HashSet<>();
        spec.get("containers").require();
        for (Field container : spec.get("containers").items()) {
            common(container);
            ProbeRules.check(container, graceSeconds);
            hostPorts(container, hostPorts);
            hostNetworkPorts(container);
        }
        for (Field container : spec.get("initContainers").items()) {
            common(container);
            hostPorts(container, new HashSet<>());
            if (container.get("restartPolicy").is("Always")) {
                ProbeRules.check(container, graceSeconds);
            } else {
                forbid(container, HOOKS_AND_PROBES, "may not be set for init containers without restartPolicy=Always");
            }
        }
        Set<String> targets = Set.copyOf(names);
        spec.get("ephemeralContainers").items().forEach(container -> ephemeral(container, targets));
    }

    private void ephemeral(Field container, Set<String> targets) {
        common(container);
        Field target = container.get("targetContainerName");
        if (!target.isEmpty() && !targets.contains(target.text())) {
            target.problems().notFound(target.place(), target.text());
        }
        forbid(
                container,
                NOT_EPHEMERAL.stream()
                        .filter(name -> !container.get(name).isEmpty())
                        .toList(),
                EPHEMERAL);
        forbid(container, HOOKS_AND_PROBES, EPHEMERAL);
        for (Field mount : container.get("volumeMounts").items()) {
            Stream.of("subPath", "subPathExpr")
                    .map(mount::get)
                    .filter(path -> !path.isEmpty())
                    .forEach(path -> path.forbidden(EPHEMERAL));
        }
    }

    private static void forbid(Field container, List<String> fields, String why) {
        fields.forEach(name -> container.get(name).ifPresent(field -> field.forbidden(why)));
    }

    private void common(Field container) {
        Field name = container.get("name");
        name.requireAndCheck(Names::dns1123Label);
        if (!names.add(name.text())) {
            name.duplicate();
        }
        container.get("image").require();
        container.get("terminationMessagePolicy").requireOneOf(List.of("File", "FallbackToLogsOnError"));
        ports(container.get("ports"));
        EnvironmentRules.check(container, volumes);
        MountRules.check(container, volumes);
        container.get("imagePullPolicy").requireOneOf(List.of("Always", "IfNotPresent", "Never"));
        ResourceRules.check(container.get("resources"), ResourceRules::containerName);
        DeviceClaimRules.references(container.get("resources", "claims"), claims);
        ResizeRules.policies(
                container.get("resizePolicy"), spec.get("restartPolicy").text());
        RestartPolicyRules.check(container);
        container.get("securityContext").ifPresent(context -> SecurityContextRules.container(context, spec));
    }

    private static void ports(Field ports) {
        Set<String> portNames = new HashSet<>();
        for (Field port : ports.items()) {
            Field name = port.get("name");
            name.checkUnlessEmpty(Names::portName);
            if (!name.isEmpty()
                    && !portNames.add(name.text())
                    && Names.portName(name.text()).isEmpty()) {
                name.duplicate();
            }
            if (port.get("containerPort").number() == 0) {
                port.get("containerPort").required("");
            } else {
                port.get("containerPort").port();
            }
            if (port.get("hostPort").number() != 0) {
                port.get("hostPort").port();
            }
            port.get("protocol").requireOneOf(List.of("SCTP", "TCP", "UDP"));
        }
    }

    /** @param taken the host ports of the containers that run at the same time */
    private static void hostPorts(Field container, Set<String> taken) {
        for (Field port : container.get("ports").items()) {
            Field hostPort = port.get("hostPort");
            if (hostPort.number() != 0) {
                String key =
                        port.get("protocol").text() + "/" + port.get("hostIP").text() + "/" + hostPort.number();
                if (!taken.add(key)) {
                    hostPort.problems().duplicate(hostPort.place(), key);
                }
            }
        }
    }

    private void hostNetworkPorts(Field container) {
        if (!spec.get("hostNetwork").flag()) {
            return;
        }
        for (Field port : container.get("ports").items()) {
            Field hostPort = port.get("hostPort");
            if (hostPort.number() != 0
                    && hostPort.number() != port.get("containerPort").number()) {
                hostPort.invalid("must match `containerPort` when `hostNetwork` is true");
            }
        }
    }
}
