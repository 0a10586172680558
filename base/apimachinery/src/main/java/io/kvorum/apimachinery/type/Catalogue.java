package io.kvorum.apimachinery.type;

import io.kvorum.apimachinery.schema.ObjectSchema;
import java.util.List;
import java.util.Optional;

/** All kinds that the server knows: built-in ones and those that CustomResourceDefinitions add. Thread-safe. */
public interface Catalogue {
    /** Returns the group versions in discovery order, with each group's preferred version first. */
    List<GroupVersion> groupVersions();

    /** Returns the resources of all versions, sorted by group, version and name. */
    List<ResourceType> resources();

    Optional<ResourceType> resource(GroupVersionResource id);

    Optional<ResourceType> kind(GroupVersionKind kind);

    /** Returns the named schema, loading it on first use; empty if the name is unknown. */
    Optional<ObjectSchema> schema(String name);

    /**
     * Returns the schema for an apiVersion and kind. May also know lists and kinds that are not resources, such as Scale and
     * DeleteOptions.
     */
    default Optional<ObjectSchema> schemaOf(GroupVersionKind kind) {
        return kind(kind).flatMap(type -> schema(type.schema()));
    }

    /** Returns the kinds that a schema describes; empty for a nested type, or if unknown. */
    default List<GroupVersionKind> kindsOf(String schemaName) {
        return resources().stream()
                .filter(type -> type.schema().equals(schemaName))
                .map(ResourceType::groupVersionKind)
                .toList();
    }

    /** Returns the storage version of a resource. It may be in another group: events.k8s.io Events are stored as core Events. */
    default ResourceType storedAs(ResourceType type) {
        return resources().stream()
                .filter(each -> each.storagePrefix().equals(type.storagePrefix())
                        && each.kind().equals(type.kind())
                        && each.id().version().equals(type.storageVersion()))
                .findFirst()
                .orElse(type);
    }

    /**
     * Returns a short, URL-safe hash that changes whenever the group version does. Override it if schemas can change while the resources
     * stay the same.
     */
    default String contentHash(GroupVersion groupVersion) {
        String text = resources().stream()
                .filter(type -> type.groupVersion().equals(groupVersion))
                .toList()
                .toString();
        return ContentHash.of(groupVersion + text);
    }
}
