package io.kvorum.testcluster;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Operation;
import io.kvorum.registry.Registry;
import io.kvorum.registry.request.DeleteOptions;
import io.kvorum.registry.request.ListOptions;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.registry.request.WriteOptions;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Removes the namespace of a finished test with all its objects in one transaction. Unlike the namespace controller, it does not wait for
 * finalizers, whose operator has usually stopped, and it needs no request per resource. Thread-safe.
 */
final class NamespacePurge {
    private final Registry registry;
    private final Store store;

    NamespacePurge(Registry registry, Store store) {
        this.registry = registry;
        this.store = store;
    }

    void remove(String namespace) {
        // Only the registry releases the addresses and node ports of Services.
        ResourceType services = registry.type(KnownResources.SERVICES);
        registry.delete(
                services,
                registry.list(services, ListOptions.ALL.in(namespace)),
                false,
                DeleteOptions.PLAIN,
                () -> WriteOptions.PLAIN);
        Stream<KeyRange> content = prefixes(namespace).map(prefix -> KeyRange.prefix(Key.of(prefix)));
        KeyRange itself =
                KeyRange.single(new ObjectPath(registry.type(KnownResources.NAMESPACES), "", namespace).key());
        List<Operation> deletions = Stream.concat(Stream.of(itself), content)
                .distinct()
                .<Operation>map(range -> new Operation.DeleteRange(range, false))
                .toList();
        store.txn(new Operation.Txn(List.of(), deletions, List.of()));
    }

    /** Removes the objects of a namespace that were created after a revision. */
    void removeNewer(String namespace, Revision revision) {
        List<Operation> deletions = new ArrayList<>();
        ResourceType services = registry.type(KnownResources.SERVICES);
        for (String prefix : prefixes(namespace).toList()) {
            var all = new Operation.Range(KeyRange.prefix(Key.of(prefix)), Revision.ZERO, 0);
            for (KeyValue object :
                    store.range(all, Consistency.LINEARIZABLE).answer().items()) {
                if (object.created().compareTo(revision) > 0) {
                    if (prefix.startsWith(services.storagePrefix())) {
                        deleteService(new ObjectPath(
                                services, namespace, object.key().toString().substring(prefix.length())));
                    }
                    deletions.add(new Operation.DeleteRange(KeyRange.single(object.key()), false));
                }
            }
        }
        store.txn(new Operation.Txn(List.of(), deletions, List.of()));
    }

    private void deleteService(ObjectPath path) {
        try {
            registry.delete(path, DeleteOptions.PLAIN, WriteOptions.PLAIN);
        } catch (ApiException e) {
            if (e.status().code() != 404) {
                throw e;
            }
        }
    }

    private Stream<String> prefixes(String namespace) {
        return registry.kinds().resources().stream()
                .filter(type -> type.isNamespaced() && !type.storagePrefix().isEmpty())
                .map(type -> type.storagePrefix() + namespace + "/")
                .distinct();
    }
}
