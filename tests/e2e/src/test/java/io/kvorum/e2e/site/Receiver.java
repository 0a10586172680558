package io.kvorum.e2e.site;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.kvorum.e2e.fixture.Lab;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Receives a site's notifications on the lab network. Thread-safe. */
public final class Receiver implements AutoCloseable {
    public record Notification(Instant received, String event, JsonNode problems) {
        boolean reportsFailure() {
            return event.equals("outage") || !problems.isEmpty();
        }
    }

    private final List<Notification> notifications = new CopyOnWriteArrayList<>();
    private final HttpServer server;

    public Receiver(Lab lab) throws IOException {
        server = HttpServer.create(new InetSocketAddress(lab.testerAddress(), 0), 0, "/", this::receive);
        // A sender can lose power in the middle of a request.
        server.setExecutor(Thread::startVirtualThread);
        server.start();
    }

    private void receive(HttpExchange exchange) throws IOException {
        try (exchange) {
            JsonNode body = JsonMapper.shared().readTree(exchange.getRequestBody());
            var notification = new Notification(
                    InstantSource.system().instant(), body.path("event").asString(), body.path("problems"));
            notifications.add(notification);
            System.out.printf(
                    "   %s notification from %s: %s %s%n",
                    notification.received(), body.path("server"), notification.event(), body.path("summary"));
            exchange.sendResponseHeaders(204, -1);
        }
    }

    String flag() {
        return "--notify-url=" + url();
    }

    public String url() {
        return "http://%s:%d/"
                .formatted(
                        server.getAddress().getHostString(), server.getAddress().getPort());
    }

    public List<Notification> notifications() {
        return List.copyOf(notifications);
    }

    /** Returns true if a failure was reported after the instant, or if the last notification before it had open problems. */
    boolean knowsOfFailureAt(Instant instant) {
        for (Notification notification : notifications().reversed()) {
            if (notification.received().isBefore(instant)) {
                return !notification.problems().isEmpty();
            }
            if (notification.reportsFailure()) {
                return true;
            }
        }
        return false;
    }

    /** Returns true if the last notification before the instant had open problems. */
    boolean hadProblemAt(Instant instant) {
        return notifications().reversed().stream()
                .filter(each -> each.received().isBefore(instant))
                .limit(1)
                .anyMatch(each -> !each.problems().isEmpty());
    }

    boolean knowsOfSiteOutageAfter(Instant instant) {
        return notifications.stream()
                .anyMatch(
                        each -> each.event().equals("outage") && each.received().isAfter(instant));
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
