package io.kvorum.network;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports each object whose rules exceed a budget. An object is reported only once, until its rules are within the budget again. Used by
 * one thread.
 */
public final class BudgetWarnings {
    private static final Logger LOG = LoggerFactory.getLogger(BudgetWarnings.class);
    private static final int MAX_REPORTED = 20;

    private final EventRecorder events;
    private final String message;
    private Set<ObjectKey> reported = Set.of();

    public BudgetWarnings(EventRecorder events, String message) {
        this.events = events;
        this.message = message;
    }

    /** @param objects all that are over the budget now */
    public void report(Collection<? extends HasMetadata> objects) {
        objects.stream()
                .filter(object -> !reported.contains(ObjectKey.of(object)))
                .limit(MAX_REPORTED)
                .forEach(object -> {
                    events.warning(object, "TooManyRules", message);
                    LOG.atWarn()
                            .addKeyValue("kind", object.getKind())
                            .addKeyValue("object", ObjectKey.of(object))
                            .addKeyValue("reason", message)
                            .log("the network rules of an object exceed the limit");
                });
        reported = objects.stream().map(ObjectKey::of).collect(Collectors.toSet());
    }
}
