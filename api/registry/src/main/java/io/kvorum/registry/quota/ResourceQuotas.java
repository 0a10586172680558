package io.kvorum.registry.quota;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.kinds.ServedKinds;
import io.kvorum.kinds.quota.Quota;
import io.kvorum.kinds.quota.Usage;
import io.kvorum.model.Bytes;
import io.kvorum.model.MappedList;
import io.kvorum.model.Quantity;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.Operation;
import io.kvorum.registry.cache.StoredObject;
import io.kvorum.registry.request.ListOptions;
import io.kvorum.registry.request.Metadata;
import io.kvorum.registry.request.ObjectList;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.registry.request.ValueEncryption;
import io.kvorum.registry.request.ValueEncryption.Sealed;
import io.kvorum.registry.storage.ObjectFormat;
import io.kvorum.registry.storage.ObjectReader;
import io.kvorum.registry.storage.Reservation;
import io.kvorum.registry.storage.Transactions;
import io.kvorum.registry.storage.Transactions.Outcome;
import io.kvorum.registry.storage.Transactions.Write;
import io.kvorum.store.Consistency;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Charges objects to their namespace's ResourceQuotas in the transaction that writes them, so that concurrent writers cannot exceed a
 * limit. Thread-safe.
 *
 * <p>Such a transaction only adds usage. A recalculation releases usage, and commits only if nothing was added meanwhile. It runs before
 * a request is rejected, and from {@link QuotaReconciler}.
 */
public final class ResourceQuotas {
    static final GroupVersionResource QUOTAS = new GroupVersion("", "v1").resource("resourcequotas");

    private static final List<String> NEVER_COUNTED = List.of("events", "events.events.k8s.io");
    private static final int TRIES = 64;
    private static final int TURNS = 64;
    private static final long TURN_SECONDS = 5;

    private final ServedKinds kinds;
    private final Function<ResourceType, ObjectFormat> formats;
    private final ObjectReader reader;
    private final Transactions transactions;
    private final ValueEncryption seal;
    private final InstantSource clock;
    /**
     * Serializes local writers by namespace. Quota limits would hold without these semaphores, but the writers' transactions would
     * conflict repeatedly.
     */
    private final List<Semaphore> turns =
            Stream.generate(() -> new Semaphore(1, true)).limit(TURNS).toList();

    /** The revision of this server's last ResourceQuota write. */
    private final AtomicLong newest = new AtomicLong();

    public ResourceQuotas(
            ServedKinds kinds,
            Function<ResourceType, ObjectFormat> formats,
            ObjectReader reader,
            Transactions transactions,
            ValueEncryption seal,
            InstantSource clock) {
        this.kinds = kinds;
        this.formats = formats;
        this.reader = reader;
        this.transactions = transactions;
        this.seal = seal;
        this.clock = clock;
    }

    /**
     * Writes an object together with its quota usage.
     *
     * @param old null for a create
     * @param writer writes the object with the additional conditions and writes; may be called again
     * @throws ApiException 403 if a quota would be exceeded
     */
    public Outcome counted(
            ObjectPath path, ObjectNode next, @Nullable ObjectNode old, Function<Reservation, Outcome> writer) {
        Outcome outcome = countedIfNeeded(path, next, old, writer);
        if (outcome instanceof Outcome.Written written && path.type().id().equals(QUOTAS)) {
            newest.accumulateAndGet(written.revision().value(), Math::max);
        }
        return outcome;
    }

    private Outcome countedIfNeeded(
            ObjectPath path, ObjectNode next, @Nullable ObjectNode old, Function<Reservation, Outcome> writer) {
        boolean mayCount = path.type().isNamespaced()
                && !NEVER_COUNTED.contains(path.type().id().qualified())
                && (old == null || Usage.isVariable(path.type().id()));
        if (!mayCount || !hasQuotas(path.namespace())) {
            return writer.apply(Reservation.NONE);
        }
        Semaphore turn = turns.get(Math.floorMod(path.namespace().hashCode(), TURNS));
        boolean hasTurn = take(turn);
        try {
            return countedInTurn(path, next, old, writer);
        } finally {
            if (hasTurn) {
                turn.release();
            }
        }
    }

