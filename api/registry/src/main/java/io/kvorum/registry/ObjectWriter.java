package io.kvorum.registry;

import io.kvorum.apimachinery.apply.StatusMetadata;
import io.kvorum.apimachinery.codec.EquivalentValues;
import io.kvorum.apimachinery.patch.JsonEquality;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.kinds.Kind;
import io.kvorum.model.Bytes;
import io.kvorum.model.Revision;
import io.kvorum.registry.cache.StoredObject;
import io.kvorum.registry.quota.QuotaReconciler;
import io.kvorum.registry.quota.ResourceQuotas;
import io.kvorum.registry.request.IdGenerator;
import io.kvorum.registry.request.Metadata;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.registry.request.Update;
import io.kvorum.registry.request.WriteOptions;
import io.kvorum.registry.request.WriteScope;
import io.kvorum.registry.service.ServiceAllocator;
import io.kvorum.registry.storage.ObjectFormat;
import io.kvorum.registry.storage.Reservation;
import io.kvorum.registry.storage.Transactions;
import io.kvorum.registry.storage.Transactions.Outcome;
import io.kvorum.registry.storage.Transactions.Write;
import io.kvorum.store.Consistency;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Creates and updates objects. Each attempt is a compare-and-swap transaction, retried a bounded number of times on conflict.
 * Thread-safe.
 */
final class ObjectWriter {
    private static final int TRIES = 16;
    private static final int NAME_TRIES = 8;
    private static final String MODIFIED =
            "the object has been modified; please apply your changes to the latest version and try again";

    private static final Cause NO_VERSION = new Cause(
            "FieldValueInvalid", "Invalid value: 0: must be specified for an update", "metadata.resourceVersion");

    private final Transactions transactions;
    private final ObjectRules rules;
    private final ServiceAllocator addresses;
    private final ResourceQuotas quotas;
    private final QuotaReconciler upkeep;
    private final IdGenerator ids;
    private final FieldTracker tracker;
    private final InstantSource clock;

    ObjectWriter(
            Transactions transactions,
            ObjectRules rules,
            ServiceAllocator addresses,
            ResourceQuotas quotas,
            QuotaReconciler upkeep,
            IdGenerator ids,
            FieldTracker tracker,
            InstantSource clock) {
        this.transactions = transactions;
        this.rules = rules;
        this.addresses = addresses;
        this.quotas = quotas;
        this.upkeep = upkeep;
        this.ids = ids;
        this.tracker = tracker;
        this.clock = clock;
    }

    StoredObject create(ObjectFormat format, String namespace, ObjectNode object, WriteOptions options) {
        ResourceType type = format.type();
        Kind kind = format.kind();
        checkNew(type, namespace, object);
        removeStatus(format, object);
        ObjectRules.fill(format, object);
        OwnerReferences.removeDuplicates(object, options.gate());
        ArrayNode owners = tracker.track(type, object, Tree.object(), options.tracking());
        options.gate().change(object, null);
        FieldTracker.undoInvalidChange(object, owners);
        OwnerReferences.removeDuplicates(object, options.gate());
        checkNew(type, namespace, object);
        removeStatus(format, object);
        ObjectRules.fill(format, object);

        boolean isNameGenerated = Metadata.of(object).name().isEmpty();
        for (int tries = 1; ; tries++) {
            ObjectNode candidate = object.deepCopy();
            fillMetadata(kind, candidate);

            kind.prepareCreate(candidate);
            rules.checkNew(format, candidate);
            ObjectPath path =
                    new ObjectPath(type, namespace, Metadata.of(candidate).name());
            Reservation reservation = reserve(kind, candidate, null);
            options.gate().check(candidate, null);
            Revision given = givenRevision(candidate, options);
            Bytes value = format.encode(candidate);
            options.gate().checkSize(value.length(), 0);
            Write write = new Write(path.key(), Revision.ZERO, value, reservation);
            Outcome outcome = quotas.counted(path, candidate, null, count -> put(write.with(count), options));
            switch (outcome) {
                case Outcome.Written(Revision at) -> {
                    upkeep.created(path);
                    return new StoredObject(path.key(), value, options.isDryRun() ? given : at);
                }
                case Outcome.Raced(StoredObject current) -> {
                    if (current != null && (tries >= NAME_TRIES || !isNameGenerated)) {
                        throw alreadyExists(path, Metadata.of(format.metadata(current)));
                    }
                    if (tries >= NAME_TRIES) {
                        throw path.conflict(
                                "concurrent requests keep allocating the addresses, ports or quota that it needs; try again");
                    }
                }
            }
        }
    }

