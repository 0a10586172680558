package io.kvorum.notifications;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.status.SiteSummary;
import io.kvorum.status.StatusJson;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The headers and body of a request to a receiver. Tenants and nodes write parts of a problem, so no format treats them as markup. */
record Payload(Map<String, String> headers, String body) {
    /** Leaves space for the title and the last line within Discord's 2,000 characters. The limits of Slack and ntfy are higher. */
    private static final int MAX_TEXT_BYTES = 1600;

    private static final int MAX_LINE_BYTES = 900;

    static Payload json(
            String site, Notification notification, List<HealthProblem> advice, Optional<SiteSummary> summary) {
        ObjectNode body = JsonMapper.shared()
                .createObjectNode()
                .put("id", notification.id())
                .put("site", site)
                .put("server", notification.server())
                .put("time", time(notification))
                .put("event", notification.event().name().toLowerCase(Locale.ROOT))
                .put("health", notification.health())
                .put("summary", notification.summary(site));
        body.putArray("problems")
                .addAll(notification.problems().stream().map(StatusJson::write).toList());
        body.putArray("started")
                .addAll(notification.started().stream().map(StatusJson::write).toList());
        body.putArray("resolved")
                .addAll(notification.resolved().stream().map(StatusJson::write).toList());
        summary.ifPresent(
                found -> body.set("status", StatusJson.tree(List.of(found)).get(0)));
        return of(body.set("advice", StatusJson.tree(advice)));
    }

    /** The zero-width spaces prevent mentions and links on services that accept Slack's format, but ignore {@code mrkdwn}. */
    static Payload slack(String site, Notification notification) {
        UnaryOperator<String> escape = text -> text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("@", "@\u200b")
                .replace("](", "]\u200b(");
        return of(JsonMapper.shared()
                .createObjectNode()
                .put("text", escape.apply(notification.summary(site)) + "\n" + text(notification, escape))
                .put("mrkdwn", false)
                .put("unfurl_links", false)
                .put("unfurl_media", false));
    }

    static Payload ntfy(String site, Notification notification) {
        String title = notification.summary(site);
        if (!title.matches("[ -~]*")) {
            title = "=?UTF-8?B?" + Base64.getEncoder().encodeToString(title.getBytes(StandardCharsets.UTF_8)) + "?=";
        }
        boolean isCritical = Notification.without(notification.started(), notification.resolved()).stream()
                .anyMatch(problem -> problem.severity() == HealthProblem.Severity.CRITICAL);
        return new Payload(
                Map.of("Content-Type", "text/plain; charset=utf-8", "Title", title, "Priority", isCritical ? "5" : "3"),
                text(notification, UnaryOperator.identity()));
    }

    /** @param end null for firing alerts, to which Alertmanager assigns times from its own clock */
    static Payload alerts(String site, List<HealthProblem> problems, @Nullable Instant end) {
        ArrayNode alerts = JsonMapper.shared().createArrayNode();
        for (HealthProblem problem : problems) {
            ObjectNode alert = alerts.addObject();
            ObjectNode labels = alert.putObject("labels")
                    .put("alertname", "Kvorum" + problem.kind())
                    .put("site", site)
                    .put("severity", problem.severity().name().toLowerCase(Locale.ROOT));
            if (!problem.object().isEmpty()) {
                labels.put("object", problem.object());
            }
            alert.putObject("annotations").put("summary", problem.message()).put("description", problem.action());
            if (end != null) {
                alert.put("endsAt", end.toString());
            }
        }
        return of(alerts);
    }

    private static Payload of(JsonNode body) {
        return new Payload(Map.of("Content-Type", "application/json"), body.toString());
    }

    private static String text(Notification notification, UnaryOperator<String> escape) {
        List<String> lines = new ArrayList<>();
        List<HealthProblem> open = Notification.without(notification.started(), notification.resolved());
        open.forEach(problem -> lines.add("New: " + problem.message() + " " + problem.action()));
        Notification.without(notification.resolved(), notification.started())
                .forEach(problem -> lines.add("Resolved: " + problem.message()));
        notification.ongoing().forEach(problem -> lines.add("Ongoing: " + problem.message()));
        Notification.without(notification.started(), open)
                .forEach(problem -> lines.add("Came and went: " + problem.message()));
        String text = lines.stream()
                .map(line -> truncated(
                        escape.apply(line.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]+", " ")), MAX_LINE_BYTES))
                .collect(Collectors.joining("\n"));
        return truncated(text, MAX_TEXT_BYTES) + "\nReported by " + notification.server() + " at " + time(notification);
    }

    private static String truncated(String text, int maxBytes) {
        var rest = CharBuffer.wrap(text);
        StandardCharsets.UTF_8
                .newEncoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .encode(rest, ByteBuffer.allocate(maxBytes), true);
        return rest.hasRemaining() ? text.substring(0, rest.position()) + "..." : text;
    }

    private static String time(Notification notification) {
        return notification.time().truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
