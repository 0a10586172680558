package io.kvorum.registry.storage;

import io.kvorum.apimachinery.selector.Selection;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Operation;
import io.kvorum.registry.cache.HistoricalList;
import io.kvorum.registry.cache.ObjectSnapshot;
import io.kvorum.registry.cache.ObjectWatch;
import io.kvorum.registry.cache.StoredObject;
import io.kvorum.registry.cache.WatchCache;
import io.kvorum.registry.request.ListOptions;
import io.kvorum.registry.request.LookupResult;
import io.kvorum.registry.request.ObjectList;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.registry.request.ValueEncryption;
import io.kvorum.registry.request.WatchOptions;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads objects from the watch cache, or from the store for an exact revision. Thread-safe. */
public final class ObjectReader {
    /**
     * The time that a read waits for a future revision (upstream's value), or for the latest revision after the leader failed. kubectl
     * often has a timeout of 5 s.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** An election takes less than this. Reads wait for a leader until it has been missing for this long. */
    private static final Duration ELECTION = Duration.ofSeconds(2);

    /** The time to wait for a committed revision that the watch cache has not yet processed, as on a busy host. */
    private static final Duration CACHE_LAG = Duration.ofSeconds(30);

    private static final Pattern VERSION = Pattern.compile("\\d{0,18}");
    private static final String EXACT = "Exact";
    private static final String NOT_OLDER = "NotOlderThan";

    private final Store store;
    private final WatchCache cache;
    private final ValueEncryption seal;
    private final InstantSource clock;
    private final StoreRequests requests;

    public ObjectReader(
            Store store, WatchCache cache, ValueEncryption seal, InstantSource clock, StoreRequests requests) {
        this.store = store;
        this.cache = cache;
        this.seal = seal;
        this.clock = clock;
        this.requests = requests;
    }

    public String outageReason() {
        return store.outageReason();
    }

    public @Nullable Instant staleSince() {
        return isLeaderlessBeyondElection(store, clock) ? stale().staleSince() : null;
    }

    public LookupResult seek(ObjectPath path, String resourceVersion) {
        Present present = Present.ANY;
        if (resourceVersion.isEmpty()) {
            present = catchUp(StoreRequests.Operation.GET, path.key());
        } else if (!resourceVersion.equals("0")) {
            cache.await(revision(resourceVersion), TIMEOUT);
        }
        try {
            StoredObject cached = cache.findCurrent(path.key());
            if (cached != null) {
                return new LookupResult(Optional.of(cached), present.staleSince());
            }
            var one = new Operation.Range(KeyRange.single(path.key()));
            var found = store.range(one, Consistency.SERIALIZABLE);
            // An external etcd that has just lost its quorum may respond from a member that lags behind the barrier.
            Instant staleSince = (found.revision().isBefore(present.revision()) ? stale() : present).staleSince();
            return new LookupResult(found.answer().items().stream().findFirst().map(this::stored), staleSince);
        } catch (StoreException.NoQuorum e) {
            return lastSeen(path, e);
        }
    }

    /** Returns the last known state of the object, because an external datastore serves no reads during an outage. */
    private LookupResult lastSeen(ObjectPath path, StoreException.NoQuorum away) {
        ObjectSnapshot objects = cache.objects(path.type());
        if (objects.unreadable().contains(path.key())) {
            throw away;
        }
        return new LookupResult(objects.find(path.key()), store.status().lastContact());
    }

    /** The revision for a most-recent read. {@code staleSince} is set when there is no quorum. */
    private record Present(Revision revision, @Nullable Instant staleSince) {
        static final Present ANY = new Present(Revision.ZERO, null);
    }

    /** Waits until the cache has the most recent state. Without a quorum, returns since when it may be stale. */
    public @Nullable Instant awaitMostRecent(ResourceType type) {
        Present present = catchUp(type);
        cache.await(present.revision(), CACHE_LAG);
        return present.staleSince();
    }

    private Present catchUp(ResourceType type) {
        return catchUp(StoreRequests.Operation.LIST, Key.of(type.storagePrefix()));
    }

    private Present catchUp(StoreRequests.Operation operation, Key key) {
        if (isLeaderlessBeyondElection(store, clock)) {
            return stale();
        }
        try {
            return new Present(requests.timed(operation, key, () -> store.readBarrier(TIMEOUT)), null);
        } catch (StoreException.NoQuorum e) {
            return stale();
        }
    }

    static boolean isLeaderlessBeyondElection(Store store, InstantSource clock) {
        return store.leaderlessSince()
                .filter(since -> Duration.between(since, clock.instant()).abs().compareTo(ELECTION) > 0)
                .isPresent();
    }

    private Present stale() {
        return new Present(Revision.ZERO, store.status().lastContact());
    }