    /** Returns the resourceVersion that the client set in a new object, or zero. Only a dry run accepts a non-zero one. */
    private static Revision givenRevision(ObjectNode object, WriteOptions options) {
        String version = Metadata.of(object).resourceVersion();
        Revision given = !version.isEmpty() && version.matches("\\d{1,18}")
                ? new Revision(Long.parseLong(version))
                : Revision.ZERO;
        if (!options.isDryRun() && !given.equals(Revision.ZERO)) {
            throw ApiException.unclassified("resourceVersion should not be set on objects to be created");
        }
        return given;
    }

    private static ApiException alreadyExists(ObjectPath path, Metadata existing) {
        ApiStatus status =
                ApiException.alreadyExists(path.type().id(), path.name()).status();
        String message = (existing.isBeingDeleted() ? "object is being deleted: " : "") + status.message();
        return new ApiException(new ApiStatus(status.code(), status.reason(), message, status.details()));
    }

    private static void removeStatus(ObjectFormat format, ObjectNode object) {
        if (format.type().hasStatus() && !format.kind().keepsStatusAtCreation()) {
            object.remove("status");
        }
    }

    private Outcome put(Write write, WriteOptions options) {
        if (!options.isDryRun()) {
            return transactions.write(write, options.fence());
        }
        StoredObject current = transactions.read(write.key(), Consistency.LINEARIZABLE);
        Revision found = current == null ? Revision.ZERO : current.revision();
        return found.equals(write.expected()) ? new Outcome.Written(found) : new Outcome.Raced(current);
    }

    private static void checkNew(ResourceType type, String namespace, ObjectNode object) {
        Metadata metadata = Metadata.of(object);

        if (type.isNamespaced()) {
            if (!metadata.namespace().isEmpty() && !metadata.namespace().equals(namespace)) {
                throw ApiException.badRequest(
                        "the namespace of the provided object does not match the namespace sent on the request");
            }
            metadata.set("namespace", namespace);
        } else {
            metadata.remove("namespace");
        }
    }

    private void fillMetadata(Kind kind, ObjectNode object) {
        Metadata metadata = Metadata.of(object);
        if (metadata.name().isEmpty() && !metadata.text("generateName").isEmpty()) {
            metadata.set("name", ids.name(metadata.text("generateName")));
        }
        metadata.set("uid", ids.uid());
        metadata.set("creationTimestamp", Metadata.time(clock.instant()));
        metadata.remove("deletionTimestamp")
                .remove("deletionGracePeriodSeconds")
                .remove("selfLink");
        if (kind.countsGenerations()) {
            metadata.set("generation", 1);
        }
    }

