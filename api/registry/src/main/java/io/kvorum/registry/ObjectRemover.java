package io.kvorum.registry;

import io.kvorum.kinds.Kind;
import io.kvorum.model.Bytes;
import io.kvorum.model.Revision;
import io.kvorum.registry.cache.StoredObject;
import io.kvorum.registry.cache.UnreadableValue;
import io.kvorum.registry.quota.QuotaReconciler;
import io.kvorum.registry.request.DeleteOptions;
import io.kvorum.registry.request.DeleteResult;
import io.kvorum.registry.request.Metadata;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.registry.request.WriteOptions;
import io.kvorum.registry.service.ServiceAllocator;
import io.kvorum.registry.storage.ObjectFormat;
import io.kvorum.registry.storage.Reservation;
import io.kvorum.registry.storage.Transactions;
import io.kvorum.registry.storage.Transactions.Outcome;
import io.kvorum.registry.storage.Transactions.Write;
import io.kvorum.store.Consistency;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Deletes objects, or marks them for deletion if finalizers or a grace period apply. Thread-safe. */
final class ObjectRemover {
    private static final int TRIES = 16;

    private final Transactions transactions;
    private final ServiceAllocator addresses;
    private final QuotaReconciler upkeep;
    private final InstantSource clock;

    ObjectRemover(Transactions transactions, ServiceAllocator addresses, QuotaReconciler upkeep, InstantSource clock) {
        this.transactions = transactions;
        this.addresses = addresses;
        this.upkeep = upkeep;
        this.clock = clock;
    }

    DeleteResult delete(ObjectFormat format, ObjectPath path, DeleteOptions delete, WriteOptions options) {
        StoredObject current = current(path);
        for (int tries = 1; tries <= TRIES; tries++) {
            if (current == null) {
                throw path.notFound();
            }
            Step step = step(format, path, delete, options, current);
            if (step.write() == null || options.isDryRun()) {
                return step.result();
            }
            Outcome outcome = transactions.write(step.write(), options.fence());
            switch (outcome) {
                case Outcome.Written(Revision at) -> {
                    if (step.result().isGone() && step.write().value() != null) {
                        return removeMarked(
                                format,
                                path,
                                delete,
                                options,
                                step.result().object().at(at));
                    }
                    if (step.result().isGone()) {
                        upkeep.removed(path);
                    }
                    return new DeleteResult(
                            step.result().object().at(at), step.result().isGone());
                }
                case Outcome.Raced(StoredObject found) -> current = found;
            }
        }
        throw path.conflict("it changes faster than it can be deleted; try again");
    }

    /** Removes an object that is marked for deletion. The deletion also succeeds if another request removes the object first. */
    private DeleteResult removeMarked(
            ObjectFormat format, ObjectPath path, DeleteOptions delete, WriteOptions options, StoredObject marked) {
        var removal = new Write(path.key(), marked.revision(), null, Reservation.NONE);
        return switch (transactions.write(removal, options.fence())) {
            case Outcome.Written(Revision at) -> {
                upkeep.removed(path);
                yield new DeleteResult(marked.at(at), true);
            }
            case Outcome.Raced(StoredObject found) ->
                found != null && uid(format, found).equals(uid(format, marked))
                        ? delete(format, path, delete, options)
                        : new DeleteResult(marked, true);
        };
    }

    private static String uid(ObjectFormat format, StoredObject object) {
        return Metadata.of(format.treeToDelete(object)).text("uid");
    }

    /** An unreadable object can be deleted by name, because nothing else can be done with it. */
    private @Nullable StoredObject current(ObjectPath path) {
        try {
            return transactions.read(path.key(), Consistency.LINEARIZABLE);
        } catch (UnreadableValue e) {
            return transactions.readUnreadable(path);
        }
    }

    /** @param write null when nothing changes */
    private record Step(DeleteResult result, @Nullable Write write) {}

    private Step step(
            ObjectFormat format, ObjectPath path, DeleteOptions delete, WriteOptions options, StoredObject current) {
        Kind kind = format.kind();
        ObjectNode object = format.treeToDelete(current);
        delete.checkPreconditions(path, object);
        options.gate().change(null, object);
        options.gate().check(null, object);
        boolean isPod = path.type().id().qualified().equals("pods");
        return switch (DeletionPlan.of(object, kind, isPod, delete, clock.instant())) {
            case DeletionPlan.Wait() -> new Step(new DeleteResult(current, false), null);
            case DeletionPlan.Remove() ->
                new Step(
                        new DeleteResult(current, true),
                        new Write(
                                path.key(),
                                current.revision(),
                                null,
                                kind.hasClusterAddresses() ? addresses.reserve(null, object) : Reservation.NONE));
            case DeletionPlan.Mark(ObjectNode marked) -> mark(path, current, format.encodeDeleted(marked), false);
            case DeletionPlan.MarkAndRemove(ObjectNode marked) ->
                mark(path, current, format.encodeDeleted(marked), true);
        };
    }

    private static Step mark(ObjectPath path, StoredObject current, Bytes value, boolean isGone) {
        return new Step(
                new DeleteResult(new StoredObject(path.key(), value, current.revision()), isGone),
                new Write(path.key(), current.revision(), value, Reservation.NONE));
    }
}
