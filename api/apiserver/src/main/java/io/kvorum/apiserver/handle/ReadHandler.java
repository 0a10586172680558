package io.kvorum.apiserver.handle;

import io.kvorum.apimachinery.codec.MetadataOnly;
import io.kvorum.apimachinery.codec.NegotiatedFormat;
import io.kvorum.apimachinery.codec.Representation;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.apimachinery.table.IncludeObject;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.table.Tables;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.apiserver.memory.RequestCosts;
import io.kvorum.apiserver.stale.StaleReads;
import io.kvorum.apiserver.stale.WatchGuard;
import io.kvorum.apiserver.watch.EventEncoding;
import io.kvorum.apiserver.watch.TraefikEndpoints;
import io.kvorum.apiserver.watch.WatchResponder;
import io.kvorum.model.ListDigest;
import io.kvorum.model.Revision;
import io.kvorum.registry.Registry;
import io.kvorum.registry.cache.ObjectPages;
import io.kvorum.registry.cache.ObjectSnapshot;
import io.kvorum.registry.cache.StoredObject;
import io.kvorum.registry.request.ListOptions;
import io.kvorum.registry.request.LookupResult;
import io.kvorum.registry.request.ObjectList;
import io.kvorum.registry.request.WatchOptions;
import io.kvorum.registry.request.WatchOptions.InitialEvents;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Handles get, list and watch. Thread-safe. */
final class ReadHandler {
    private static final Pattern REVISION = Pattern.compile("\\d{1,18}");

    private final Registry registry;
    private final ResponseWriter answers;
    private final Tables tables;
    private final WatchResponder watches;
    private final Supplier<LocalPodStatuses> localPods;
    private final TraefikEndpoints traefikEndpoints;
    private final StaleReads staleReads;

    ReadHandler(
            Registry registry,
            ResponseWriter answers,
            Tables tables,
            WatchResponder watches,
            Supplier<LocalPodStatuses> localPods) {
        this.registry = registry;
        this.answers = answers;
        this.tables = tables;
        this.watches = watches;
        this.localPods = localPods;
        this.traefikEndpoints = new TraefikEndpoints(registry);
        this.staleReads = new StaleReads(registry);
    }

    void get(ResourceRequest call) throws IOException {
        LookupResult result = lookUp(call);
        checkStaleness(call, call.parameter("resourceVersion"), result.staleSince());
        StoredObject object = result.object().orElseThrow(() -> call.path().notFound());
        answers.object(
                call,
                200,
                result.staleSince() != null && isPodTable(call)
                        ? localPods.get().view().apply(object)
                        : object);
    }

    /** Reads the object that a subresource belongs to. */
    ObjectNode parent(ResourceRequest call, String resourceVersion) {
        LookupResult result = registry.seek(call.path(), resourceVersion);
        checkStaleness(call, resourceVersion, result.staleSince());
        return registry.tree(
                call.type(), result.object().orElseThrow(() -> call.path().notFound()));
    }

    /** Rejects a stale result or warns about it. A request with a resourceVersion does not ask for the most recent state. */
    private void checkStaleness(ResourceRequest call, String resourceVersion, @Nullable Instant staleSince) {
        if (resourceVersion.isEmpty()) {
            staleReads.check(call.request(), staleSince);
        }
        answers.staleness(call, staleSince);
    }

    private static boolean isPodTable(ResourceRequest call) {
        return call.type().id().equals(KnownResources.PODS) && call.accepted().representation() == Representation.TABLE;
    }

    /** Reads the requested object. If the request must wait for memory, a large object is discarded during the wait and then read again. */
    private LookupResult lookUp(ResourceRequest call) {
        LookupResult result = registry.seek(call.path(), call.parameter("resourceVersion"));
        long cost = RequestCosts.ofResponse(
                result.object().map(object -> object.value().length()).orElse(0));
        if (!call.memory().work().tryGrow(cost)) {
            result = null;
            call.memory().work().await(cost);
        }
        return result != null ? result : registry.seek(call.path(), call.parameter("resourceVersion"));
    }

    void list(ResourceRequest call) throws IOException {
        var _ = call.number("timeoutSeconds"); // only validated: the request's own time limit applies
        if (call.exchange().query().first("sendInitialEvents").isPresent()) {
            throw invalid(List.of(forbidden("sendInitialEvents", "sendInitialEvents is forbidden for list")));
        }
        ObjectList list = listChanges(call).orElseGet(() -> registry.list(call.type(), options(call)));
        // A later page needs a quorum with any resourceVersion.
        String version = call.parameter("continue").isEmpty() ? call.parameter("resourceVersion") : "";
        checkStaleness(call, version, list.staleSince());
        staleReads.checkComplete(call.request(), list.unreadable());
        call.memory().work().await(RequestCosts.ofResponse(list.items().largestBytes()));
        if (traefikEndpoints.appliesToList(call.request().caller().user(), call.type())) {
            answers.list(call, list, traefikEndpoints::view, TraefikEndpoints.REVISION);
        } else if (list.staleSince() != null && isPodTable(call)) {
            answers.list(call, list, localPods.get().view(), list.revision());
        } else {
            answers.list(call, list);
        }
    }

