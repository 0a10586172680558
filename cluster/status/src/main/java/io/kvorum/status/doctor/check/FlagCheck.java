package io.kvorum.status.doctor.check;

import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.doctor.facts.ServerProfile;
import io.kvorum.status.rule.FlagDifference;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Finds flags that differ between servers, and proposes the value that most of them have. */
final class FlagCheck {
    private static final Set<String> BREAKING = Set.of(
            "cluster-cidr", "service-cidr", "cluster-dns", "cluster-domain", "flannel-backend", "secrets-encryption");

    private FlagCheck() {}

    static CheckResult judge(SortedMap<String, Fact<ServerProfile>> profiles) {
        var result = new ResultBuilder("flags");
        SortedMap<String, SortedMap<String, String>> flags = new TreeMap<>();
        result.requireEach(profiles).forEach((node, profile) -> flags.put(node, profile.flags()));
        FlagDifference.among(flags)
                .forEach(difference -> result.add(new Finding(
                        Finding.Severity.errorIf(BREAKING.contains(difference.flag())),
                        difference.describe(),
                        "The cluster's behaviour depends on which server is the leader or receives a request. If the flag is on the service's command line, change it there instead.",
                        difference.node(),
                        fix(difference.name(), difference.isAdvice() ? "" : difference.usual()))));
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
}
