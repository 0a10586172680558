package io.kvorum.apiserver.audit;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apiserver.audit.Rule.Recording;
import io.kvorum.apiserver.authn.Authenticated;
import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.http.BodyCopies;
import io.kvorum.apiserver.http.LongRunning;
import io.kvorum.apiserver.http.ObservedExchange;
import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.apiserver.http.RequestNotes;
import io.kvorum.http.RequestAudit;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The audit state of one request. Used by the request's thread. */
public final class RecordedRequest implements AutoCloseable {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    /** The maximum request body size. */
    private static final int MAX_OBJECT_BYTES = 3 << 20;

    private static final int MAX_STATUS_BYTES = 64 << 10;
    private static final int MAX_FORWARDED_ADDRESSES = 16;
    private static final List<String> SCHEMES = List.of("basic", "bearer");

    private final Audit audit;
    private final InstantSource clock;
    private final RequestInfo request;
    private final ObservedExchange exchange;
    private final Instant received;
    private Recording recording = Recording.NONE;
    private boolean isOutsideApi;
    private @Nullable Caller caller;
    private @Nullable Caller impersonated;
    private RequestNotes notes = new RequestNotes();
    private BodyCopies.@Nullable Copy sent;
    private BodyCopies.@Nullable Copy answered;

    RecordedRequest(Audit audit, InstantSource clock, RequestInfo request, ObservedExchange exchange) {
        this.audit = audit;
        this.clock = clock;
        this.request = request;
        this.exchange = exchange;
        this.received = clock.instant();
    }

    /** Sets the authenticated user, which determines the audit level. */
    public void from(Authenticated known) {
        caller = known.caller();
        notes = known.notes();
        recording = audit.policy().of(request, caller);
        if (recording.level() == Level.NONE) {
            return;
        }
        record(Stage.REQUEST_RECEIVED);
        if (LongRunning.is(request)) {
            exchange.whenAnswered(() -> record(Stage.RESPONSE_STARTED));
        }
        answered = beginCopy(MAX_STATUS_BYTES);
        exchange.copyAnswer(answered, status -> status >= 400 || request.verb().startsWith("delete"));
    }

    /** Sets the user of a request outside the Kubernetes API. */
    void from(RequestAudit.Identity identity) {
        caller = callerOf(identity.user());
        impersonated = identity.effectiveUser().equals(identity.user()) ? null : callerOf(identity.effectiveUser());
        identity.annotations().forEach(notes::annotate);
        recording = audit.policy().of(request, caller).withoutBodies();
        record(Stage.REQUEST_RECEIVED);
        exchange.whenUpgraded(() -> record(Stage.RESPONSE_STARTED));
    }

    private static Caller callerOf(RequestAudit.User user) {
        return new Caller(user.name(), "", user.groups(), Map.of());
    }

    /**
     * Marks a request outside the Kubernetes API. These requests carry tokens and keys, so their query, bodies and error messages are
     * never recorded. Those that need no credentials, such as health checks, have no event.
     */
    void outsideApi() {
        isOutsideApi = true;
    }

    /** Sets the impersonated user. */
    public void as(Authenticated other) {
        impersonated = other.caller().equals(caller) ? null : other.caller();
    }

    /** Marks a request for local objects, whose bodies are recorded if the level requires it. */
    public void withObjects() {
        if (LongRunning.is(request) || !recording.level().has(Level.REQUEST)) {
            return;
        }
        sent = beginCopy(MAX_OBJECT_BYTES);
        exchange.copyBody(sent);
        if (recording.level().has(Level.REQUEST_RESPONSE)) {
            answered = beginCopy(MAX_OBJECT_BYTES);
            exchange.copyAnswer(answered, status -> true);
        }
    }

    private BodyCopies.Copy beginCopy(int maxBytes) {
        return audit.copies().begin(Event.clientOf(caller == null ? "" : caller.user()), maxBytes);
    }

    /** Records the final event of the request and releases the body copies. */
    @Override
    public void close() {
        if (sent != null && exchange.status() == 413) {
            sent.cut(); // the body may not have been read completely
        }
        if (caller != null) {
            record(Stage.RESPONSE_COMPLETE);
        } else if (!isOutsideApi || exchange.status() == 401) {
            recording = audit.policy().of(request, null);
            record(Stage.RESPONSE_STARTED);
        }
        if (sent != null) {
            sent.close();
        }
        if (answered != null) {
            answered.close();
        }
    }

    private void record(Stage stage) {
        if (recording.has(stage)) {
            audit.record(event(stage), stage);
        }
    }

