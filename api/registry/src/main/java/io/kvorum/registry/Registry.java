package io.kvorum.registry;

import io.kvorum.apimachinery.apply.FieldManager;
import io.kvorum.apimachinery.apply.FieldOwnership;
import io.kvorum.apimachinery.selector.Selection;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Kinds;
import io.kvorum.kinds.ServedKinds;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.Revision;
import io.kvorum.registry.cache.ObjectWatch;
import io.kvorum.registry.cache.ResourceUsage;
import io.kvorum.registry.cache.StoredObject;
import io.kvorum.registry.cache.ValueReader;
import io.kvorum.registry.cache.WatchCache;
import io.kvorum.registry.quota.QuotaReconciler;
import io.kvorum.registry.quota.ResourceQuotas;
import io.kvorum.registry.request.DeleteOptions;
import io.kvorum.registry.request.DeleteResult;
import io.kvorum.registry.request.GetResult;
import io.kvorum.registry.request.IdGenerator;
import io.kvorum.registry.request.ListOptions;
import io.kvorum.registry.request.LookupResult;
import io.kvorum.registry.request.Metadata;
import io.kvorum.registry.request.ObjectList;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.registry.request.RegistryConfiguration;
import io.kvorum.registry.request.Update;
import io.kvorum.registry.request.WatchOptions;
import io.kvorum.registry.request.WriteOptions;
import io.kvorum.registry.request.WriteScope;
import io.kvorum.registry.service.ServiceAllocator;
import io.kvorum.registry.storage.ObjectFormat;
import io.kvorum.registry.storage.ObjectReader;
import io.kvorum.registry.storage.StoreFailures;
import io.kvorum.registry.storage.StoreRequests;
import io.kvorum.registry.storage.StoredValue;
import io.kvorum.registry.storage.Transactions;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Implements create, get, list, watch, update and delete of Kubernetes objects on the store. Thread-safe; call {@link #start} first.
 * Failures are {@link ApiException}s with upstream's reasons and messages.
 */
public final class Registry implements AutoCloseable {
    private final ServedKinds kinds;
    private final WatchCache cache;
    private final StoreRequests storeRequests;
    private final List<String> serviceRanges;
    private final ObjectReader reader;
    private final ObjectWriter writer;
    private final ObjectRemover remover;
    private final StoreMaintenance housekeeping;
    private final QuotaReconciler quotaUpkeep;
    private final CachePreloader preload;
    private final FieldOwnership ownership;
    private final InstantSource clock;
    private final Map<GroupVersionResource, ObjectFormat> formats = new ConcurrentHashMap<>();

    /** @param random generates UIDs; must be thread-safe and unpredictable, such as SecureRandom */
    public Registry(
            Store store,
            ServedKinds kinds,
            InstantSource clock,
            RandomGenerator random,
            RegistryConfiguration configuration) {
        this.kinds = kinds;
        ObjectRules rules = new ObjectRules(kinds);
        IdGenerator ids = new IdGenerator(random);
        ServiceAllocator addresses = new ServiceAllocator(store, configuration, clock, random, ids);
        this.cache = new WatchCache(
                store,
                configuration.cache(),
                new ValueReader(item -> StoredValue.toJson(item, configuration.seal()), StoreFailures::translate),
                type -> kinds.now().of(type).selectableFields());
        this.storeRequests = new StoreRequests(kinds);
        this.reader = new ObjectReader(store, cache, configuration.seal(), clock, storeRequests);
        this.ownership = new FieldOwnership(kinds);
        this.clock = clock;
        this.serviceRanges = configuration.serviceRanges();
        Transactions transactions = new Transactions(store, cache, configuration.seal(), storeRequests, clock);
        ResourceQuotas quotas =
                new ResourceQuotas(kinds, this::format, reader, transactions, configuration.seal(), clock);
        this.quotaUpkeep = new QuotaReconciler(quotas);
        this.writer = new ObjectWriter(
                transactions, rules, addresses, quotas, quotaUpkeep, ids, new FieldTracker(ownership, clock), clock);
        this.remover = new ObjectRemover(transactions, addresses, quotaUpkeep, clock);
        this.housekeeping = new StoreMaintenance(store, clock, configuration);
        this.preload = new CachePreloader(kinds, cache);
        kinds.follow(this::forgetOthers);
    }

    /** Returns the configured service CIDRs, primary first. */
    public List<String> serviceRanges() {
        return serviceRanges;
    }

    /** Frees the memory of kinds that are no longer served. */
    private void forgetOthers(Kinds served) {
        formats.keySet().removeIf(id -> served.resource(id).isEmpty());
        cache.retain(
                served.resources().stream().map(ResourceType::storagePrefix).collect(Collectors.toSet()));
    }

    /** Returns the number of cached objects of the type; 0 before it is loaded. */
    public int sizeInMemory(ResourceType type) {
        return cache.size(type);
    }

    /** Returns the number of objects of each stored resource that is loaded. The resources have no version. */
    public Map<GroupVersionResource, Long> objectCounts() {
        Map<GroupVersionResource, Long> counts = new LinkedHashMap<>();
        storeRequests
                .byPrefix()
                .forEach((prefix, resource) -> cache.count(prefix).ifPresent(count -> counts.put(resource, count)));
        return counts;
    }

    public StoreRequests storeRequests() {
        return storeRequests;
    }

    /** Returns the storage prefixes of the cached resources. */
    Set<String> held() {
        return cache.held();
    }

    public void start() {
        cache.start();
        housekeeping.start();
        quotaUpkeep.start();
    }

    /** The size of each resource that has been read. */
    public List<ResourceUsage> usage() {
        return cache.usage();
    }

    /** The estimated heap for the objects of all resources that have been read. */
    public long heapBytes() {
        return cache.heapBytes();
    }

    /** The three largest resources by a measure, for messages. */
    public String describeLargest(ToLongFunction<ResourceUsage> measure) {
        return usage().stream()
                .sorted(Comparator.comparingLong(measure).reversed())
                .limit(3)
                .map(ResourceUsage::describe)
                .collect(Collectors.joining(", "));
    }

    /** The bytes of object values that are held in the heap. */
    public long cachedBytes() {
        return cache.cachedBytes();
    }

    /**
     * Loads all resources in the background, so that {@link #usage} is complete and the resources can be read while the store is
     * unavailable.
     */
    public void holdAllKinds() {
        preload.start();
    }

    /** Deletes the expired Events without waiting for the next maintenance pass. */
    public void expireEvents() {
        housekeeping.expireEvents();
    }

    /** Empties the watch cache, so that open watches and watches from an earlier resourceVersion get status 410. */
    public void resetWatchCache() {
        cache.reset();
    }

    @Override
    public void close() {
        preload.close();
        quotaUpkeep.close();
        housekeeping.close();
        cache.close();
    }

    /** Returns the storage format of the type. */
    public ObjectFormat format(ResourceType type) {
        ObjectFormat known = formats.get(type.id());
        Kind kind = kinds.now().of(type);
        if (known == null || !known.kind().equals(kind) || !known.type().equals(type)) {
            known = new ObjectFormat(type, kind);
            formats.put(type.id(), known);
        }
        return known;
    }

    /** Returns the served object as a protobuf message without an envelope. Readers of a cached revision share one. */
    public Bytes protobuf(ObjectFormat format, StoredObject object) {
        Supplier<Bytes> encoder = () -> format.protobuf(object);
        return format.isServedAsStored(object) ? cache.protobuf(object, encoder) : encoder.get();
    }

    /** Returns the currently served kinds. */
    public ServedKinds kinds() {
        return kinds;
    }

    /** Returns a built-in type that the server itself requires. */
    public ResourceType type(GroupVersionResource id) {
        return kinds.resource(id)
                .orElseThrow(
                        () -> new IllegalStateException("the registry does not define the kind " + id.qualified()));
    }

    /** Returns the object as a tree with its resourceVersion. The caller owns the tree. */
    public ObjectNode tree(ResourceType type, StoredObject object) {
        return format(type).tree(object);
    }

    /**
     * Creates an object, filling in metadata and the fields that the kind's strategy sets.
     *
     * @param namespace of the request; empty for a cluster-scoped kind
     * @param object owned by the registry afterwards
     */
    public StoredObject create(ResourceType type, String namespace, ObjectNode object, WriteOptions options) {
        return writing(() -> writer.create(format(type), namespace, object, options));
    }

    private <T> T writing(Supplier<T> write) {
        return StoreFailures.translated(() -> {
            try {
                return write.get();
            } catch (StoreException.Full full) {
                throw StoreFailures.full(full, describeLargest(ResourceUsage::storedBytes));
            }
        });
    }

    /** Reads the most recent version of an object. */
    public GetResult get(ObjectPath path) {
        return get(path, "");
    }

    /** @param resourceVersion empty for the most recent version, 0 for any version, otherwise the oldest acceptable one */
    public GetResult get(ObjectPath path, String resourceVersion) {
        return StoreFailures.translated(() -> {
            LookupResult result = reader.seek(path, resourceVersion);
            return new GetResult(result.object().orElseThrow(path::notFound), result.staleSince());
        });
    }

    /** As {@link #get}, but also reports the staleness of a not-found result. */
    public LookupResult seek(ObjectPath path, String resourceVersion) {
        return StoreFailures.translated(() -> reader.seek(path, resourceVersion));
    }

    /** Returns true while the datastore has had no leader for longer than an election takes. */
    public boolean isStale() {
        return staleSince() != null;
    }

    /** Returns when this server was last up to date if it {@link #isStale}, and otherwise null. Does not contact a quorum. */
    public @Nullable Instant staleSince() {
        return reader.staleSince();
    }

    /** Waits until reads of any version return the most recent state. Without a quorum, returns since when they may be stale. */
    public @Nullable Instant awaitMostRecent(ResourceType type) {
        return StoreFailures.translated(() -> reader.awaitMostRecent(type));
    }

    /**
     * Rejects the result of a read on which a write depends, if it is stale.
     *
     * @throws ApiException 503
     */
    public void requireCurrent(@Nullable Instant staleSince) {
        if (staleSince != null) {
            throw notCurrent(staleSince, "writes are rejected until it can");
        }
    }

    /** Returns the error for a request that needs the most recent state. */
    public ApiException notCurrent(Instant staleSince, String advice) {
        return StoreFailures.translate(new StoreException.NoQuorum(
                staleSince,
                "%s since %s, so this server cannot read the most recent state; %s"
                        .formatted(outageReason(), staleSince, advice)));
    }

    /** Returns why reads may be stale, such as {@code no quorum}. */
    public String outageReason() {
        return reader.outageReason();
    }

    public ObjectList list(ResourceType type, ListOptions options) {
        ListOptions served = options.selecting(inServedVersion(type, options.selection()));
        return StoreFailures.translated(() -> reader.list(type, served));
    }

    /** Waits until this server has seen the resourceVersion; returns false on timeout. */
    public boolean awaitVersion(String resourceVersion, Duration timeout) {
        return StoreFailures.translated(() -> reader.awaitVersion(resourceVersion, timeout));
    }

    public ObjectWatch watch(ResourceType type, WatchOptions options) {
        var served = new WatchOptions(
                options.namespace(),
                inServedVersion(type, options.selection()),
                options.resourceVersion(),
                options.initialEvents());
        return StoreFailures.translated(() -> reader.watch(type, served));
    }

    /**
     * Adapts the selection to the served version. A field selector names fields of that version, which a conversion webhook may compute
     * from other stored fields.
     */
    private Selection inServedVersion(ResourceType type, Selection selection) {
        if (selection.fields().isEverything() || !format(type).isConvertedElsewhere()) {
            return selection;
        }
        return selection.after(value -> format(type)
                .converted(List.of(new StoredObject(Key.of(type.storagePrefix()), value, Revision.ZERO)))
                .getFirst()
                .value());
    }

    /**
     * Updates an object by read, modify and compare-and-swap, retrying on conflict. A resourceVersion in the new object must be the
     * current one.
     */
    public StoredObject update(ObjectPath path, WriteScope part, Update update, WriteOptions options) {
        return writing(() -> writer.update(format(path.type()), path, part, update, options));
    }

    /**
     * Returns the update of a server-side apply; write it with {@code FieldManagement.Given}. On an empty object it creates the new one.
     *
     * @param configuration not modified
     */
    public Update applying(ResourceType type, ObjectNode configuration, FieldManager manager, boolean isForced) {
        return current ->
                ownership.apply(type, current, configuration, manager, isForced, Metadata.time(clock.instant()));
    }

    /** The managedFields that a new object would get, for kinds that are not stored. */
    public ArrayNode managedFieldsOfNew(ResourceType type, ObjectNode object, FieldManager manager) {
        return ownership.afterUpdate(type, Tree.object(), object, manager, Metadata.time(clock.instant()));
    }

    /** Deletes an object, or marks it for deletion if it has finalizers or a grace period. */
    public DeleteResult delete(ObjectPath path, DeleteOptions delete, WriteOptions options) {
        return writing(() -> remover.delete(format(path.type()), path, delete, options));
    }

    /**
     * Deletes a collection, and returns the deleted or terminating objects.
     *
     * @param isUnreadableMeant whether to also delete unreadable objects, which lists omit
     * @param options called for each object
     */
    public List<StoredObject> delete(
            ResourceType type,
            ObjectList list,
            boolean isUnreadableMeant,
            DeleteOptions delete,
            Supplier<WriteOptions> options) {
        return new CollectionRemover(this).delete(type, list, isUnreadableMeant, delete, options);
    }
}
