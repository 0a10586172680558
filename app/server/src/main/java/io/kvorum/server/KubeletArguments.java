package io.kvorum.server;

import io.fabric8.kubernetes.api.model.Quantity;
import io.kvorum.kubelet.config.NodeAgentConfig.Limits;
import io.kvorum.kubelet.config.PodSecurity;
import io.kvorum.kubelet.config.Reserved;
import io.kvorum.kubelet.config.SysctlRules;
import io.kvorum.model.OperatorError;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** What {@code --kubelet-arg} means to our node agent. Stateless. */
final class KubeletArguments {
    private static final List<String> RESERVABLE = List.of("cpu", "memory", "ephemeral-storage", "pid");

    private KubeletArguments() {}

    /** @throws OperatorError when a value makes no sense */
    static Limits apply(Limits limits, KubeletSettings arguments) {
        return new Limits(
                parsed(arguments, "max-pods", Integer::parseInt, "a number", limits.maxPods()),
                reserved(reserved(limits.reserved(), "system-reserved", arguments), "kube-reserved", arguments),
                EvictionArguments.evictions(limits.eviction(), arguments),
                EvictionArguments.images(limits.images(), arguments),
                parsed(
                        arguments,
                        "container-log-max-size",
                        KubeletArguments::bytes,
                        "a size such as 10Mi",
                        limits.containerLogBytes()),
                parsed(arguments, "container-log-max-files", Integer::parseInt, "a number", limits.containerLogFiles()),
                security(limits.security(), arguments),
                IsolationArguments.isolation(arguments),
                ShutdownArguments.shutdown(arguments),
                limits.leaseRenewal());
    }

    private static Reserved reserved(Reserved others, String name, KubeletSettings arguments) {
        Reserved reserved = others;
        String text = arguments.text(name, "");
        for (String part : text.isEmpty() ? new String[0] : text.split(",")) {
            String[] pair = part.strip().split("=", 2);
            if (pair.length < 2 || !RESERVABLE.contains(pair[0])) {
                throw arguments.wrong(name, "like cpu=500m,memory=512Mi,ephemeral-storage=1Gi", text, null);
            }
            try {
                Quantity amount = Quantity.parse(pair[1].replaceAll("^[\"']|[\"']$", ""));
                if (amount.getNumericalAmount().signum() < 0) {
                    throw new IllegalArgumentException("pods would get more than there is");
                }
                reserved = reserved.plus(pair[0], amount);
            } catch (IllegalArgumentException e) {
                throw arguments.wrong(name, "like cpu=500m,memory=512Mi,ephemeral-storage=1Gi", text, e);
            }
        }
        return reserved;
    }

    /** Kernel parameters that are given replace the usual ones, as in K3s. */
    private static PodSecurity security(PodSecurity usual, KubeletSettings arguments) {
        String sysctls = arguments.text("allowed-unsafe-sysctls");
        return new PodSecurity(
                sysctls == null
                        ? usual.sysctls()
                        : new SysctlRules(Stream.of(sysctls.split(","))
                                .map(String::strip)
                                .filter(name -> !name.isEmpty())
                                .toList()),
                arguments.isOn("seccomp-default", usual.seccompByDefault()));
    }

    static long bytes(String text) {
        return Quantity.getAmountInBytes(Quantity.parse(text)).longValueExact();
    }

    private static <T extends Number> T parsed(
            KubeletSettings arguments, String name, Function<String, T> parser, String expected, T otherwise) {
        String text = arguments.text(name);
        if (text == null) {
            return otherwise;
        }
        try {
            T value = parser.apply(text);
            if (value.longValue() > 0) {
                return value;
            }
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw arguments.wrong(name, expected, text, e);
        }
        throw arguments.wrong(name, expected, text, null);
    }
}
