package io.kvorum.apiserver.admission.request;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.node.ObjectNode;

/** State that the plugins share during one write attempt: request options, warnings and audit annotations. Not thread-safe. */
public final class AdmissionContext {
    /**
     * The options of the request.
     *
     * @param fieldManager empty when the caller names none
     * @param fieldValidation empty, {@code Ignore}, {@code Warn} or {@code Strict}
     * @param deletion the DeleteOptions of a delete request, read-only; otherwise empty
     */
    public record Options(boolean isDryRun, String fieldManager, String fieldValidation, ObjectNode deletion) {}

    private final Options options;
    private final boolean isHeard;
    private final List<String> warnings = new ArrayList<>(0);
    private final SortedMap<String, String> auditNotes = new TreeMap<>();
    private final Reinvocation reinvocation = new Reinvocation();
    private final ObjectVersions objectVersions = new ObjectVersions();
    private final ObjectVersions oldVersions = new ObjectVersions();
    private long webhookNanos;

    /** @param isHeard whether the client reads warnings */
    public AdmissionContext(Options options, boolean isHeard) {
        this.options = options;
        this.isHeard = isHeard;
    }

    public Options options() {
        return options;
    }

    public boolean isHeard() {
        return isHeard;
    }

    /** Tracks the webhooks and policies to reinvoke. */
    public Reinvocation reinvocation() {
        return reinvocation;
    }

    /** Returns the conversions of the request's object to other API versions. */
    public ObjectVersions objectVersions() {
        return objectVersions;
    }

    /** The old object in other API versions. */
    public ObjectVersions oldVersions() {
        return oldVersions;
    }

    /** Adds a warning for the client. */
    public void warn(String text) {
        if (isHeard) {
            warnings.add(text);
        }
    }

    /** Adds a warning that a part of the request had no effect. Built-in components receive it too. */
    public void warnOfIgnoredChange(String text) {
        warnings.add(text);
    }

    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    public void addWebhookTime(long nanos) {
        webhookNanos += nanos;
    }

    /** Returns the time spent in webhooks since the previous call. */
    public long takeWebhookNanos() {
        long nanos = webhookNanos;
        webhookNanos = 0;
        return nanos;
    }

    /** Adds an audit annotation. */
    public void note(String key, String value) {
        auditNotes.put(key, value);
    }

    public SortedMap<String, String> auditNotes() {
        return Collections.unmodifiableSortedMap(auditNotes);
    }
}