    public ObjectList list(ResourceType type, ListOptions options) {
        check(options);
        if (!options.continuation().isEmpty()) {
            return nextPage(type, options, ContinueToken.parse(options.continuation()));
        }
        String version = options.resourceVersion();
        if (!version.equals("0") && !VERSION.matcher(version).matches()) {
            throw ApiException.badRequest("invalid resource version: \"%s\" is not a number".formatted(version));
        }
        boolean isAnything =
                version.equals("0") && !options.resourceVersionMatch().equals(EXACT);
        boolean isExact = options.resourceVersionMatch().equals(EXACT)
                || (options.resourceVersionMatch().isEmpty()
                        && options.limit() > 0
                        && !version.isEmpty()
                        && !isAnything);
        if (isExact) {
            Revision at = revision(version);
            cache.await(at, TIMEOUT);
            return fromStore(type, options, at, range(type, options.namespace()).start(), null);
        }
        Instant staleSince = null;
        if (version.isEmpty()) {
            staleSince = awaitMostRecent(type);
        } else if (!isAnything) {
            cache.await(revision(version), TIMEOUT);
        }
        return fromCache(type, isAnything ? options.page(0, "") : options, staleSince);
    }

    public boolean awaitVersion(String resourceVersion, Duration timeout) {
        try {
            cache.await(resourceVersion.isEmpty() ? Revision.ZERO : revision(resourceVersion), timeout);
            return true;
        } catch (ApiException e) {
            if (!e.status().reason().equals("Timeout")) {
                throw e;
            }
            return false;
        }
    }

    private static void check(ListOptions options) {
        String match = options.resourceVersionMatch();
        if (match.isEmpty()) {
            return;
        }
        List<Cause> causes = new ArrayList<>();
        if (options.resourceVersion().isEmpty()) {
            causes.add(forbidden("resourceVersionMatch is forbidden unless resourceVersion is provided"));
        }
        if (!options.continuation().isEmpty()) {
            causes.add(forbidden("resourceVersionMatch is forbidden when continue is provided"));
        }
        if (!match.equals(EXACT) && !match.equals(NOT_OLDER)) {
            causes.add(new Cause(
                    "FieldValueNotSupported",
                    "Unsupported value: \"%s\": supported values: \"Exact\", \"NotOlderThan\", \"\"".formatted(match),
                    "resourceVersionMatch"));
        }
        if (match.equals(EXACT) && options.resourceVersion().equals("0")) {
            causes.add(forbidden("resourceVersionMatch \"exact\" is forbidden for resourceVersion \"0\""));
        }
        if (!causes.isEmpty()) {
            throw ApiException.invalid("ListOptions", "meta.k8s.io", "", causes);
        }
    }

    private static Cause forbidden(String why) {
        return new Cause("FieldValueForbidden", "Forbidden: " + why, "resourceVersionMatch");
    }

    private static Revision revision(String text) {
        try {
            return new Revision(Long.parseLong(text));
        } catch (IllegalArgumentException e) {
            throw ApiException.unclassified("resourceVersion: Invalid value: \"%s\": must be a number".formatted(text));
        }
    }

    private static KeyRange range(ResourceType type, String namespace) {
        String prefix = type.isNamespaced() && !namespace.isEmpty()
                ? type.storagePrefix() + namespace + "/"
                : type.storagePrefix();
        return KeyRange.prefix(Key.of(prefix));
    }

    /** Returns the key range to read, which is a single key if the selection names one object. */
    private static KeyRange range(ResourceType type, String namespace, Selection selection) {
        Optional<String> name = selection.fields().isEverything() ? Optional.empty() : selection.name();
        return name.isPresent() && !name.get().isEmpty() && type.isNamespaced() != namespace.isEmpty()
                ? KeyRange.single(Key.of(type.storageKey(namespace, name.get())))
                : range(type, namespace);
    }

    private ObjectList fromCache(ResourceType type, ListOptions options, @Nullable Instant staleSince) {
        return fromSnapshot(
                type,
                options,
                cache.objects(type),
                range(type, options.namespace()).start(),
                staleSince);
    }

    private ObjectList fromSnapshot(
            ResourceType type,
            ListOptions options,
            ObjectSnapshot snapshot,
            Bytes start,
            @Nullable Instant staleSince) {
        KeyRange range = range(type, options.namespace());
        KeyRange rest = start.equals(range.start())
                ? range(type, options.namespace(), options.selection())
                : new KeyRange(start, range.end());
        ObjectSnapshot.Page page = snapshot.select(rest, options.selection(), options.limit());
        if (staleSince != null) {
            page.items().requireReadable();
        }
        List<String> unreadable = paths(
                type, snapshot.unreadable().stream().filter(rest::contains).toList());
        if (page.remaining() == 0) {
            return new ObjectList(page.items(), snapshot.revision(), "", null, staleSince, unreadable);
        }
        cache.keepForPaging(type, snapshot);
        return new ObjectList(
                page.items(),
                snapshot.revision(),
                ContinueToken.behind(
                                page.items().keys().getLast(),
                                range.start(),
                                snapshot.revision().value())
                        .text(),
                options.selection().isEverything() ? Long.valueOf(page.remaining()) : null,
                staleSince,
                unreadable);
    }

