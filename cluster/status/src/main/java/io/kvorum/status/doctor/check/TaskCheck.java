package io.kvorum.status.doctor.check;

import io.kvorum.status.doctor.facts.Fact;
import java.util.List;

/** Finds an agent's background tasks that have failed or hang, which needs no server. Stateless. */
final class TaskCheck {
    private static final String NAME = "tasks";
    static final String VERIFIED = "no background task has failed or hangs";

    private TaskCheck() {}

    /** @param broken one line for each broken task of this agent */
    static CheckResult ofAgent(String self, Fact<List<String>> broken, String service) {
        var result = new ResultBuilder(NAME);
        result.require(self, broken).orElse(List.of()).forEach(task -> result.add(finding(self, task, service)));
        return result.build(VERIFIED);
    }

    private static Finding finding(String node, String task, String service) {
        return new Finding(
                Finding.Severity.ERROR,
                "a background task on %s is broken: %s".formatted(node, task),
                "The node retries a failed task. If the task does not recover, restart the service; pods keep running. "
                        + "Report the stack trace from the log as a bug.",
                node,
                "journalctl -u %1$s | grep -A 30 'a background task' | tail -n 100; systemctl restart %1$s"
                        .formatted(FixCommands.quote(service)));
    }
}
