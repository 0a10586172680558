package io.kvorum.network.dns;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.InformerScope;
import io.kvorum.client.informer.Informers;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the ConfigMap {@code coredns-custom} and additions to K3s's ConfigMap {@code coredns}. If these ConfigMaps are missing or
 * unreadable, names resolve as usual. One owner starts and closes the watch; reads are thread-safe.
 */
final class CustomDnsWatch implements Supplier<CustomDns>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CustomDnsWatch.class);
    private static final String NAMESPACE = "kube-system";
    private static final String CUSTOM = "coredns-custom";
    private static final String OF_K3S = "coredns";
    private static final String COREFILE = "Corefile";

    private final Informers informers;
    private final Function<SortedMap<String, String>, CustomDns> reader;
    private final Map<String, SortedMap<String, String>> data = new HashMap<>();
    private volatile CustomDns current = CustomDns.NONE;
    private volatile Runnable listener = () -> {};

    /** @param reader parses the ConfigMaps' data */
    CustomDnsWatch(KubernetesClient client, Function<SortedMap<String, String>, CustomDns> reader) {
        this.informers = new Informers(client);
        this.reader = reader;
        informers.of(ConfigMap.class, named(CUSTOM)).onChange((before, after) -> take(CUSTOM, data(after)));
        informers.of(ConfigMap.class, named(OF_K3S)).onChange((before, after) -> {
            SortedMap<String, String> now = data(after);
            if (before != null
                    && now.containsKey(COREFILE)
                    && !now.get(COREFILE).equals(data(before).get(COREFILE))) {
                LOG.atWarn()
                        .addKeyValue("remedy", "move your changes to the ConfigMap " + CUSTOM)
                        .log("cluster DNS does not read the Corefile of the ConfigMap coredns");
            }
            now.keySet().retainAll(Set.of(CustomDnsReader.NODE_HOSTS));
            take(OF_K3S, now);
        });
    }

    private static InformerScope named(String name) {
        return InformerScope.object(new ObjectKey(NAMESPACE, name));
    }

    private static SortedMap<String, String> data(@Nullable ConfigMap map) {
        return new TreeMap<>(
                map == null ? Map.of() : Optional.ofNullable(map.getData()).orElse(Map.of()));
    }

    private synchronized void take(String name, SortedMap<String, String> now) {
        if (now.equals(data.put(name, now))) {
            return;
        }
        CustomDns custom = reader.apply(files());
        current = custom;
        listener.run();
        LOG.atInfo()
                .addKeyValue("configMap", name)
                .addKeyValue("servers", custom.servers().size())
                .log("cluster DNS loaded a ConfigMap");
        custom.problems()
                .forEach(problem -> LOG.atWarn()
                        .addKeyValue("what", problem)
                        .log("cannot apply a part of the cluster DNS configuration"));
    }

    /** Returns the data of both ConfigMaps. */
    synchronized SortedMap<String, String> files() {
        SortedMap<String, String> all = new TreeMap<>();
        for (SortedMap<String, String> each : data.values()) {
            all.putAll(each);
        }
        return all;
    }

    void onChange(Runnable changed) {
        listener = changed;
    }

    /** Waits at most this long for the ConfigMaps. */
    void start(Duration wait) throws InterruptedException {
        informers.start(wait);
    }

    @Override
    public CustomDns get() {
        return current;
    }

    @Override
    public void close() {
        informers.close();
    }
}
