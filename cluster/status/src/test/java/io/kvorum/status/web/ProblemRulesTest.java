package io.kvorum.status.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Tests which objects the status page lists. */
class ProblemRulesTest {
    private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");

    @Test
    void workloadIsListedWhileItLacksAvailablePods() {
        assertThat(reason(ListedResource.DEPLOYMENTS, "{'spec': {'replicas': 0}}"))
                .isEmpty();
        assertThat(reason(
                        ListedResource.STATEFUL_SETS, "{'spec': {'replicas': 2}, 'status': {'availableReplicas': 1}}"))
                .contains("Degraded");
        assertThat(reason(ListedResource.DAEMON_SETS, "{'status': {'desiredNumberScheduled': 2}}"))
                .contains("Unavailable");
    }

    @Test
    void podIsListedWithItsCause() {
        assertThat(pod("{'status': {'conditions': [{'type': 'Ready', 'status': 'True'}]}}"))
                .isEmpty();
        assertThat(pod("{'status': {'phase': 'Failed', 'reason': 'Evicted'}}")).contains("Evicted");
        assertThat(pod("{'status': {'phase': 'Running'}}")).contains("NotReady");
        assertThat(pod("{'status': {'conditions': [{'type': 'PodScheduled', 'reason': 'Unschedulable'}]}}"))
                .contains("Unschedulable");
        assertThat(
                        pod(
                                "{'status': {'initContainerStatuses': [{'state': {'waiting': {'reason': 'CrashLoopBackOff'}}}]}}"))
                .contains("CrashLoopBackOff");
    }

    @Test
    void podHasAMinuteToStartOrTerminate() {
        assertThat(pod("{'metadata': {'creationTimestamp': '2026-01-01T11:59:30Z'}}"))
                .isEmpty();
        assertThat(pod("{'metadata': {'creationTimestamp': '2026-01-01T11:58:30Z'}}"))
                .contains("Pending");
        assertThat(pod("{'metadata': {'deletionTimestamp': '2026-01-01T11:59:30Z'}}"))
                .isEmpty();
        assertThat(pod("{'metadata': {'deletionTimestamp': '2026-01-01T11:58:30Z'}}"))
                .contains("Terminating");
    }

    @Test
    void eventAgeUsesItsLatestTimestampThatIsNotInTheFuture() {
        String old =
                "{'reason': 'Failed', 'eventTime': '2026-01-01T09:00:00.000000Z', 'series': {'lastObservedTime': '%s'}}";

        assertThat(reason(ListedResource.EVENTS, old.replace("%s", "2026-01-01T11:30:00.000000Z")))
                .contains("Failed");
        assertThat(reason(ListedResource.EVENTS, old.replace("%s", "2099-01-01T00:00:00.000000Z")))
                .isEmpty();
    }

    private static Optional<String> pod(String json) {
        return reason(ListedResource.PODS, json);
    }

    private static Optional<String> reason(ListedResource resource, String json) {
        return resource.problem(JsonMapper.shared().readTree(json.replace('\'', '"')), NOW)
                .map(Problem::reason);
    }
}
