package io.kvorum.status.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.health.HealthProblem;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class HelmChartMonitorTest {
    private final FakeObjects objects = new FakeObjects();
    private Duration now = Duration.ZERO;
    private final HelmChartMonitor monitor = new HelmChartMonitor(objects, () -> now.toNanos());

    @Test
    void aChartIsAProblemWhileItsJobHasNotSucceeded() throws Exception {
        ObjectNode failing = job("kube-system/helm-install-shop");
        job("kube-system/helm-install-till").putObject("status").put("succeeded", 1);
        objects.workload("jobs", "shop/report", "", 1);

        assertThat(monitor.check()).isEmpty();
        now = Duration.ofMinutes(3);
        assertThat(monitor.check())
                .extracting(HealthProblem::id)
                .containsExactly("HelmChartFailed/kube-system/helm-install-shop");

        failing.putObject("status").put("succeeded", 1);
        assertThat(monitor.check()).isEmpty();
    }

    @Test
    void theProblemNamesHelmsErrorAndTheRemedyWithoutValues() throws Exception {
        job("kube-system/helm-install-shop");
        ObjectNode pod = objects.pod("kube-system/helm-install-shop-1", "", "a", null);
        pod.withObject("/metadata/labels")
                .put("helmcharts.helm.cattle.io/chart", "shop")
                .put("job-name", "helm-install-shop");
        pod.withArray("/status/containerStatuses")
                .addObject()
                .withObject("/lastState/terminated")
                .put("exitCode", 1)
                .put("message", """
                Error: https://me:secret@charts.example/a?token=secret failed:
                spec.selector: Invalid value: {"a":"secret"}: field is immutable
                Remedy: revert the change
                """);
        monitor.check();
        now = Duration.ofMinutes(3);

        assertThat(monitor.check().getFirst().message())
                .endsWith(" Error: https://charts.example/a failed: spec.selector: Invalid value: field is immutable."
                        + " Remedy: revert the change.");
    }

    private ObjectNode job(String key) {
        ObjectNode job = objects.workload("jobs", key, "", 1);
        job.withObject("/metadata/labels").put("helmcharts.helm.cattle.io/chart", "chart");
        return job;
    }
}
