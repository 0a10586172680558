package io.kvorum.apimachinery.discovery;

import io.kvorum.apimachinery.type.Catalogue;
import io.kvorum.apimachinery.type.GroupVersion;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Builds the discovery documents: local groups, versions and resources first, then those of aggregated API servers. Each call rebuilds
 * the document from the current catalogue. Thread-safe.
 */
public final class DiscoveryDocuments {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private final Catalogue catalogue;
    private final Supplier<List<RemoteVersion>> remote;

    /** @param remote the group versions of aggregated API servers, in display order; local ones take precedence */
    public DiscoveryDocuments(Catalogue catalogue, Supplier<List<RemoteVersion>> remote) {
        this.catalogue = catalogue;
        this.remote = remote;
    }

    /**
     * Returns the {@code /api} document, which lists the versions of the core group.
     *
     * @param serverAddress the host and port advertised to all clients
     */
    public ObjectNode coreVersions(String serverAddress) {
        ObjectNode document = JSON.objectNode().put("kind", "APIVersions");
        ArrayNode versions = document.putArray("versions");
        catalogue.groupVersions().stream().filter(GroupVersion::isCore).forEach(each -> versions.add(each.version()));
        document.putArray("serverAddressByClientCIDRs")
                .addObject()
                .put("clientCIDR", "0.0.0.0/0")
                .put("serverAddress", serverAddress);
        return document;
    }

    /** Returns the {@code /apis} document, which lists all groups except the core group. */
    public ObjectNode groups() {
        ObjectNode document = JSON.objectNode().put("kind", "APIGroupList").put("apiVersion", "v1");
        ArrayNode groups = document.putArray("groups");
        versionsByGroup(remote.get()).forEach((group, versions) -> {
            if (!group.isEmpty()) {
                fillGroup(groups.addObject(), group, versions);
            }
        });
        return document;
    }

    /** {@code /apis/GROUP}; empty for an unknown group, and for the core group, which has no such document. */
    public Optional<ObjectNode> group(String group) {
        List<GroupVersion> versions = versionsByGroup(remote.get()).get(group);
        if (versions == null || group.isEmpty()) {
            return Optional.empty();
        }
        ObjectNode document = JSON.objectNode().put("kind", "APIGroup").put("apiVersion", "v1");
        fillGroup(document, group, versions);
        return Optional.of(document);
    }

    /** {@code /api/v1} and {@code /apis/GROUP/VERSION}; empty for an unknown version. */
    public Optional<ObjectNode> resources(GroupVersion groupVersion) {
        if (!catalogue.groupVersions().contains(groupVersion)) {
            return Optional.empty();
        }
        return Optional.of(ResourceList.of(catalogue, groupVersion));
    }

    /** Returns {@code /api} as an APIGroupDiscoveryList of apidiscovery.k8s.io/v2. */
    public ObjectNode aggregatedCore() {
        return aggregated(true);
    }

    /** Returns {@code /apis} as an APIGroupDiscoveryList of apidiscovery.k8s.io/v2. */
    public ObjectNode aggregatedGroups() {
        return aggregated(false);
    }

    private ObjectNode aggregated(boolean isCore) {
        List<RemoteVersion> others = remote.get();
        Map<String, List<GroupVersion>> chosen = versionsByGroup(others);
        chosen.keySet().removeIf(group -> group.isEmpty() != isCore);
        return AggregatedList.of(catalogue, others, chosen);
    }

    private Map<String, List<GroupVersion>> versionsByGroup(List<RemoteVersion> others) {
        Set<GroupVersion> all = new LinkedHashSet<>(catalogue.groupVersions());
        others.forEach(other -> all.add(other.groupVersion()));
        Map<String, List<GroupVersion>> groups = new LinkedHashMap<>();
        for (GroupVersion each : all) {
            groups.computeIfAbsent(each.group(), _ -> new ArrayList<>()).add(each);
        }
        return groups;
    }

    private static void fillGroup(ObjectNode document, String group, List<GroupVersion> versions) {
        document.put("name", group);
        ArrayNode list = document.putArray("versions");
        versions.forEach(each -> fillVersion(list.addObject(), each));
        fillVersion(document.putObject("preferredVersion"), versions.getFirst());
    }

    private static void fillVersion(ObjectNode node, GroupVersion each) {
        node.put("groupVersion", each.apiVersion()).put("version", each.version());
    }
}