    /** Returns only the changed objects and sets the digest, if the client asks for that and they fit on one page. */
    private Optional<ObjectList> listChanges(ResourceRequest call) {
        String since = call.parameter(ListDigest.PARAMETER);
        if (!REVISION.matcher(since).matches()) {
            return Optional.empty();
        }
        ListOptions options = options(call);
        if (!options.continuation().isEmpty() || !options.resourceVersion().isEmpty()) {
            return Optional.empty();
        }
        ObjectList all = registry.list(call.type(), options.page(0, ""));
        ObjectPages changed = all.items().changedSince(new Revision(Long.parseLong(since)));
        if (changed.size() > options.limit() || changed.bytes() > ObjectSnapshot.MAX_LIMITED_BYTES) {
            return Optional.empty();
        }
        call.exchange()
                .responseHeaders()
                .set(ListDigest.HEADER, all.items().digest(call.type().storagePrefix()));
        return Optional.of(new ObjectList(changed, all.revision(), "", null, all.staleSince(), all.unreadable()));
    }

    static ListOptions options(ResourceRequest call) {
        return new ListOptions(
                call.namespace(),
                call.selection(),
                number(call, "limit"),
                call.parameter("continue"),
                call.parameter("resourceVersion"),
                call.parameter("resourceVersionMatch"));
    }

    private static long number(ResourceRequest call, String name) {
        return Math.max(0, call.number(name).orElse(0));
    }

    void watch(ResourceRequest call) throws IOException {
        InitialEvents initial = initialEvents(call);
        boolean wantsBookmarks = call.exchange().query().flag("allowWatchBookmarks");
        long seconds = number(call, "timeoutSeconds");
        String version = call.parameter("resourceVersion");
        var options = new WatchOptions(call.namespace(), call.selection(), version.isEmpty() ? "0" : version, initial);
        EventEncoding encoding = encoding(call);
        if (version.isEmpty()) {
            // After this, any version is the most recent one.
            checkStaleness(call, version, registry.awaitMostRecent(call.type()));
        }
        var terms = new WatchResponder.Terms(
                seconds == 0 ? Optional.empty() : Optional.of(Duration.ofSeconds(seconds)),
                wantsBookmarks,
                wantsBookmarks && initial == InitialEvents.ALWAYS,
                call.memory().work(),
                new WatchGuard(registry, call.request(), version));
        if (traefikEndpoints.appliesToWatch(call.request().caller().user(), call.type(), options)) {
            watches.respondToTraefik(call.exchange(), call.type(), options, encoding, terms);
        } else {
            watches.respond(call.exchange(), call.type(), options, encoding, terms);
        }
    }

    private static InitialEvents initialEvents(ResourceRequest call) {
        String field = "resourceVersionMatch";
        String match = call.parameter(field);
        boolean isAsked = call.exchange().query().first("sendInitialEvents").isPresent();
        List<Cause> causes = new ArrayList<>();
        if (isAsked && !match.equals("NotOlderThan")) {
            causes.add(forbidden(field, "sendInitialEvents requires setting resourceVersionMatch to NotOlderThan"));
        }
        if (!match.isEmpty() && !isAsked) {
            causes.add(forbidden(
                    field, "resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided"));
        }
        if (!match.isEmpty() && !match.equals("NotOlderThan")) {
            causes.add(new Cause(
                    "FieldValueNotSupported",
                    "Unsupported value: \"%s\": supported values: \"NotOlderThan\"".formatted(match),
                    field));
        }
        if (!match.isEmpty() && !call.parameter("continue").isEmpty()) {
            causes.add(forbidden(field, "resourceVersionMatch is forbidden when continue is provided"));
        }
        if (!causes.isEmpty()) {
            throw invalid(causes);
        }
        if (!isAsked) {
            return InitialEvents.AS_THE_VERSION_SAYS;
        }
        return call.exchange().query().flag("sendInitialEvents") ? InitialEvents.ALWAYS : InitialEvents.NEVER;
    }

    private static Cause forbidden(String field, String why) {
        return new Cause("FieldValueForbidden", "Forbidden: " + why, field);
    }

    private static ApiException invalid(List<Cause> causes) {
        return ApiException.invalid("ListOptions", "meta.k8s.io", "", causes);
    }

    private EventEncoding encoding(ResourceRequest call) {
        NegotiatedFormat accepted = call.accepted();
        return switch (accepted.representation()) {
            case OBJECT -> new EventEncoding.Plain(accepted.encoding());
            case METADATA, METADATA_LIST ->
                new EventEncoding.Transformed(
                        accepted.encoding(),
                        accepted.metaVersion(),
                        new FormKey(call.type().id(), "metadata", accepted.metaVersion()),
                        (object, isFirst) -> MetadataOnly.of(object, accepted.metaVersion()));
            case TABLE -> {
                IncludeObject include = ResponseWriter.include(call);
                TableLayout columns = call.kind().columns();
                yield new EventEncoding.Transformed(
                        accepted.encoding(),
                        "",
                        new FormKey(call.type().id(), "table " + include, accepted.metaVersion()),
                        (object, isFirst) -> tables.ofEvent(columns, object, include, accepted.metaVersion(), isFirst));
            }
        };
    }

    /** Identifies an event encoding that watchers share. */
    private record FormKey(GroupVersionResource resource, String form, String version) {}
}
