package io.kvorum.registry;

import io.kvorum.apimachinery.apply.FieldManager;
import io.kvorum.apimachinery.apply.FieldOwnership;
import io.kvorum.apimachinery.selector.Selection;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Kinds;
import io.kvorum.kinds.ServedKinds;
import io.kvorum.model.Key;
import io.kvorum.model.Revision;
import io.kvorum.registry.cache.ObjectWatch;
import io.kvorum.registry.cache.ResourceUsage;
import io.kvorum.registry.cache.StoredObject;
import io.kvorum.registry.cache.ValueReader;
import io.kvorum.registry.cache.WatchCache;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Implements create, get, list, watch, update and delete of Kubernetes objects on the store. Thread-safe; call {@link #start} first.
 * Failures are {@link io.kvorum.apimachinery.status.ApiException}s with upstream's reasons and messages.
 */
public final class Registry implements AutoCloseable {
    private final ServedKinds kinds;
    private final WatchCache cache;
    private final List<String> serviceRanges;
    private final ObjectReader reader;
    private final ObjectWriter writer;
    private final ObjectRemover remover;
    private final Housekeeping housekeeping;
    private final QuotaUpkeep quotaUpkeep;
    private final Preload preload;
    private final FieldOwnership ownership;
    private final InstantSource clock;
    private final Map<GroupVersionResource, ObjectFormat> formats = new ConcurrentHashMap<>();

    /** @param random must be for any thread and hard to guess, such as SecureRandom, since uids come from it */
    public Registry(
            Store store,
            ServedKinds kinds,
            InstantSource clock,
            RandomGenerator random,
            RegistryConfiguration configuration) {
        this.kinds = kinds;
        ObjectRules rules = new ObjectRules(kinds);
        Ids ids = new Ids(random);
        ServiceAddresses addresses = new ServiceAddresses(store, configuration, clock, random, ids);
        this.cache = new WatchCache(
                store,
                configuration.cache(),
                new ValueReader(
                        value -> StoredValue.toJson(configuration.seal().open(value)), StoreFailures::translate),
                type -> kinds.now().of(type).selectableFields());
        this.reader = new ObjectReader(store, cache, configuration.seal(), clock);
        this.ownership = new FieldOwnership(kinds);
        this.clock = clock;
        this.serviceRanges = configuration.serviceRanges();
        Transactions transactions = new Transactions(store, cache, configuration.seal());
        ResourceQuotas quotas =
                new ResourceQuotas(kinds, this::format, reader, transactions, configuration.seal(), clock);
        this.quotaUpkeep = new QuotaUpkeep(quotas);
        this.writer = new ObjectWriter(
                transactions, rules, addresses, quotas, quotaUpkeep, ids, new FieldTracker(ownership, clock), clock);
        this.remover = new ObjectRemover(transactions, addresses, quotaUpkeep, clock);
        this.housekeeping = new Housekeeping(store, clock, configuration);
        this.preload = new Preload(kinds, cache);
        kinds.follow(this::forgetOthers);
    }

    /** The networks that addresses of Services come from as long as nobody adds others, the main one first. */
    public List<String> serviceRanges() {
        return serviceRanges;
    }

    /** What a kind that has left took in memory goes with it. */
    private void forgetOthers(Kinds served) {
        formats.keySet().removeIf(id -> served.resource(id).isEmpty());
        cache.retain(
                served.resources().stream().map(ResourceType::storagePrefix).collect(Collectors.toSet()));
    }

    /** How many objects of the type are in memory; 0 before it has been read. */
    public int sizeInMemory(ResourceType type) {
        return cache.size(type);
    }

    /** The storage prefixes of the resources whose objects are in memory. */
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

    /** Loads all resources in the background, so that {@link #usage} is complete and they can be read while the store is away. */
    public void holdAllKinds() {
        preload.start();
    }

    @Override
    public void close() {
        preload.close();
        quotaUpkeep.close();
        housekeeping.close();
        cache.close();
    }

    /** How the type's objects are read off their stored bytes and served. */
    public ObjectFormat format(ResourceType type) {
        ObjectFormat known = formats.get(type.id());
        Kind kind = kinds.now().of(type);
        if (known == null || !known.kind().equals(kind) || !known.type().equals(type)) {
            known = new ObjectFormat(type, kind);
            formats.put(type.id(), known);
        }
        return known;
    }

    /** The kinds that are served now. */
    public ServedKinds kinds() {
        return kinds;
    }

    /** A built-in type that the server's own work needs. */
    public ResourceType type(GroupVersionResource id) {
        return kinds.resource(id)
                .orElseThrow(
                        () -> new IllegalStateException("the registry does not define the kind " + id.qualified()));
    }

    /** The object as a tree with its resourceVersion; the caller owns it. */
    public ObjectNode tree(ResourceType type, StoredObject object) {
        return format(type).tree(object);
    }

    /**
     * Makes an object; fills metadata and what the kind's strategy decides.
     *
     * @param namespace of the request; empty for a cluster-wide kind
     * @param object taken over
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

    /** Reads an object as of now. */
    public Found get(ObjectPath path) {
        return get(path, "");
    }

    /** @param resourceVersion empty for "as of now", 0 for "whatever is at hand", else "not older than" */
    public Found get(ObjectPath path, String resourceVersion) {
        return StoreFailures.translated(() -> {
            LookupResult result = reader.seek(path, resourceVersion);
            return new Found(result.object().orElseThrow(path::notFound), result.staleSince());
        });
    }

    /** As {@link #get}, also of one that is not there: for whoever must say how old that knowledge is. */
    public LookupResult seek(ObjectPath path, String resourceVersion) {
        return StoreFailures.translated(() -> reader.seek(path, resourceVersion));
    }

    /** Why answers may be old while they are, for people: such as {@code no quorum}. */
    public String outageReason() {
        return reader.outageReason();
    }

    public ObjectList list(ResourceType type, ListOptions options) {
        ListOptions served = options.selecting(inServedVersion(type, options.selection()));
        return StoreFailures.translated(() -> reader.list(type, served));
    }

    /** Waits until this server has seen the resourceVersion; false when the time is over first. */
    public boolean awaitVersion(String resourceVersion, Duration patience) {
        return StoreFailures.translated(() -> reader.awaitVersion(resourceVersion, patience));
    }

    public ObjectWatch watch(ResourceType type, WatchOptions options) {
        var served = new WatchOptions(
                options.namespace(),
                inServedVersion(type, options.selection()),
                options.resourceVersion(),
                options.initialEvents());
        return StoreFailures.translated(() -> reader.watch(type, served));
    }

    /** A field selector names fields of the served version, which a conversion webhook may compute from other stored fields. */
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
     * Changes an object: reads it, makes the new one, writes it unless somebody else wrote meanwhile, and tries again
     * when so. A new object that carries a resourceVersion must carry the current one.
     */
    public StoredObject update(ObjectPath path, Part part, Update update, WriteOptions options) {
        return writing(() -> writer.update(format(path.type()), path, part, update, options));
    }

    /**
     * The change that a server-side apply makes; to be written with {@link Tracking.Given}. Of an empty object it makes
     * the new one.
     *
     * @param configuration left alone
     */
    public Update applying(ResourceType type, ObjectNode configuration, FieldManager manager, boolean isForced) {
        return current ->
                ownership.apply(type, current, configuration, manager, isForced, Metadata.time(clock.instant()));
    }

    /** The managedFields that a new object would get, for kinds that are not stored. */
    public ArrayNode managedFieldsOfNew(ResourceType type, ObjectNode object, FieldManager manager) {
        return ownership.afterUpdate(type, Tree.object(), object, manager, Metadata.time(clock.instant()));
    }

    /** Deletes an object, or marks it when finalizers or a grace period hold it. */
    public Deleted delete(ObjectPath path, DeleteOptions delete, WriteOptions options) {
        return writing(() -> remover.delete(format(path.type()), path, delete, options));
    }

    /**
     * Deletes what a list holds, and returns what it has deleted or marked.
     *
     * @param isUnreadableMeant whether objects go too that the list leaves out since they cannot be read
     * @param options made anew for each object
     */
    public List<StoredObject> delete(
            ResourceType type,
            ObjectList list,
            boolean isUnreadableMeant,
            DeleteOptions delete,
            Supplier<WriteOptions> options) {
        return new ListRemover(this).delete(type, list, isUnreadableMeant, delete, options);
    }
}
