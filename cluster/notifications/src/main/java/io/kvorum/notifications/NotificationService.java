package io.kvorum.notifications;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import io.kvorum.files.AtomicFile;
import io.kvorum.files.FileDamage;
import io.kvorum.http.Exchange;
import io.kvorum.http.client.ServerJson;
import io.kvorum.model.task.Threads;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.status.ClusterStatus;
import io.kvorum.supervisor.Route;
import io.kvorum.supervisor.ServerComponent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/** Reports changes of the cluster's health to receivers. Without receivers, it starts nothing and only serves its routes. Thread-safe. */
public final class NotificationService implements ServerComponent {
    /** Sends a test notification. The response has {@code site} and {@code receivers}, each with a {@code name} and any {@code error}. */
    public static final String TEST_PATH = "/v1-k3s/notification-test";

    private static final Logger LOG = LoggerFactory.getLogger(NotificationService.class);
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    private final NotificationSettings settings;
    private final LocalServer server;
    private final Supplier<ClusterStatus> status;
    private final String site;
    private final Path file;
    private final Coordinator.Run run;
    private final Coordinator coordinator;
    private final Map<Receiver, ReceiverClient> clients = new ConcurrentHashMap<>();
    private @Nullable NotificationTasks tasks;

    /** This server. {@code port} is its HTTPS port, on which it also reaches the other servers. */
    public record LocalServer(String name, int port, Path dataDirectory, ServerCertificates certificates) {}

    /** The response to {@link #TEST_PATH}. */
    public record TestReport(String site, List<TestResult> receivers) {}

    /** @param error empty if the receiver accepted the test */
    public record TestResult(
            String name, @JsonInclude(Include.NON_EMPTY) String error) {}

    public NotificationService(
            NotificationSettings settings, LocalServer server, Supplier<ClusterStatus> status, InstantSource clock) {
        this.settings = settings;
        this.server = server;
        this.status = status;
        this.site = settings.site(server.certificates());
        this.file = NodeFile.NOTIFICATION_STATE.in(server.dataDirectory());
        long startNanos = System.nanoTime();
        this.run = new Coordinator.Run(
                server.name(),
                UUID.randomUUID().toString().substring(0, 8),
                settings.isEnabled() ? FileDamage.text(BOOT_ID).orElse("").strip() : "",
                () -> Duration.ofNanos(System.nanoTime() - startNanos),
                clock);
        this.coordinator =
                new Coordinator(run, settings.receivers(), SavedState.read(file).orElse(null));
    }

    @Override
    public String name() {
        return "notifications";
    }

    @Override
    public void start() {
        if (!settings.isEnabled()) {
            deleteState();
            return;
        }
        Map<Receiver, Delivery> deliveries = new LinkedHashMap<>();
        for (Receiver receiver : settings.receivers()) {
            deliveries.put(receiver, new Delivery(receiver, coordinator, client(receiver)::send, run.uptime()));
        }
        tasks = new NotificationTasks(coordinator, status, new PeerExchange(server), deliveries, file);
        tasks.start();
    }

    /** If the file remained, the time without notifications would later be reported as an outage. */
    private void deleteState() {
        try {
            AtomicFile.delete(file);
        } catch (UncheckedIOException e) {
            LOG.atWarn().addKeyValue("reason", e.getMessage()).log("failed to delete the notification state");
        }
    }

    @Override
    public List<Route> routes() {
        List<String> post = List.of("POST");
        return List.of(
                Route.of(PeerExchange.PATH, post, Route.Access.SERVERS_AND_ADMINISTRATORS, this::exchangeState),
                Route.of(TEST_PATH, post, Route.Access.SERVERS_AND_ADMINISTRATORS, this::testAll));
    }

    private void exchangeState(Exchange exchange) throws IOException {
        try {
            coordinator.merge(ServerJson.read(exchange.body().readAllBytes(), PeerState.class));
        } catch (JacksonException _) {
            ServerJson.respondWithText(exchange, 400, "invalid notification state");
            return;
        }
        ServerJson.respond(exchange, 200, coordinator.state());
    }

    private void testAll(Exchange exchange) throws IOException {
        List<CompletableFuture<TestResult>> tests = settings.receivers().stream()
                .map(receiver -> CompletableFuture.supplyAsync(
                        () -> test(receiver), work -> Threads.start("notification-test", work)))
                .toList();
        ServerJson.respond(
                exchange,
                200,
                new TestReport(site, tests.stream().map(CompletableFuture::join).toList()));
    }

    private TestResult test(Receiver receiver) {
        try {
            client(receiver).send(coordinator.current(receiver, Notification.Event.TEST), false);
            return new TestResult(receiver.toString(), "");
        } catch (DeliveryFailed e) {
            return new TestResult(receiver.toString(), String.valueOf(e.getMessage()));
        }
    }

    private ReceiverClient client(Receiver receiver) {
        return clients.computeIfAbsent(
                receiver,
                _ -> new ReceiverClient(receiver, site, coordinator::advice, settings.proxies())
                        .with(coordinator::summary));
    }

    @Override
    public void close() {
        if (tasks != null) {
            tasks.close();
        }
    }
}