    private static boolean take(Semaphore turn) {
        try {
            return turn.tryAcquire(TURN_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ApiException.timeout("request did not complete within requested timeout", 0);
        }
    }

    private Outcome countedInTurn(
            ObjectPath path, ObjectNode next, @Nullable ObjectNode old, Function<Reservation, Outcome> writer) {
        List<StoredObject> quotas = quotas(path.namespace(), known());
        for (int tries = 1; tries <= TRIES; tries++) {
            List<Charge> charges = charges(path, next, old, quotas);
            Outcome outcome = writer.apply(reservation(charges));
            if (outcome instanceof Outcome.Written || charges.stream().noneMatch(this::isOutdated)) {
                return outcome;
            }
            quotas = quotas(path.namespace(), "");
        }
        throw path.conflict("its ResourceQuota changes faster than its usage can be calculated; try again");
    }

    private boolean hasQuotas(String namespace) {
        return !quotas(namespace, known()).isEmpty();
    }

    /** Returns true if deleting such an object may change quota usage, which needs a recalculation. */
    boolean isCounted(ObjectPath path) {
        return path.type().isNamespaced()
                && !NEVER_COUNTED.contains(path.type().id().qualified())
                && hasQuotas(path.namespace());
    }

    /** Returns true if the update requires a recalculation of quota usage. */
    boolean isCountedAgain(ObjectPath path, ObjectNode next, ObjectNode old) {
        GroupVersionResource resource = path.type().id();
        Instant now = clock.instant();
        return resource.equals(QUOTAS)
                || (Usage.isVariable(resource)
                        && isCounted(path)
                        && !Usage.of(resource, next, now).equals(Usage.of(resource, old, now)));
    }

    /** Returns a resourceVersion no older than this server's last write, so that a new quota applies immediately. */
    private String known() {
        return Long.toString(newest.get());
    }

    /** @param resourceVersion the oldest acceptable one; 0 for any, empty for the most recent */
    private List<StoredObject> quotas(String namespace, String resourceVersion) {
        return reader.list(type(), ListOptions.ALL.in(namespace).at(resourceVersion, ""))
                .items();
    }

    /** Returns the namespaces that have quotas, according to this server's possibly stale view. */
    List<String> namespaces() {
        return quotas("", known()).stream()
                .map(quota -> Metadata.of(format().tree(quota)).namespace())
                .distinct()
                .toList();
    }

    private ResourceType type() {
        return kinds.resource(QUOTAS).orElseThrow(() -> new IllegalStateException("there are no ResourceQuotas"));
    }

    private ObjectFormat format() {
        return formats.apply(type());
    }

    /** A quota as it will be once the object is written. */
    private record Charge(StoredObject before, Bytes value, Sealed after) {}

    private List<Charge> charges(
            ObjectPath path, ObjectNode next, @Nullable ObjectNode old, List<StoredObject> quotas) {
        GroupVersionResource resource = path.type().id();
        List<Charge> charges = new ArrayList<>();
        for (StoredObject stored : quotas) {
            Quota quota = Quota.of(format().tree(stored));
            SortedMap<String, Quantity> more = increase(quota, resource, next, old);
            if (old == null || !more.isEmpty()) { // objects that predate the quota stay allowed
                quota.violation(resource, next).ifPresent(why -> reject(path, why));
            }
            if (more.isEmpty()) {
                continue;
            }
            if (quota.isCounted() && quota.excess(more).isEmpty()) {
                charges.add(charge(stored, quota.with(more)));
                continue;
            }
            StoredObject present = transactions.read(stored.key(), Consistency.LINEARIZABLE);
            if (present != null) {
                Quota recounted = recounted(present, path.namespace());
                recounted.excess(more).ifPresent(why -> reject(path, why));
                charges.add(charge(present, recounted.with(more)));
            }
        }
        return charges;
    }

    private static void reject(ObjectPath path, String why) {
        throw ApiException.forbidden(path.type().id(), path.name(), why);
    }

    private SortedMap<String, Quantity> increase(
            Quota quota, GroupVersionResource resource, ObjectNode next, @Nullable ObjectNode old) {
        Instant now = clock.instant();
        SortedMap<String, Quantity> more = quota.usage(resource, next, now);
        if (old != null) {
            quota.usage(resource, old, now)
                    .forEach((name, amount) -> more.merge(name, amount.negated(), Quantity::plus));
        }
        more.values().removeIf(amount -> amount.compareTo(Quantity.ZERO) <= 0);
        return more;
    }

    private Charge charge(StoredObject stored, SortedMap<String, Quantity> used) {
        ObjectNode object = format().tree(stored);
        ObjectNode status = object.withObjectProperty("status");
        if (object.path("spec").get("hard") instanceof ObjectNode hard) {
            status.set("hard", hard.deepCopy());
        } else {
            status.remove("hard");
        }
        ObjectNode amounts = status.putObject("used");
        used.forEach((name, amount) -> amounts.put(name, amount.toString()));
        Bytes value = format().encode(object);
        return new Charge(stored, value, seal.seal(stored.key(), value));
    }

    private static Reservation reservation(List<Charge> charges) {
        List<Compare> compares = new ArrayList<>();
        List<Operation> writes = new ArrayList<>();
        for (Charge charge : charges) {
            compares.add(
                    Compare.isModifiedAt(charge.before().key(), charge.before().revision()));
            compares.addAll(charge.after().compares());
            writes.add(new Operation.Put(charge.before().key(), charge.after().value()));
        }
        return new Reservation(compares, writes);
    }

    private boolean isOutdated(Charge charge) {
        StoredObject present = transactions.read(charge.before().key(), Consistency.LINEARIZABLE);
        return present == null
                || !present.revision().equals(charge.before().revision())
                || seal.isOutdated(charge.after());
    }

    /**
     * Recalculates the usage of a quota.
     *
     * @param quota the quota as read before the recalculation; any later charge changes the stored quota, so that writing the result
     *     fails
     */
    private Quota recounted(StoredObject quota, String namespace) {
        Quota known = Quota.of(format().tree(quota));
        Instant now = clock.instant();
        SortedMap<String, Quantity> total = new TreeMap<>();
        known.hard().keySet().forEach(name -> total.put(name, Quantity.ZERO));
        for (ResourceType type : stored()) {
            if (type.isNamespaced() && Usage.isCountedBy(type.id(), known.hard().keySet())) {
                ObjectFormat format = formats.apply(type);
                ObjectList list = reader.list(type, ListOptions.ALL.in(namespace));
                if (list.staleSince() != null) {
                    throw ApiException.unavailable("resource quota usage cannot be calculated without a quorum", 1);
                }
                known.count(type.id(), MappedList.of(list.items(), format::tree), now, total);
            }
        }
        return known.using(total);
    }

    /** Returns one API version of each stored resource. */
    private Iterable<ResourceType> stored() {
        Map<String, ResourceType> byName = new LinkedHashMap<>();
        kinds.resources().stream()
                .filter(type -> !type.storagePrefix().isEmpty())
                .forEach(type -> byName.putIfAbsent(type.id().qualified(), type));
        return byName.values();
    }

    /** Updates the status of the namespace's quotas. One that changes meanwhile is left for the next round. */
    void recount(String namespace) {
        for (StoredObject stored : quotas(namespace, "")) {
            Charge charge = charge(stored, recounted(stored, namespace).used());
            if (!ObjectFormat.isSame(charge.value(), stored.value())) {
                transactions.write(new Write(stored.key(), stored.revision(), charge.value(), Reservation.NONE), null);
            }
        }
    }
}
