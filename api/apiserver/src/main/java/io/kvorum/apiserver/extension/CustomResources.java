package io.kvorum.apiserver.extension;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.apiserver.webhook.WebhookCalls;
import io.kvorum.kinds.CustomResource;
import io.kvorum.kinds.custom.Definition;
import io.kvorum.kinds.custom.RegexCache;
import io.kvorum.kinds.extension.CustomResourceDefinition;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.registry.Registry;
import io.kvorum.registry.request.DeleteOptions;
import io.kvorum.registry.request.ListOptions;
import io.kvorum.registry.request.ObjectList;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.registry.request.WriteOptions;
import io.kvorum.registry.request.WriteScope;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reconciles CustomResourceDefinitions: accepts their names, serves their resources, and deletes their objects before a definition is
 * removed. Runs on every API server; all write the same status. Start and close it once.
 */
public final class CustomResources implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CustomResources.class);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final Registry registry;
    private final ClusterObjects objects;
    private final InstantSource clock;
    private final WebhookCalls converters;
    private final RegexCache patterns = new RegexCache();
    private final Map<String, ObjectNode> definitions = new TreeMap<>();
    /** The revisions of the definitions whose failure was logged. Used only by the task. */
    private final Set<String> reported = new HashSet<>();
    /** Compiled definitions by revision. Used only by the task. */
    private Map<String, List<CustomResource>> compiled = Map.of();

    private volatile boolean hasAll;
    private volatile boolean isReady;
    private boolean isRetryNeeded;
    /** The deadline allows for the deletion of all objects of one definition. */
    private final BackgroundTask task = BackgroundTask.named("custom-resources")
            .every(() -> isRetryNeeded ? RETRY : ChronoUnit.FOREVER.getDuration())
            .deadline(Duration.ofMinutes(30))
            .build(this::reconcile);

    private ClusterObjects.@Nullable Following following;

    /** @param converters the webhook clients, used only for custom resource conversion */
    public CustomResources(Registry registry, ClusterObjects objects, InstantSource clock, WebhookCalls converters) {
        this.converters = converters;
        this.registry = registry;
        this.objects = objects;
        this.clock = clock;
    }

    public void start() {
        following = objects.follow(KnownResources.DEFINITIONS, new Keeper());
        task.start();
    }

    /** Returns true once the resources of all initial definitions are served. */
    public boolean isReady() {
        return isReady;
    }

    @Override
    public void close() {
        if (following != null) {
            following.close();
        }
        task.cancel();
        converters.close();
    }

    /** Receives definition changes and wakes the task. */
    private final class Keeper implements ClusterObjects.Listener {
        @Override
        public void replaced(List<ObjectNode> all) {
            change(() -> {
                definitions.clear();
                all.forEach(this::put);
                hasAll = true;
            });
        }

        @Override
        public void changed(ObjectNode object) {
            change(() -> put(object));
        }

        @Override
        public void removed(ObjectNode object) {
            change(() -> definitions.remove(Tree.text(object, "metadata", "name")));
        }

        @Override
        public ObjectNode outline(ObjectNode object) {
            return Definition.outline(object);
        }

        private void put(ObjectNode object) {
            definitions.put(Tree.text(object, "metadata", "name"), object);
        }

        private void change(Runnable change) {
            synchronized (definitions) {
                change.run();
            }
            task.wake();
        }
    }

    private void reconcile() {
        boolean knewAll = hasAll;
        isRetryNeeded = !settle();
        if (knewAll) {
            isReady = true;
        }
    }

    /** @return false if a retry is needed even if no CRD changes */
    private boolean settle() {
        List<Definition> all;
        synchronized (definitions) {
            all = definitions.values().stream().map(Definition::new).toList();
        }
        Map<String, NameAcceptance> names = NameAcceptance.of(all);
        // serve before updating the status: a client that sees Established creates objects immediately
        serve(all.stream()
                .filter(each -> each.is("Established")
                        || (!each.isBeingDeleted()
                                && acceptance(each, names).conflict().isEmpty()))
                .toList());
        reported.removeIf(
                revision -> all.stream().noneMatch(each -> each.revision().equals(revision)));
        boolean isSettled = true;
        for (Definition each : all) {
            try {
                isSettled &= each.isBeingDeleted() ? cleanUp(each) : accept(each, acceptance(each, names));
            } catch (ApiException e) {
                log.atDebug()
                        .addKeyValue("definition", each.name())
                        .addKeyValue("reason", e.getMessage())
                        .log("failed to reconcile a custom resource definition, retrying");
                isSettled = false;
            } catch (RuntimeException e) {
                (reported.add(each.revision()) ? log.atWarn() : log.atDebug())
                        .setCause(e)
                        .addKeyValue("definition", each.name())
                        .log("skipping a custom resource definition until it changes");
            }
        }
        return isSettled;
    }

    private static NameAcceptance acceptance(Definition definition, Map<String, NameAcceptance> names) {
        return Objects.requireNonNull(names.get(definition.name()));
    }

    private void serve(List<Definition> served) {
        Map<String, List<CustomResource>> now = new TreeMap<>();
        for (Definition each : served) {
            List<CustomResource> known = compiled.get(each.revision());
            now.put(each.revision(), known == null ? compile(each) : known);
        }
        if (!now.keySet().equals(compiled.keySet())) {
            registry.kinds().serve(now.values().stream().flatMap(List::stream).toList());
            converters.retain(served.stream()
                    .filter(Definition::hasConverter)
                    .map(ConversionWebhook::address)
                    .collect(Collectors.toSet()));
        }
        compiled = now;
    }

    private List<CustomResource> compile(Definition definition) {
        try {
            return definition.resources(
                    patterns, new ConversionWebhook(definition, converters), new WholeDefinition(definition.name()));
        } catch (RuntimeException e) {
            log.atWarn()
                    .setCause(e)
                    .addKeyValue("definition", definition.name())
                    .log("custom resource cannot be served");
            return List.of();
        }
    }

    /** Reads the definition from the registry on demand, because bytes take less memory than a tree. The result is cached briefly. */
    private final class WholeDefinition implements Supplier<JsonNode> {
        private final String name;
        private volatile WeakReference<JsonNode> last = new WeakReference<>(null);

        WholeDefinition(String name) {
            this.name = name;
        }

        @Override
        public JsonNode get() {
            JsonNode known = last.get();
            if (known == null) {
                known = objects.find(KnownResources.DEFINITIONS, "", name)
                        .orElseThrow(() -> ApiException.unavailable(name + " is no longer defined", 1));
                last = new WeakReference<>(known);
            }
            return known;
        }
    }

    private static ObjectPath path(ResourceType definitionType, Definition definition) {
        return new ObjectPath(definitionType, "", definition.name());
    }

    private boolean accept(Definition definition, NameAcceptance names) {
        if (!names.isNews()) {
            return true;
        }
        registry.update(
                path(registry.type(KnownResources.DEFINITIONS), definition),
                WriteScope.STATUS,
                current -> names.applyTo(current, clock.instant()),
                WriteOptions.PLAIN);
        return true;
    }

    /** Deletes the objects, then removes the definition's finalizer. */
    private boolean cleanUp(Definition definition) {
        boolean isEmpty = deleteAll(definition.stored());
        if (isEmpty) {
            registry.update(
                    path(registry.type(KnownResources.DEFINITIONS), definition),
                    WriteScope.SERVER,
                    current -> {
                        current.withObjectProperty("metadata")
                                .withArrayProperty("finalizers")
                                .removeIf(each -> each.asString("").equals(CustomResourceDefinition.CLEANUP));
                        return current;
                    },
                    WriteOptions.PLAIN);
        }
        return isEmpty;
    }

    /** @return true if no objects remain; finalizers can delay deletion */
    private boolean deleteAll(ResourceType type) {
        ObjectList all = registry.list(type, ListOptions.ALL);
        registry.delete(type, all, true, DeleteOptions.PLAIN, () -> WriteOptions.PLAIN);
        ObjectList left = registry.list(type, ListOptions.ALL);
        registry.requireCurrent(left.staleSince());
        return left.items().isEmpty() && left.unreadable().isEmpty();
    }
}
