package io.kvorum.client.event;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventSeries;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Clients;
import io.kvorum.client.MemoryApi;
import io.kvorum.client.ObjectApi;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class EventRecorderTest {
    private static final Pod WEB = new PodBuilder()
            .withNewMetadata()
            .withNamespace("default")
            .withName("web")
            .withUid("u1")
            .endMetadata()
            .build();

    private final MemoryApi server = new MemoryApi(InstantSource.system());

    @Test
    void repeatedEventWithAnActionBecomesASeries() {
        InstantSource clock = InstantSource.fixed(Instant.parse("2026-01-01T00:00:00Z"));
        try (KubernetesClient client = Clients.inProcess(server, List.of());
                EventRecorder events = new EventRecorder(new ObjectApi(client), "scheduler", "h1", clock)) {
            for (int i = 0; i < 2; i++) {
                events.record(WEB, EventRecorder.WARNING, "Failed", new EventRecorder.Action("Scheduling"), "no node");
            }

            eventually(() -> assertThat(
                            client.v1().events().inNamespace("default").list().getItems())
                    .singleElement()
                    .satisfies(event -> {
                        assertThat(event.getAction()).isEqualTo("Scheduling");
                        assertThat(event.getReportingInstance()).isEqualTo("scheduler-h1");
                        assertThat(event.getEventTime().getTime()).isEqualTo("2026-01-01T00:00:00.000000Z");
                        assertThat(event.getCount()).isNull();
                        assertThat(event.getSeries())
                                .isNotNull()
                                .extracting(EventSeries::getCount)
                                .isEqualTo(2);
                    }));
        }
    }

    @Test
    void eventNamesItsSourceComponent() {
        try (KubernetesClient client = Clients.inProcess(server, List.of());
                EventRecorder events =
                        new EventRecorder(new ObjectApi(client), "controllermanager", "h1", InstantSource.system())) {
            events.normal(WEB, "One", "of all");
            events.of("job-controller").warning(WEB, "Two", "of one");
            events.of("job-controller").warning(WEB, "Two", "of one");

            eventually(() -> {
                List<Event> written =
                        client.v1().events().inNamespace("default").list().getItems();
                assertThat(written)
                        .extracting(event -> event.getSource().getComponent() + " " + event.getReason() + " "
                                + event.getType() + " " + event.getCount())
                        .containsExactlyInAnyOrder("controllermanager One Normal 1", "job-controller Two Warning 2");
            });
        }
    }

    @Test
    void rateLimitedObjectRecordsEventsAgainAfterItsBurst() {
        var now = new AtomicReference<>(Instant.parse("2026-01-01T00:00:00Z"));
        try (KubernetesClient client = Clients.inProcess(server, List.of());
                EventRecorder events = new EventRecorder(new ObjectApi(client), "kubelet", "h1", now::get)) {
            for (int i = 1; i <= 26; i++) {
                now.updateAndGet(before -> before.plusMillis(1));
                events.normal(WEB, "Burst" + i, "number " + i);
            }
            for (int minute = 1; minute <= 10; minute++) {
                now.updateAndGet(before -> before.plus(Duration.ofMinutes(1)));
                events.normal(WEB, "Later", "minute " + minute);
            }
            events.normal(pod("last"), "Last", "of all");

            eventually(() -> assertThat(reasons(client)).contains("Last"));
            assertThat(reasons(client))
                    .filteredOn(reason -> reason.startsWith("Burst"))
                    .hasSize(25);
            assertThat(reasons(client)).filteredOn("Later"::equals).hasSize(2);
        }
    }

    @Test
    void equalMessagesAboutTwoContainersAreTwoEvents() {
        try (KubernetesClient client = Clients.inProcess(server, List.of());
                EventRecorder events =
                        new EventRecorder(new ObjectApi(client), "kubelet", "h1", InstantSource.system())) {
            for (String container : List.of("spec.containers{a}", "spec.containers{b}")) {
                var reference = EventRecorder.reference(WEB);
                reference.setFieldPath(container);
                events.record(reference, EventRecorder.NORMAL, "Pulled", "image is present");
            }

            eventually(() -> assertThat(reasons(client)).containsExactly("Pulled", "Pulled"));
        }
    }

    private static Pod pod(String name) {
        return new PodBuilder(WEB)
                .editMetadata()
                .withName(name)
                .withUid(name)
                .endMetadata()
                .build();
    }

    private static List<String> reasons(KubernetesClient client) {
        return client.v1().events().inNamespace("default").list().getItems().stream()
                .map(Event::getReason)
                .toList();
    }
}
