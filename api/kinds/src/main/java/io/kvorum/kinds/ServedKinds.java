package io.kvorum.kinds;

import io.kvorum.apimachinery.schema.ObjectSchema;
import io.kvorum.apimachinery.type.Catalogue;
import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.apimachinery.type.GroupVersionKind;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apimachinery.type.ResourceType;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** The currently served kinds: an immutable snapshot that is replaced atomically. Thread-safe. */
public final class ServedKinds implements Catalogue {
    private final List<Consumer<Kinds>> followers = new CopyOnWriteArrayList<>();
    private volatile Kinds now;

    public ServedKinds(Kinds first) {
        this.now = first;
    }

    /** Returns a snapshot, for callers that need several consistent lookups. */
    public Kinds now() {
        return now;
    }

    /** Replaces the served custom resources and notifies the listeners. */
    public synchronized void serve(Collection<CustomResource> added) {
        now = now.with(added);
        followers.forEach(follower -> follower.accept(now));
    }

    /** @param follower receives each later snapshot, in order */
    public synchronized void follow(Consumer<Kinds> follower) {
        followers.add(follower);
    }

    @Override
    public List<GroupVersion> groupVersions() {
        return now.groupVersions();
    }

    @Override
    public List<ResourceType> resources() {
        return now.resources();
    }

    @Override
    public Optional<ResourceType> resource(GroupVersionResource id) {
        return now.resource(id);
    }

    @Override
    public Optional<ResourceType> kind(GroupVersionKind kind) {
        return now.kind(kind);
    }

    @Override
    public Optional<ObjectSchema> schema(String name) {
        return now.schema(name);
    }

    @Override
    public Optional<ObjectSchema> schemaOf(GroupVersionKind kind) {
        return now.schemaOf(kind);
    }

    @Override
    public List<GroupVersionKind> kindsOf(String schemaName) {
        return now.kindsOf(schemaName);
    }

    @Override
    public ResourceType storedAs(ResourceType type) {
        return now.storedAs(type);
    }

    @Override
    public String contentHash(GroupVersion groupVersion) {
        return now.contentHash(groupVersion);
    }
}
