package io.kvorum.scheduler.state;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import io.kvorum.client.objects.LabelSelectors;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.client.volume.VolumeMatch;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The unclaimed PersistentVolumes, in pools of equal class and node affinity. Each pool is indexed by a node label that its affinity
 * requires, so that a node's local volumes are found without testing those of other nodes. Not thread-safe.
 */
public final class FreeVolumes {
    /** The order in which {@link VolumeMatch#best} prefers volumes. */
    public static final Comparator<Free> SMALLEST_FIRST =
            Comparator.comparing(Free::bytes).thenComparing(Free::name);

    /** The number of entries at which a cache of claim requirements or of their search results is cleared. */
    private static final int MAX_NEEDS = 16;

    private static final String OLD_CLASS = "volume.beta.kubernetes.io/storage-class";

    /** A free volume with its parsed capacity. */
    public record Free(BigDecimal bytes, String name, PersistentVolume volume) {}

    private record PoolKey(String storageClass, @Nullable NodeSelector affinity) {}

    private record Criteria(
            BigDecimal bytes,
            boolean isBlockDevice,
            List<String> accessModes,
            @Nullable LabelSelector selector,
            String attributesClass,
            int limit) {
        /**
         * Checks the conditions of {@link VolumeMatch#best} except class and size, because that method would parse these two again for
         * each call.
         */
        boolean accepts(PersistentVolume volume) {
            return VolumeMatch.isBlockDevice(volume) == isBlockDevice
                    && attributesClass.equals(
                            Objects.requireNonNullElse(volume.getSpec().getVolumeAttributesClassName(), ""))
                    && volume.getSpec().getAccessModes().containsAll(accessModes)
                    && (selector == null
                            || LabelSelectors.matches(
                                    selector, volume.getMetadata().getLabels()));
        }
    }

    /** The requirements of a claim. Equal claims share one instance, by which the pools cache their search results. */
    public static final class Need {
        private final Criteria criteria;

        private Need(Criteria criteria) {
            this.criteria = criteria;
        }

        public BigDecimal bytes() {
            return criteria.bytes;
        }
    }

    /** The pools that a node could reach when the number of created pools was {@code poolsCreated}. */
    record Reachable(String storageClass, long poolsCreated, List<Pool> pools) {}

    /** The free volumes of one class that the same nodes can reach. */
    public static final class Pool {
        private final PoolKey key;
        private final TreeMap<BigDecimal, TreeMap<String, Free>> bySize = new TreeMap<>();
        private final Map<Need, List<Free>> results = HashMap.newHashMap(1);

        private Pool(PoolKey key) {
            this.key = key;
        }

        /** Returns the first few volumes that satisfy the need, smallest first. */
        public List<Free> smallestFor(Need need) {
            List<Free> found = results.get(need);
            if (found == null) {
                found = List.copyOf(search(need.criteria));
                bounded(results).put(need, found);
            }
            return found;
        }

        private List<Free> search(Criteria criteria) {
            List<Free> found = new ArrayList<>();
            for (TreeMap<String, Free> sameSize :
                    bySize.tailMap(criteria.bytes, true).values()) {
                for (Free free : sameSize.values()) {
                    if (criteria.accepts(free.volume) && found.add(free) && found.size() == criteria.limit) {
                        return found;
                    }
                }
            }
            return found;
        }
    }

    private final Map<PoolKey, Pool> pools = new HashMap<>();
    private final LabelIndex<Pool> byNodeLabel = new LabelIndex<>();
    private final Map<Criteria, Need> needs = new HashMap<>();
    private long poolsCreated;

    FreeVolumes() {}

    public static boolean isFree(PersistentVolume volume) {
        return volume.getSpec().getClaimRef() == null && volume.getMetadata().getDeletionTimestamp() == null;
    }

