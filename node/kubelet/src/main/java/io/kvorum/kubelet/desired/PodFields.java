package io.kvorum.kubelet.desired;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceFieldSelector;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The downward API: a pod's own fields and resources as text. Pure. */
public record PodFields(
        Pod pod,
        List<String> nodeAddresses,
        List<String> podAddresses,
        long nodeCpuMilli,
        long nodeMemoryBytes,
        long nodeStorageBytes) {
    public PodFields {
        podAddresses = List.copyOf(podAddresses);
        nodeAddresses = List.copyOf(nodeAddresses);
    }

    /** Returns empty if the downward API does not support the path. */
    public Optional<String> field(String path) {
        var metadata = pod.getMetadata();
        return switch (path) {
            case "metadata.name" -> Optional.of(metadata.getName());
            case "metadata.namespace" -> Optional.of(metadata.getNamespace());
            case "metadata.uid" -> Optional.of(metadata.getUid());
            case "metadata.labels" -> Optional.of(quotedPairs(metadata.getLabels()));
            case "metadata.annotations" -> Optional.of(quotedPairs(PodSource.annotations(pod)));
            case "spec.nodeName" -> Optional.ofNullable(pod.getSpec().getNodeName());
            case "spec.serviceAccountName" ->
                Optional.of(Optional.ofNullable(pod.getSpec().getServiceAccountName())
                        .orElse(""));
            case "status.hostIP" -> Optional.of(nodeAddresses.getFirst());
            case "status.hostIPs" -> Optional.of(String.join(",", nodeAddresses));
            case "status.podIP" -> Optional.of(podAddresses.isEmpty() ? "" : podAddresses.getFirst());
            case "status.podIPs" -> Optional.of(String.join(",", podAddresses));
            default ->
                subscript(path, "metadata.labels", metadata.getLabels())
                        .or(() -> subscript(path, "metadata.annotations", PodSource.annotations(pod)));
        };
    }

    private static Optional<String> subscript(String path, String name, @Nullable Map<String, String> values) {
        if (!path.startsWith(name + "['") || !path.endsWith("']")) {
            return Optional.empty();
        }
        String key = path.substring(name.length() + 2, path.length() - 2);
        return Optional.of(values == null ? "" : values.getOrDefault(key, ""));
    }

    /** One line for each key, sorted, without a line break at the end. */
    private static String quotedPairs(@Nullable Map<String, String> values) {
        return new TreeMap<>(values == null ? Map.<String, String>of() : values)
                .entrySet().stream()
                        .map(each -> each.getKey() + "="
                                + each.getValue()
                                        .codePoints()
                                        .mapToObj(PodFields::escaped)
                                        .collect(Collectors.joining("", "\"", "\"")))
                        .collect(Collectors.joining("\n"));
    }

    /** Escapes a character as in a Go string literal. */
    private static String escaped(int character) {
        int named = "\\\"\007\b\f\n\r\t\013".indexOf(character);
        if (named >= 0) {
            return "\\" + "\\\"abfnrtv".charAt(named);
        }
        boolean isPrintable = switch (Character.getType(character)) {
            case Character.CONTROL, Character.FORMAT, Character.PRIVATE_USE, Character.UNASSIGNED -> false;
            default -> character == ' ' || !Character.isSpaceChar(character);
        };
        if (isPrintable) {
            return Character.toString(character);
        }
        if (character < 0x80) {
            return "\\x%02x".formatted(character);
        }
        return Character.isBmpCodePoint(character) ? "\\u%04x".formatted(character) : "\\U%08x".formatted(character);
    }

    /**
     * Returns a container's request or limit divided by the divisor, rounded up. A missing limit defaults to the pod's limit, or else to
     * the node's allocatable amount.
     */
    public String resource(ResourceFieldSelector selector, Container own) {
        Container container = selector.getContainerName() == null
                        || selector.getContainerName().isEmpty()
                ? own
                : Stream.concat(pod.getSpec().getContainers().stream(), pod.getSpec().getInitContainers().stream())
                        .filter(each -> each.getName().equals(selector.getContainerName()))
                        .findFirst()
                        .orElseThrow(() -> new SetupFailed(
                                "CreateContainerConfigError",
                                "container %s not found".formatted(selector.getContainerName())));
        Quantity divisor = selector.getDivisor();
        BigDecimal unit = divisor == null || divisor.getNumericalAmount().signum() == 0
                ? BigDecimal.ONE
                : divisor.getNumericalAmount();
        return amount(selector.getResource(), container)
                .divide(unit, 0, RoundingMode.CEILING)
                .toPlainString();
    }

    private BigDecimal amount(String resource, Container container) {
        ResourceAmounts amounts = new PodResources(pod).of(container);
        return switch (resource) {
            case "limits.cpu" -> thousandths(amounts.cpuLimitMilli() > 0 ? amounts.cpuLimitMilli() : nodeCpuMilli);
            case "requests.cpu" -> thousandths(ResourceAmounts.of(container).cpuRequestMilli());
            case "limits.memory" ->
                BigDecimal.valueOf(amounts.memoryLimit() > 0 ? amounts.memoryLimit() : nodeMemoryBytes);
            case "requests.memory" -> BigDecimal.valueOf(amounts.memoryRequest());
            case "limits.ephemeral-storage" -> {
                BigDecimal own = listed(resource, container);
                yield own.signum() > 0 ? own : BigDecimal.valueOf(nodeStorageBytes);
            }
            default -> listed(resource, container);
        };
    }

    private static BigDecimal listed(String resource, Container container) {
        int dot = resource.indexOf('.');
        if (dot < 0 || container.getResources() == null) {
            return BigDecimal.ZERO;
        }
        Map<String, Quantity> amounts = resource.startsWith("limits.")
                ? container.getResources().getLimits()
                : container.getResources().getRequests();
        Quantity found = amounts == null ? null : amounts.get(resource.substring(dot + 1));
        return found == null ? BigDecimal.ZERO : found.getNumericalAmount();
    }

    private static BigDecimal thousandths(long milli) {
        return BigDecimal.valueOf(milli, 3);
    }
}
