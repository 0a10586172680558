package io.kvorum.server;

import io.kvorum.kubelet.config.IsolationSettings;
import io.kvorum.kubelet.linux.CgroupDriver;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Parses the kubelet's settings for cgroups; an invalid value is an {@link io.kvorum.model.OperatorError}. Stateless. */
final class IsolationArguments {
    /** The kernel rejects a higher pids.max. */
    private static final long MOST_PIDS = 4_194_304;

    private IsolationArguments() {}

    static IsolationSettings isolation(KubeletSettings arguments) {
        List<String> enforced =
                List.of(arguments.text("enforce-node-allocatable", "pods").split("\\s*,\\s*"));
        return new IsolationSettings(
                podMaxPids(arguments), enforced.contains("pods"), arguments.isOn("single-process-oom-kill", false));
    }

    /** Zero and negative values mean no limit, as upstream. */
    private static long podMaxPids(KubeletSettings arguments) {
        String text = arguments.text("pod-max-pids", "0");
        try {
            return Math.clamp(Long.parseLong(text), 0, MOST_PIDS);
        } catch (NumberFormatException e) {
            throw arguments.wrong("pod-max-pids", "a number, or -1 for no limit", text, e);
        }
    }

    static Optional<CgroupDriver> cgroupDriver(KubeletSettings arguments) {
        return Optional.ofNullable(arguments.text("cgroup-driver"))
                .map(text -> Stream.of(CgroupDriver.values())
                        .filter(driver -> driver.text().equals(text))
                        .findFirst()
                        .orElseThrow(() -> arguments.wrong("cgroup-driver", "cgroupfs or systemd", text, null)));
    }
}