    /** Formats the keys as {@code namespace/name} or {@code name}. */
    public static List<String> paths(ResourceType type, List<Key> keys) {
        return keys.stream()
                .map(key -> key.bytes().utf8().substring(type.storagePrefix().length()))
                .toList();
    }

    private ObjectList nextPage(ResourceType type, ListOptions options, ContinueToken token) {
        if (!options.resourceVersion().isEmpty() && !options.resourceVersion().equals("0")) {
            throw ApiException.badRequest("specifying resource version is not allowed when using continue");
        }
        KeyRange range = range(type, options.namespace());
        Present present = catchUp(type);
        Revision at =
                token.revision() == ContinueToken.NOW ? store.status().revision() : new Revision(token.revision());
        Bytes start = token.startUnder(range.start());
        try {
            return cache.pagedSnapshot(type, at)
                    .filter(_ -> !at.isBefore(store.status().compacted()))
                    .map(snapshot -> fromSnapshot(type, options, snapshot, start, present.staleSince()))
                    .orElseGet(() -> fromStore(type, options, at, start, present.staleSince()));
        } catch (StoreException.Compacted e) {
            throw tooOld(token);
        }
    }

    /** Returns the error for an expired continue token. The error includes a new token that continues the list at the current revision. */
    private static ApiException tooOld(ContinueToken token) {
        String now = new ContinueToken(ContinueToken.NOW, token.start()).text();
        return new ApiException(new ApiStatus(
                410,
                "Expired",
                "The provided continue parameter is too old to display a consistent list result. You can start a new"
                        + " list without the continue parameter, or use the continue token in this response to"
                        + " retrieve the remainder of the results. Continuing with the provided token results in an"
                        + " inconsistent list - objects that were created, modified, or deleted between the time the"
                        + " first chunk was returned and now may show up in the list.",
                null,
                now));
    }

    private ObjectList fromStore(
            ResourceType type, ListOptions options, Revision at, Bytes start, @Nullable Instant staleSince) {
        KeyRange range = range(type, options.namespace());
        HistoricalList list = requests.timed(
                StoreRequests.Operation.LIST,
                Key.of(type.storagePrefix()),
                () -> cache.listAt(type, new KeyRange(start, range.end()), at, options.selection(), options.limit()));
        List<String> unreadable = paths(type, list.unreadable());
        Key last = list.last();
        if (last == null) {
            return new ObjectList(list.items(), at, "", null, staleSince, unreadable);
        }
        ContinueToken next = ContinueToken.behind(last, range.start(), at.value());
        Long remaining = options.selection().isEverything()
                ? Long.valueOf(count(new KeyRange(next.startUnder(range.start()), range.end()), at))
                : null;
        return new ObjectList(list.items(), at, next.text(), remaining, staleSince, unreadable);
    }

    private long count(KeyRange range, Revision at) {
        var countOnly = new Operation.Range(
                range,
                at,
                0,
                Operation.SortOrder.NONE,
                Operation.SortTarget.KEY,
                false,
                true,
                Operation.RevisionFilter.NONE);
        return store.range(countOnly, Consistency.SERIALIZABLE).answer().count();
    }

    private StoredObject stored(KeyValue item) {
        return new StoredObject(item.key(), StoredValue.toJson(item, seal), item.modified());
    }

    public ObjectWatch watch(ResourceType type, WatchOptions options) {
        KeyRange range = range(type, options.namespace(), options.selection());
        String version = options.resourceVersion();
        boolean isOpen = version.isEmpty() || version.equals("0");
        if (version.isEmpty()) {
            var _ = awaitMostRecent(type);
        } else if (!isOpen) {
            cache.await(revision(version), TIMEOUT);
        }
        boolean beginsWithObjects = switch (options.initialEvents()) {
            case AS_THE_VERSION_SAYS -> isOpen;
            case ALWAYS -> true;
            case NEVER -> false;
        };
        if (beginsWithObjects) {
            return cache.watchWithObjects(type, range, options.selection());
        }
        Revision from = isOpen ? cache.objects(type).revision() : revision(version);
        return cache.watchBehind(type, range, options.selection(), from);
    }
}
