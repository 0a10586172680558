package io.kvorum.status.doctor.check;

import java.util.List;

/** Finds unsupported settings that have not been acknowledged. Stateless. */
final class SettingsCheck {
    private SettingsCheck() {}

    /** @param local a message for each such setting in this host's configuration; the status names those of the running nodes */
    static CheckResult judge(String self, List<String> local, boolean hasStatus) {
        var result = new ResultBuilder("settings");
        local.forEach(message -> result.add(finding(self, "on %s, %s".formatted(self, message))));
        return result.build(
                hasStatus ? "no node reports an unsupported setting" : self + " reports no unsupported setting");
    }

    private static Finding finding(String node, String problem) {
        return new Finding(
                Finding.Severity.WARNING,
                problem,
                "Correct or remove the setting, or add its name to acknowledge-unsupported in /etc/rancher/k3s/config.yaml. Then restart the service.",
                node,
                "k3s check-config");
    }
}
