package io.kvorum.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.ControlLoop;
import io.kvorum.client.reconcile.Result;
import io.kvorum.client.reconcile.WorkQueue;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A controller that reconciles keys from a work queue, with at most one worker per key. */
public abstract class KeyedController implements Controller {
    private final ControlLoop loop;
    private final ReconcileThrottle pacing = new ReconcileThrottle(System::nanoTime);

    protected KeyedController(String name, int workers) {
        this.loop = new ControlLoop(name, workers, key -> pacing.reconcile(key, this::reconcile));
    }

    /** Moves the actual state of this key's object towards its desired state. */
    protected abstract Result reconcile(ObjectKey key);

    /**
     * Returns the objects that this reconciliation is going to visit, and delays the next reconciliation in proportion to their number.
     * See {@link ReconcileThrottle}.
     */
    protected final <T> List<T> paced(ObjectKey key, List<T> objects) {
        pacing.visited(key, objects.size());
        return objects;
    }

    protected final void enqueue(ObjectKey key) {
        loop.enqueue(key);
    }

    protected final void enqueueAfter(ObjectKey key, Duration delay) {
        loop.enqueueAfter(key, delay);
    }

    /** Enqueues an object whenever it changes. */
    protected final <T extends HasMetadata> void follow(Informer<T> informer) {
        informer.onChange((before, after) -> enqueue(ObjectKey.of(newest(before, after))));
    }

    /** Enqueues the controlling owner of the given kind whenever one of its objects changes. */
    protected final <T extends HasMetadata> void followOwners(Informer<T> informer, String ownerKind) {
        informer.onChange((before, after) -> {
            enqueueOwner(before, ownerKind);
            enqueueOwner(after, ownerKind);
        });
    }

    /** Reconciles an object whenever it changes, and indexes its selector first. */
    protected final <T extends HasMetadata> SelectorIndex followSelectors(
            Informer<T> informer, Function<T, @Nullable LabelSelector> selectorOf) {
        SelectorIndex selectors = new SelectorIndex();
        informer.onChange((before, after) -> {
            ObjectKey key = ObjectKey.of(newest(before, after));
            selectors.put(key, after == null ? null : selectorOf.apply(after));
            enqueue(key);
        });
        return selectors;
    }

    /** Reconciles the owners that could adopt an object, whenever an object without a controller appears or is relabelled. */
    protected final void followOrphans(Orphans<?> orphans, SelectorIndex owners) {
        orphans.onNew(orphan -> owners.selecting(orphan).forEach(this::enqueue));
    }

    private void enqueueOwner(@Nullable HasMetadata object, String ownerKind) {
        if (object != null) {
            Owners.controllerOf(object)
                    .filter(owner -> owner.getKind().equals(ownerKind))
                    .ifPresent(
                            owner -> enqueue(new ObjectKey(object.getMetadata().getNamespace(), owner.getName())));
        }
    }

    /** Enqueues the controlling owner of the given kind when one of its pods changes, which may satisfy an expectation. */
    protected final void podChanged(
            Expectations expectations, String ownerKind, @Nullable Pod before, @Nullable Pod after) {
        if (!Owners.isControlledByKind(before, ownerKind) && !Owners.isControlledByKind(after, ownerKind)) {
            return;
        }
        Pod pod = newest(before, after);
        if (before != null && !Owners.controllerOf(before).equals(Owners.controllerOf(pod))) {
            enqueueOwner(before, ownerKind);
        }
        Owners.controllerOf(pod)
                .filter(owner -> owner.getKind().equals(ownerKind))
                .map(owner -> new ObjectKey(pod.getMetadata().getNamespace(), owner.getName()))
                .ifPresent(key -> {
                    if (before == null) {
                        expectations.creationEnded(key);
                    }
                    if (after == null || PodState.isDeleting(after)) {
                        expectations.deletionEnded(key, pod.getMetadata().getUid());
                    }
                    enqueue(key);
                });
    }

    protected static <T> T newest(@Nullable T before, @Nullable T after) {
        if (after != null) {
            return after;
        }
        if (before == null) {
            throw new IllegalArgumentException("a change must have an old or a new object");
        }
        return before;
    }

    @Override
    public final void forEachQueue(BiConsumer<String, WorkQueue<?>> receiver) {
        receiver.accept(QueueNames.of(loop.name()), loop.queue());
    }

    @Override
    public void start() {
        loop.start();
    }

    @Override
    public final void cancel() {
        loop.cancel();
    }

    @Override
    public void close() {
        loop.close();
    }
}
