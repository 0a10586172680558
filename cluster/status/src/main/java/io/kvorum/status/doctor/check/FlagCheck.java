package io.kvorum.status.doctor.check;

import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.doctor.facts.ServerProfile;
import java.util.Collections;
import java.util.Comparator;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds flags that differ between servers, and proposes the value that most of them have. */
final class FlagCheck {
    private static final Set<String> BREAKING = Set.of(
            "cluster-cidr", "service-cidr", "cluster-dns", "cluster-domain", "flannel-backend", "secrets-encryption");

    private FlagCheck() {}

    static CheckResult judge(SortedMap<String, Fact<ServerProfile>> profiles) {
        var result = new ResultBuilder("flags");
        SortedMap<String, SortedMap<String, String>> valuesByFlag = new TreeMap<>();
        result.requireEach(profiles)
                .forEach((node, profile) -> profile.flags()
                        .forEach((flag, value) -> valuesByFlag
                                .computeIfAbsent(flag, _ -> new TreeMap<>())
                                .put(node, value)));
        valuesByFlag.forEach((flag, values) -> {
            String usual = Collections.max(
                    values.values(), Comparator.comparingInt(value -> Collections.frequency(values.values(), value)));
            String others = values.keySet().stream()
                    .filter(node -> usual.equals(values.get(node)))
                    .collect(Collectors.joining(", "));
            values.forEach((node, value) -> {
                if (!value.equals(usual)) {
                    result.add(new Finding(
                            Finding.Severity.errorIf(BREAKING.contains(flag)),
                            "--%s is %s on %s, but %s on %s".formatted(flag, shown(value), node, shown(usual), others),
                            "The cluster's behaviour depends on which server is the leader or receives a request. If the flag is on the service's command line, change it there instead.",
                            node,
                            fix(flag, usual)));
                }
            });
        });
        return result.build("all servers have the same cluster-wide flags");
    }

    private static String fix(String flag, String value) {
        int equals = flag.indexOf('=');
        String key = flag.substring(equals + 1);
        if (value.isEmpty()) {
            return FixCommands.edit(key);
        }
        return equals < 0
                ? FixCommands.configure(flag, flag, value)
                : FixCommands.configure(flag, flag.substring(0, equals) + "+", key + "=" + value);
    }

    private static String shown(String value) {
        return value.isEmpty() ? "not set" : '"' + value + '"';
    }
}
