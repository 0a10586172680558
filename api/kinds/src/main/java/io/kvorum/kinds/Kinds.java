package io.kvorum.kinds;

import io.kvorum.apimachinery.schema.ObjectSchema;
import io.kvorum.apimachinery.type.Catalogue;
import io.kvorum.apimachinery.type.ContentHash;
import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.apimachinery.type.GroupVersionKind;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apimachinery.type.VersionPriority;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** A snapshot of all built-in and custom kinds, with their types, schemas and behaviour. Immutable. */
public final class Kinds implements Catalogue {
    private static final String LIST = "List";

    private final Catalogue builtIn;
    private final Function<GroupVersionResource, Kind> builtInKinds;
    /** The built-in kinds loaded so far; shared with later snapshots. */
    private final Map<GroupVersionResource, Kind> loaded;

    private final List<GroupVersion> groupVersions;
    private final List<ResourceType> resources;
    private final Map<GroupVersionResource, ResourceType> customTypes = new HashMap<>();
    private final Map<GroupVersionResource, Kind> customKinds = new HashMap<>();
    /** The custom resources by the name of their top-level schema. */
    private final Map<String, CustomResource> customSchemas = new HashMap<>();

    /** The custom resource that defines each schema, by the names of the schemas requested so far. */
    private final Map<String, CustomResource> owners = new ConcurrentHashMap<>();

    /** @param builtInKinds returns the kind of a resource; called lazily, possibly more than once */
    public Kinds(Catalogue builtIn, Function<GroupVersionResource, Kind> builtInKinds) {
        this(builtIn, builtInKinds, new ConcurrentHashMap<>(), List.of());
    }

    private Kinds(
            Catalogue builtIn,
            Function<GroupVersionResource, Kind> builtInKinds,
            Map<GroupVersionResource, Kind> loaded,
            Collection<CustomResource> added) {
        this.builtIn = builtIn;
        this.builtInKinds = builtInKinds;
        this.loaded = loaded;
        for (CustomResource each : added) {
            customSchemas.put(each.type().schema(), each);
            customTypes.put(each.type().id(), each.type());
            customKinds.put(each.type().id(), each.kind());
        }
        this.groupVersions = added.isEmpty() ? builtIn.groupVersions() : allGroupVersions();
        this.resources = added.isEmpty() ? builtIn.resources() : allResources();
    }

    /** Returns the built-in kinds plus these custom resources. A custom resource never replaces a built-in kind. */
    public Kinds with(Collection<CustomResource> added) {
        List<CustomResource> fitting = added.stream()
                .filter(each -> builtIn.resource(each.type().id()).isEmpty())
                .toList();
        return new Kinds(builtIn, builtInKinds, loaded, fitting);
    }

    /** Returns the built-in group versions first, then the others sorted by name. */
    private List<GroupVersion> allGroupVersions() {
        Map<String, List<GroupVersion>> groups = new LinkedHashMap<>();
        for (GroupVersion each : builtIn.groupVersions()) {
            groups.computeIfAbsent(each.group(), _ -> new ArrayList<>()).add(each);
        }
        Map<String, TreeSet<String>> added = new TreeMap<>();
        for (GroupVersionResource id : customTypes.keySet()) {
            added.computeIfAbsent(id.group(), _ -> new TreeSet<>(VersionPriority.PREFERRED_FIRST))
                    .add(id.version());
        }
        added.forEach((group, versions) -> {
            List<GroupVersion> all = groups.computeIfAbsent(group, _ -> new ArrayList<>());
            versions.stream()
                    .map(version -> new GroupVersion(group, version))
                    .filter(each -> !all.contains(each))
                    .forEach(all::add);
        });
        return groups.values().stream().flatMap(List::stream).toList();
    }

    private List<ResourceType> allResources() {
        List<ResourceType> all = new ArrayList<>(builtIn.resources());
        all.addAll(customTypes.values());
        all.sort(Comparator.comparing((ResourceType type) -> type.id().group())
                .thenComparing(type -> type.id().version())
                .thenComparing(type -> type.id().resource()));
        return List.copyOf(all);
    }

    /** Returns the behaviour of the type's kind; {@link Kind#PLAIN} for a type that was removed. */
    public Kind of(ResourceType type) {
        Kind custom = customKinds.get(type.id());
        if (custom != null) {
            return custom;
        }
        Kind known = loaded.get(type.id());
        return known != null ? known : loaded.computeIfAbsent(type.id(), builtInKinds);
    }

    @Override
    public List<GroupVersion> groupVersions() {
        return groupVersions;
    }

    @Override
    public List<ResourceType> resources() {
        return resources;
    }

    @Override
    public Optional<ResourceType> resource(GroupVersionResource id) {
        ResourceType custom = customTypes.get(id);
        return custom != null ? Optional.of(custom) : builtIn.resource(id);
    }

    @Override
    public Optional<ResourceType> kind(GroupVersionKind kind) {
        return builtIn.kind(kind)
                .or(() -> customTypes.values().stream()
                        .filter(type -> type.groupVersionKind().equals(kind))
                        .findFirst());
    }

    @Override
    public Optional<ObjectSchema> schema(String name) {
        return builtIn.schema(name)
                .or(() -> definingResource(name)
                        .map(resource -> resource.schemas().get().get(name)));
    }

    /** Returns the custom resource that has a schema or nested schema of this name. */
    private Optional<CustomResource> definingResource(String schema) {
        CustomResource known = owners.get(schema);
        if (known == null && !customSchemas.isEmpty()) {
            String whole = schema;
            while (known == null && !whole.isEmpty()) {
                known = customSchemas.get(whole);
                whole = whole.substring(0, Math.max(0, whole.lastIndexOf('.')));
            }
            if (known == null && schema.endsWith(LIST)) {
                known = customSchemas.get(schema.substring(0, schema.length() - LIST.length()));
            }
            if (known != null) {
                owners.put(schema, known);
            }
        }
        return Optional.ofNullable(known);
    }

    @Override
    public Optional<ObjectSchema> schemaOf(GroupVersionKind kind) {
        return builtIn.schemaOf(kind)
                .or(() -> customTypes.values().stream()
                        .filter(type -> type.groupVersion().equals(kind.groupVersion()))
                        .flatMap(type -> kind.kind().equals(type.kind())
                                ? Stream.of(type.schema())
                                : kind.kind().equals(type.listKind())
                                        ? Stream.of(type.schema() + LIST)
                                        : Stream.empty())
                        .findFirst()
                        .flatMap(this::schema));
    }

    @Override
    public List<GroupVersionKind> kindsOf(String schemaName) {
        return definingResource(schemaName).isPresent()
                ? Catalogue.super.kindsOf(schemaName)
                : builtIn.kindsOf(schemaName);
    }

    @Override
    public String contentHash(GroupVersion groupVersion) {
        List<ResourceType> own = customTypes.values().stream()
                .filter(type -> type.groupVersion().equals(groupVersion))
                .sorted(Comparator.comparing(type -> type.id().resource()))
                .toList();
        if (own.isEmpty()) {
            return builtIn.contentHash(groupVersion);
        }
        StringBuilder text = new StringBuilder(builtIn.contentHash(groupVersion)).append(own);
        for (ResourceType type : own) {
            text.append(Objects.requireNonNull(customSchemas.get(type.schema())).revision());
        }
        return ContentHash.of(text.toString());
    }
}