    /** @param limit the number of volumes to find in each pool */
    public Need needOf(PersistentVolumeClaim claim, int limit) {
        var spec = claim.getSpec();
        Criteria criteria = new Criteria(
                VolumeMatch.requested(claim),
                "Block".equals(spec.getVolumeMode()),
                spec.getAccessModes(),
                spec.getSelector(),
                Objects.requireNonNullElse(spec.getVolumeAttributesClassName(), ""),
                limit);
        return bounded(needs).computeIfAbsent(criteria, Need::new);
    }

    /** Returns the pools of this class that the node can reach. The result may contain pools that have become empty. */
    public List<Pool> reachableFrom(NodeInfo node, String storageClass) {
        Reachable known = node.reachablePools();
        if (known == null || known.poolsCreated != poolsCreated || !known.storageClass.equals(storageClass)) {
            List<Pool> found = new ArrayList<>();
            byNodeLabel.collect(storageClass, node.labels(), found);
            found.removeIf(pool -> !NodeTerms.matches(pool.key.affinity, node));
            known = new Reachable(storageClass, poolsCreated, List.copyOf(found));
            node.cache(known);
        }
        return known.pools;
    }

    void replace(@Nullable PersistentVolume before, @Nullable PersistentVolume after) {
        if (before != null && isFree(before)) {
            remove(parse(before));
        }
        if (after != null && isFree(after)) {
            Free free = parse(after);
            Pool pool = pools.computeIfAbsent(keyOf(after), Pool::new);
            pool.results.clear();
            if (pool.bySize.isEmpty()) {
                poolsCreated++;
                forEachLabel(pool, (key, value) -> byNodeLabel.add(pool.key.storageClass, key, value, pool));
            }
            pool.bySize.computeIfAbsent(free.bytes, _ -> new TreeMap<>()).put(free.name, free);
        }
    }

    private void remove(Free free) {
        Pool pool = Objects.requireNonNull(pools.get(keyOf(free.volume)));
        TreeMap<String, Free> sameSize = Objects.requireNonNull(pool.bySize.get(free.bytes));
        sameSize.remove(free.name);
        pool.results.clear();
        if (sameSize.isEmpty()) {
            pool.bySize.remove(free.bytes);
        }
        if (pool.bySize.isEmpty()) {
            pools.remove(pool.key);
            forEachLabel(pool, (key, value) -> byNodeLabel.remove(pool.key.storageClass, key, value, pool));
        }
    }

    private static void forEachLabel(Pool pool, BiConsumer<String, String> action) {
        if (pool.key.affinity == null) {
            action.accept(LabelIndex.NO_LABEL, LabelIndex.NO_LABEL);
            return;
        }
        for (NodeSelectorTerm term : pool.key.affinity.getNodeSelectorTerms()) {
            NodeSelectorRequirement required = NodeTerms.firstIn(term.getMatchExpressions());
            if (required == null) {
                action.accept(LabelIndex.NO_LABEL, LabelIndex.NO_LABEL);
            } else {
                required.getValues().forEach(value -> action.accept(required.getKey(), value));
            }
        }
    }

    private static PoolKey keyOf(PersistentVolume volume) {
        String storageClass = VolumeAnnotations.of(volume, OLD_CLASS)
                .orElse(Objects.requireNonNullElse(volume.getSpec().getStorageClassName(), ""));
        return new PoolKey(storageClass, VolumeMatch.requiredNodes(volume).orElse(null));
    }

    private static Free parse(PersistentVolume volume) {
        Quantity size = volume.getSpec().getCapacity() == null
                ? null
                : volume.getSpec().getCapacity().get("storage");
        return new Free(
                size == null ? BigDecimal.ZERO : Quantity.getAmountInBytes(size),
                volume.getMetadata().getName(),
                volume);
    }

    private static <K, V> Map<K, V> bounded(Map<K, V> cache) {
        if (cache.size() >= MAX_NEEDS) {
            cache.clear();
        }
        return cache;
    }
}
