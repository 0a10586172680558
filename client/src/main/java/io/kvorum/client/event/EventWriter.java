package io.kvorum.client.event;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventSource;
import io.fabric8.kubernetes.api.model.MicroTime;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ApiResource;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder.Action;
import io.kvorum.model.task.BackgroundTask;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/** Writes the events of all components of a process in a background task. Events are dropped while 10,000 are queued. */
final class EventWriter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EventWriter.class);
    /** The maximum number of queued events. On a busy server, pods are scheduled faster than one thread can write their events. */
    private static final int WAITING = 10_000;

    private static final int REMEMBERED = 1024;
    /** The rate limit per object, after an initial burst of 25. */
    private static final Duration PER_EVENT = Duration.ofMinutes(5);

    private static final Duration MAX_SAVED = PER_EVENT.multipliedBy(25);
    private static final int MESSAGE_CHARS = 1024;
    private static final int INSTANCE_CHARS = 128;
    private static final DateTimeFormatter MICROSECONDS =
            new DateTimeFormatterBuilder().appendInstant(6).toFormatter(Locale.ROOT);

    /**
     * The number of distinct messages with one reason at which events start to be combined. They are combined until there is a pause of
     * ten minutes.
     */
    private static final int SIMILAR_MESSAGES = 10;

    private static final Duration SIMILAR_PAUSE = Duration.ofMinutes(10);

    private record Happening(
            String component,
            ObjectReference about,
            String type,
            String reason,
            @Nullable Action action,
            String message,
            Instant at) {}

    /** The unit of rate limiting. */
    private record Source(String component, String kind, String object, String type) {
        static Source of(Happening happening) {
            ObjectReference about = happening.about;
            String object = about.getNamespace() + "/" + about.getName() + "/" + about.getUid();
            return new Source(happening.component, about.getKind(), object, happening.type);
        }
    }

    /** Occurrences with equal keys raise the count of one Event. The message is null for a combined Event. */
    private record EventKey(
            Source source,
            String reason,
            @Nullable String fieldPath,
            @Nullable String message) {}

    private record Similar(Set<Integer> messageHashes, Instant last) {}

    private record Written(ObjectKey key, int count) {}

    private record Saved(Duration time, Instant at) {}

    private final ObjectApi api;
    private final String host;
    private final InstantSource clock;
    private final BlockingQueue<Happening> waiting = new LinkedBlockingQueue<>(WAITING);
    private final Map<EventKey, Written> written = newest();
    private final Map<EventKey, Similar> similar = newest();
    private final Map<Source, Saved> saved = newest();
    private final Map<EventKey, Boolean> logged = newest();
    private final BackgroundTask task;

    EventWriter(ObjectApi api, String name, String host, InstantSource clock) {
        this.api = api;
        this.host = host;
        this.clock = clock;
        this.task = BackgroundTask.named("event-writer")
                .subject(name)
                .continuously()
                .build(this::writeNext);
        task.start();
    }

    void offer(
            String component,
            ObjectReference about,
            String type,
            String reason,
            @Nullable Action action,
            String message) {
        String text = message.length() > MESSAGE_CHARS ? message.substring(0, MESSAGE_CHARS) : message;
        waiting.offer(new Happening(component, about, type, reason, action, text, clock.instant()));
    }

    @Override
    public void close() {
        task.cancel();
    }

    private void writeNext() throws InterruptedException {
        task.progressed(); // an empty queue must not prolong an earlier failure
        Happening next = task.idle(waiting::take);
        try {
            if (isAllowed(next)) {
                write(next);
                logged.clear();
            }
        } catch (KubernetesClientException e) { // events are best-effort, so there is no retry
            LOG.atDebug().setCause(e).log("failed to write an event");
            if (next.type.equals(EventRecorder.WARNING) && (e.getCode() <= 0 || e.getCode() >= 500)) {
                logUnstored(next);
            }
        }
    }

    /** Logs each reason of an object once per outage, because the event may be the only explanation of a pod that does not start. */
    private void logUnstored(Happening warning) {
        if (logged.put(new EventKey(Source.of(warning), warning.reason, null, null), true) == null) {
            ObjectReference about = warning.about;
            LOG.atWarn()
                    .addKeyValue("kind", about.getKind())
                    .addKeyValue(
                            "object",
                            (about.getNamespace() == null ? "" : about.getNamespace() + "/") + about.getName())
                    .addKeyValue("reason", warning.reason + ": " + warning.message)
                    .log("failed to store a Warning event");
        }
    }

    private boolean isAllowed(Happening happening) {
        Source source = Source.of(happening);
        Saved before = saved.getOrDefault(source, new Saved(MAX_SAVED, happening.at));
        Duration since = Duration.between(before.at, happening.at);
        Duration now = since.isNegative() ? before.time : before.time.plus(since);
        if (now.compareTo(MAX_SAVED) > 0) {
            now = MAX_SAVED;
        }
        boolean isAllowed = now.compareTo(PER_EVENT) >= 0;
        saved.put(source, new Saved(isAllowed ? now.minus(PER_EVENT) : now, happening.at));
        return isAllowed;
    }

    private void write(Happening happening) {
        Source source = Source.of(happening);
        EventKey combined = new EventKey(source, happening.reason, null, null);
        boolean isCombined = hasManySimilar(combined, happening);
        EventKey key = isCombined
                ? combined
                : new EventKey(source, happening.reason, happening.about.getFieldPath(), happening.message);
        String message =
                (isCombined && happening.action == null ? "(combined from similar events): " : "") + happening.message;
        @Nullable Written before = written.get(key);
        if (before != null && raiseCount(before, message, happening)) {
            written.put(key, new Written(before.key, before.count + 1));
        } else {
            written.put(key, new Written(create(happening, message), 1));
        }
    }

    private boolean hasManySimilar(EventKey key, Happening happening) {
        Similar before = similar.get(key);
        Set<Integer> hashes = before == null || before.last.plus(SIMILAR_PAUSE).isBefore(happening.at)
                ? new LinkedHashSet<>()
                : before.messageHashes;
        hashes.add(happening.message.hashCode());
        similar.put(key, new Similar(hashes, happening.at));
        if (hashes.size() < SIMILAR_MESSAGES) {
            return false;
        }
        hashes.remove(hashes.iterator().next());
        return true;
    }

    private boolean raiseCount(Written before, String message, Happening happening) {
        ObjectNode patch = Json.object().put("message", message);
        if (happening.action == null) {
            patch.put("count", before.count + 1).put("lastTimestamp", text(happening.at));
        } else {
            patch.putObject("series")
                    .put("count", before.count + 1)
                    .put("lastObservedTime", MICROSECONDS.format(happening.at));
        }
        try {
            return api.mergePatchAt(ApiResource.of(Event.class).path(before.key), patch.toString());
        } catch (KubernetesClientException e) {
            return false;
        }
    }

    private ObjectKey create(Happening happening, String message) {
        String namespace = happening.about.getNamespace() == null ? "default" : happening.about.getNamespace();
        String suffix = Long.toHexString(happening.at.getEpochSecond() * 1_000_000_000L + happening.at.getNano());
        ObjectMeta metadata = new ObjectMeta();
        metadata.setNamespace(namespace);
        metadata.setName(happening.about.getName() + "." + suffix);
        Event event = new Event();
        event.setMetadata(metadata);
        event.setInvolvedObject(happening.about);
        event.setType(happening.type);
        event.setReason(happening.reason);
        event.setMessage(message);
        event.setReportingComponent(happening.component);
        Action action = happening.action;
        if (action == null) {
            event.setFirstTimestamp(text(happening.at));
            event.setLastTimestamp(event.getFirstTimestamp());
            event.setCount(1);
            event.setSource(new EventSource(happening.component, host.isEmpty() ? null : host));
            event.setReportingInstance(host);
        } else {
            String instance = happening.component + "-" + host;
            event.setEventTime(new MicroTime(MICROSECONDS.format(happening.at)));
            event.setAction(action.name());
            event.setRelated(action.related());
            event.setReportingInstance(instance.substring(0, Math.min(instance.length(), INSTANCE_CHARS)));
        }
        api.createAt(ApiResource.of(Event.class).pathIn(namespace), event);
        return ObjectKey.of(event);
    }

    private static String text(Instant at) {
        return DateTimeFormatter.ISO_INSTANT.format(at.truncatedTo(ChronoUnit.SECONDS));
    }

    private static <K, V> Map<K, V> newest() {
        return new LinkedHashMap<>(16, 0.75f, true) {
            @Override
            protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
                return size() > REMEMBERED;
            }
        };
    }
}