    /**
     * Updates an object, starting from the copy in the local replica, which is nearly always current. A no-op update has no transaction
     * that would detect a stale copy, so the copy is compared with the latest revision, and the update is retried if they differ.
     */
    StoredObject update(ObjectFormat format, ObjectPath path, WriteScope part, Update update, WriteOptions options) {
        boolean isPresent = options.isDryRun();
        StoredObject current =
                transactions.read(path.key(), isPresent ? Consistency.LINEARIZABLE : Consistency.SERIALIZABLE);
        for (int tries = 1; ; tries++) {
            Step step;
            try {
                step = step(format, path, part, update, options, current);
            } catch (ApiException e) {
                StoredObject present = isPresent ? current : transactions.read(path.key(), Consistency.LINEARIZABLE);
                if (isSame(current, present)) {
                    throw e;
                }
                current = present;
                isPresent = true;
                continue;
            }
            if (step.write() == null || options.isDryRun()) {
                StoredObject present = isPresent ? current : transactions.read(path.key(), Consistency.LINEARIZABLE);
                if (isSame(current, present)) {
                    return step.result();
                }
                current = present;
                isPresent = true;
                continue;
            }
            Outcome outcome = write(path, part, step, step.write(), options);
            switch (outcome) {
                case Outcome.Written(Revision at) -> {
                    if (step.write().value() == null) {
                        upkeep.removed(path);
                    } else {
                        upkeep.changed(path, step.next(), step.old());
                    }
                    return step.result().at(at);
                }
                case Outcome.Raced(StoredObject found) -> {
                    if (tries >= TRIES) {
                        throw path.conflict(MODIFIED);
                    }
                    current = found;
                    isPresent = true;
                }
            }
        }
    }

    private static boolean isSame(@Nullable StoredObject one, @Nullable StoredObject other) {
        return (one == null ? Revision.ZERO : one.revision()).equals(other == null ? Revision.ZERO : other.revision());
    }

    /**
     * Writes the object and charges its quota usage. A status update only reports the observed state, so it is charged later and no
     * quota rejects it.
     */
    private Outcome write(ObjectPath path, WriteScope part, Step step, Write write, WriteOptions options) {
        boolean isCounted = write.value() != null && (part == WriteScope.OBJECT || part == WriteScope.RESIZE);
        return isCounted
                ? quotas.counted(
                        path, step.next(), step.old(), count -> transactions.write(write.with(count), options.fence()))
                : transactions.write(write, options.fence());
    }

    /** @param write null when nothing changes */
    private record Step(
            ObjectNode next,
            ObjectNode old,
            StoredObject result,
            @Nullable Write write) {}

    private Step step(
            ObjectFormat format,
            ObjectPath path,
            WriteScope part,
            Update update,
            WriteOptions options,
            @Nullable StoredObject current) {
        if (current == null) {
            throw path.notFound();
        }
        ResourceType type = format.type();
        Kind kind = format.kind();
        ObjectNode old = format.tree(current);
        // An object from another release may lack a current default, which is not a change by the client.
        ObjectRules.fill(format, old);
        ObjectNode wanted = update.apply(old.deepCopy());
        checkIdentity(kind, path, wanted, old);
        ObjectNode admitted = part.merged(wanted, old, type.hasStatus());
        ObjectRules.fill(format, admitted);
        boolean isReformatted = part != WriteScope.STATUS && EquivalentValues.keep(type.schema(), admitted, old);
        ObjectNode compared = isReformatted ? EquivalentValues.reformatted(type.schema(), old, admitted) : old;
        OwnerReferences.removeDuplicates(admitted, options.gate());
        ArrayNode owners = tracker.track(type, admitted, old, options.tracking());
        prepare(format, part, admitted, compared);
        options.gate().change(admitted, old);
        FieldTracker.undoInvalidChange(admitted, owners);
        // Admission may change only the part of the object that the caller may change.
        ObjectNode next = part.merged(admitted, old, type.hasStatus());
        ObjectRules.fill(format, next);
        OwnerReferences.removeDuplicates(next, options.gate());
        prepare(format, part, next, compared);
        if (part == WriteScope.STATUS || part == WriteScope.APPROVAL) {
            kind.stampStatus(next, old, clock.instant());
        }
        restoreMetadata(format, part, next, compared);
        if (part == WriteScope.OBJECT) {
            kind.finishUpdate(next, compared);
        }
        FieldTracker.undoTimeChange(next, old);
        rules.checkChanged(format, part, next, compared);
        options.gate().check(next, old);
        if (DeletionPlan.isOver(next, kind)) {
            return new Step(
                    next,
                    old,
                    new StoredObject(path.key(), format.encode(next), current.revision()),
                    new Write(path.key(), current.revision(), null, reserve(kind, null, old)));
        }
        Reservation reservation = part == WriteScope.OBJECT ? reserve(kind, next, old) : Reservation.NONE;
        Bytes value = format.encode(next);
        // isSame parses both forms, so it runs only if a cheaper comparison finds no difference
        if (reservation.isNone()
                && (ObjectFormat.mayBeReordered(value, current.value()) || JsonEquality.of(next, old))
                && ObjectFormat.isSame(value, current.value())
                && !transactions.needsReencryption(path.key())) {
            return new Step(next, old, current, null);
        }
        options.gate().checkSize(value.length(), current.value().length());
        return new Step(
                next,
                old,
                new StoredObject(path.key(), value, current.revision()),
                new Write(path.key(), current.revision(), value, reservation));
    }