    private Event event(Stage stage) {
        ObjectNode event = Tree.object();
        event.put("kind", "Event");
        event.put("apiVersion", "audit.k8s.io/v1");
        event.put("level", recording.level().text());
        event.put(
                "auditID",
                exchange.responseHeaders().first(RequestInfo.ID_HEADER).orElse(""));
        event.put("stage", stage.text());
        String query = isOutsideApi ? "" : exchange.rawQuery();
        event.put("requestURI", query.isEmpty() ? exchange.rawPath() : exchange.rawPath() + "?" + query);
        event.put("verb", request.verb());
        event.set("user", caller == null ? Tree.object() : user(caller));
        if (impersonated != null) {
            event.set("impersonatedUser", user(impersonated));
        }
        ArrayNode addresses = event.putArray("sourceIPs");
        sources().forEach(addresses::add);
        exchange.requestHeaders().first("User-Agent").ifPresent(agent -> event.put("userAgent", agent));
        GroupVersionResource resource = request.resource();
        if (resource != null) {
            event.set("objectRef", reference(resource));
        }
        boolean isAnswered = stage != Stage.REQUEST_RECEIVED;
        if (isAnswered) {
            event.set("responseStatus", status());
        }
        // Placeholders keep the field order for the bodies that are decoded later.
        event.putNull(Event.REQUEST);
        event.putNull(Event.RESPONSE);
        event.put("requestReceivedTimestamp", TIME.format(received));
        event.put("stageTimestamp", TIME.format(clock.instant()));
        ObjectNode annotations = event.putObject("annotations");
        notes.annotations().forEach(annotations::put);
        return new Event(
                event,
                isAnswered ? Event.Body.of(sent, exchange.requestHeaders()) : null,
                isAnswered ? Event.Body.of(answered, exchange.responseHeaders()) : null,
                recording);
    }

    private static ObjectNode user(Caller caller) {
        ObjectNode user = Tree.object().put("username", caller.user());
        if (!caller.uid().isEmpty()) {
            user.put("uid", caller.uid());
        }
        if (!caller.groups().isEmpty()) {
            ArrayNode groups = user.putArray("groups");
            caller.groups().forEach(groups::add);
        }
        if (!caller.extra().isEmpty()) {
            ObjectNode extra = user.putObject("extra");
            new TreeMap<>(caller.extra()).forEach((key, values) -> {
                ArrayNode list = extra.putArray(key);
                values.forEach(list::add);
            });
        }
        return user;
    }

    /** Returns the source IPs: those in proxy headers, then the peer's. */
    private List<String> sources() {
        List<String> sources = new ArrayList<>();
        exchange.requestHeaders()
                .first("X-Forwarded-For")
                .ifPresent(all -> Arrays.stream(all.split(","))
                        .map(String::strip)
                        .filter(each -> !each.isEmpty())
                        .limit(MAX_FORWARDED_ADDRESSES)
                        .forEach(sources::add));
        String remote = exchange.remoteAddress();
        int colon = remote.lastIndexOf(':');
        String last = colon < 0 ? "127.0.0.1" : remote.substring(0, colon).replaceAll("[\\[\\]]", "");
        if (sources.isEmpty() || !sources.getLast().equals(last)) {
            sources.add(last);
        }
        return sources;
    }

    private ObjectNode reference(GroupVersionResource resource) {
        ObjectNode reference = Tree.object().put("resource", resource.resource());
        put(reference, "namespace", request.namespace());
        put(reference, "name", request.name().isEmpty() ? notes.objectName() : request.name());
        put(reference, "apiGroup", resource.group());
        put(reference, "apiVersion", resource.version());
        put(reference, "subresource", request.subresource());
        return reference;
    }

    private static void put(ObjectNode object, String field, String text) {
        if (!text.isEmpty()) {
            object.put(field, text);
        }
    }

    private ObjectNode status() {
        ObjectNode status = Tree.object();
        status.putObject("metadata");
        if (caller == null) {
            status.put("status", "Failure");
            status.put("message", "Authentication failed, " + attempts());
        } else if (exchange.status() == 0) {
            status.put("status", "Success");
            status.put("message", "Connection closed early");
        }
        status.put("code", exchange.status() == 0 ? 200 : exchange.status());
        return status;
    }

    /** Describes the attempted authentication methods. Names only known schemes, because the header may hold a token without a scheme. */
    private String attempts() {
        String sent =
                exchange.requestHeaders().first("Authorization").orElse("").toLowerCase(Locale.ROOT);
        List<String> attempts = new ArrayList<>(
                SCHEMES.stream().filter(each -> sent.startsWith(each + " ")).toList());
        if (!exchange.peerCertificates().isEmpty()) {
            attempts.add("x509");
        }
        return attempts.isEmpty() ? "no credentials provided" : "attempted: " + String.join(", ", attempts);
    }
}
