package io.kvorum.client.event;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.kvorum.client.ObjectApi;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/**
 * Records core/v1 Events. Repeated events increment a count, similar ones are aggregated, and each object, component and type is limited
 * to a burst of 25 and then one event per 5 minutes. {@link #record} never blocks: events are dropped while 10,000 are queued.
 * Thread-safe.
 */
public final class EventRecorder implements AutoCloseable {
    public static final String NORMAL = "Normal";
    public static final String WARNING = "Warning";

    /** The operation that an Event reports, and a second object that is involved in it. */
    public record Action(String name, @Nullable ObjectReference related) {
        public Action(String name) {
            this(name, null);
        }
    }

    private final String component;
    private final EventWriter writer;

    public EventRecorder(ObjectApi api, String component, String host, InstantSource clock) {
        this(component, new EventWriter(api, component, host, clock));
    }

    private EventRecorder(String component, EventWriter writer) {
        this.component = component;
        this.writer = writer;
    }

    /** Returns a recorder for another component of the same process, which is closed with this one. */
    public EventRecorder of(String otherComponent) {
        return new EventRecorder(otherComponent, writer);
    }

    public void normal(HasMetadata about, String reason, String message) {
        record(reference(about), NORMAL, reason, message);
    }

    public void warning(HasMetadata about, String reason, String message) {
        record(reference(about), WARNING, reason, message);
    }

    public void record(ObjectReference about, String type, String reason, String message) {
        writer.offer(component, about, type, reason, null, message);
    }

    /** Records an Event with the fields of events.k8s.io: an action, an eventTime and, if it is repeated, a series. */
    public void record(HasMetadata about, String type, String reason, Action action, String message) {
        writer.offer(component, reference(about), type, reason, action, message);
    }

    public static ObjectReference reference(HasMetadata about) {
        ObjectReference reference = new ObjectReference();
        reference.setApiVersion(about.getApiVersion());
        reference.setKind(about.getKind());
        reference.setNamespace(about.getMetadata().getNamespace());
        reference.setName(about.getMetadata().getName());
        reference.setUid(about.getMetadata().getUid());
        reference.setResourceVersion(about.getMetadata().getResourceVersion());
        return reference;
    }

    @Override
    public void close() {
        writer.close();
    }
}