    private Reservation reserve(Kind kind, @Nullable ObjectNode next, @Nullable ObjectNode old) {
        return kind.hasClusterAddresses() ? addresses.reserve(next, old) : Reservation.NONE;
    }

    private static void prepare(ObjectFormat format, WriteScope part, ObjectNode next, ObjectNode old) {
        if (part == WriteScope.OBJECT) {
            format.kind().prepareUpdate(next, old);
        } else if (part == WriteScope.STATUS) {
            List<String> stored = StatusMetadata.of(format.type()).stored();
            StatusMetadata.FIELDS.stream()
                    .filter(field -> !stored.contains(field))
                    .forEach(field -> Metadata.of(next).restore(field, Metadata.of(old)));
            format.kind().prepareStatus(next, old);
        }
    }

    private static void checkIdentity(Kind kind, ObjectPath path, ObjectNode wanted, ObjectNode old) {
        Metadata next = Metadata.of(wanted);
        Metadata before = Metadata.of(old);
        if (!next.name().isEmpty() && !next.name().equals(path.name())) {
            throw ApiException.badRequest("the name of the object (%s) does not match the name on the URL (%s)"
                    .formatted(next.name(), path.name()));
        }
        if (path.type().isNamespaced()
                && !next.namespace().isEmpty()
                && !next.namespace().equals(path.namespace())) {
            throw ApiException.badRequest(
                    "the namespace of the provided object does not match the namespace sent on the request");
        }
        if (!next.uid().isEmpty() && !next.uid().equals(before.uid())) {
            throw path.conflict("Precondition failed: UID in precondition: %s, UID in object meta: %s"
                    .formatted(next.uid(), before.uid()));
        }
        String version = next.resourceVersion();
        if ((version.isEmpty() || version.equals("0")) && kind.needsVersionToUpdate()) {
            throw ApiException.invalid(
                    path.type().id().resource(), path.type().id().group(), path.name(), List.of(NO_VERSION));
        }
        if (!version.chars().allMatch(Character::isDigit)) {
            throw ApiException.unclassified("strconv.ParseUint: parsing \"%s\": invalid syntax".formatted(version));
        }
        if (!version.isEmpty() && !version.equals("0") && !version.equals(before.resourceVersion())) {
            throw path.conflict(MODIFIED);
        }
    }

    private static void restoreMetadata(ObjectFormat format, WriteScope part, ObjectNode next, ObjectNode old) {
        Metadata metadata = Metadata.of(next);
        Metadata before = Metadata.of(old);
        for (String field :
                List.of("name", "namespace", "uid", "resourceVersion", "creationTimestamp", "generation", "selfLink")) {
            metadata.restore(field, before);
        }
        // Validation rejects any other change of deletionTimestamp and deletionGracePeriodSeconds.
        if (before.isBeingDeleted()) {
            metadata.restore("deletionTimestamp", before);
        }
        if (metadata.deletionGraceSeconds().isEmpty()) {
            metadata.restore("deletionGracePeriodSeconds", before);
        }
        if (part != WriteScope.SERVER
                && format.kind().countsGenerations()
                && Generations.isChanged(format.type(), part, next, old)) {
            metadata.set("generation", before.generation() + 1);
        }
    }
}
