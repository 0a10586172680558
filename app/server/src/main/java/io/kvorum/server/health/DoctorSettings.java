package io.kvorum.server.health;

import io.kvorum.membership.JoinSettings;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.snapshot.schedule.CronTimes;
import io.kvorum.snapshots.SnapshotSettings;
import io.kvorum.status.doctor.facts.HostPlan;
import io.kvorum.status.doctor.facts.ServerProfile;
import io.kvorum.status.rule.FlagDifference;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Extracts the settings that {@code k3s doctor} checks from a server's configuration. Stateless. */
public final class DoctorSettings {
    /** Time for a scheduled snapshot to finish. */
    private static final Duration SNAPSHOT_GRACE = Duration.ofMinutes(10);

    private static final Duration UNSCHEDULED_MAX_AGE = Duration.ofDays(1);

    /** The arguments that decide which requests a server accepts. None of them holds a secret. */
    private static final List<String> API_SERVER_ARGUMENTS = List.of(
            "anonymous-auth",
            "api-audiences",
            "authorization-mode",
            "disable-admission-plugins",
            "enable-admission-plugins",
            "feature-gates",
            "oidc-client-id",
            "oidc-issuer-url",
            "runtime-config",
            "service-account-issuer");

    private DoctorSettings() {}

    public static ServerProfile profile(ServerConfig config) {
        ServerConfig.Listener listener = config.listener();
        List<String> own = new ArrayList<>(List.of(config.node().address(), listener.advertiseAddress()));
        own.addAll(config.node().externalAddresses());
        own.addAll(config.node().addresses());
        SortedMap<String, String> shared = new TreeMap<>();
        listener.tlsSans()
                .forEach(name ->
                        shared.put(name, listener.virtualAddresses().contains(name) ? "--virtual-ip" : "--tls-san"));
        return new ServerProfile(
                config.node().name(),
                config.runsAgent(),
                own.stream().distinct().toList(),
                shared,
                config.roles().isWitness() ? JoinSettings.OF_WITNESS : flags(config));
    }

    private static SortedMap<String, String> flags(ServerConfig config) {
        SortedMap<String, String> flags = new TreeMap<>(config.cluster().critical());
        flags.remove("disable=servicelb");
        flags.remove("backup-drill");
        if (!config.roles().servesApi()) {
            flags.put(ServerProfile.WITHOUT_API, "true");
            return flags;
        }
        flags.put("disable", String.join(",", new TreeSet<>(config.disabled())));
        flags.put("disable-kube-proxy", Boolean.toString(!config.cluster().leadsServices()));
        flags.put(
                "service-node-port-range",
                config.network().firstNodePort() + "-" + config.network().lastNodePort());
        flags.put("virtual-ip", String.join(",", config.listener().virtualAddresses()));
        flags.put("etcd-arg=quota-backend-bytes", config.etcdArguments().getOrDefault("quota-backend-bytes", ""));
        API_SERVER_ARGUMENTS.forEach(key -> flags.put(
                "kube-apiserver-arg=" + key, config.apiserverArguments().getOrDefault(key, "")));
        if (config.notifications().isEnabled()) {
            flags.put("site-name", config.notifications().siteName());
        }
        config.site().options().describe().stream()
                .filter(setting -> !flags.containsKey(setting.key()))
                .forEach(setting -> flags.put(FlagDifference.ADVISORY + setting.key(), setting.value()));
        return flags;
    }

    public static HostPlan host(ServerConfig config, Instant now) {
        SnapshotSettings snapshots = config.snapshots();
        return new HostPlan(
                config.node().address(),
                config.dataDir(),
                storesData(config)
                        ? new HostPlan.Datastore(snapshots.directory(), snapshots.isScheduled(), due(snapshots, now))
                        : null);
    }

    static boolean storesData(ServerConfig config) {
        String endpoint = config.datastore().endpoint();
        return (endpoint.isEmpty() || endpoint.startsWith("sqlite"))
                && !config.roles().usesRemoteEtcd();
    }

    private static Instant due(SnapshotSettings snapshots, Instant now) {
        Optional<Instant> scheduled = snapshots.isScheduled()
                ? CronTimes.parse(snapshots.cron(), ZoneId.systemDefault()).last(now.minus(SNAPSHOT_GRACE))
                : Optional.empty();
        return scheduled.orElse(now.minus(UNSCHEDULED_MAX_AGE));
    }

    static String host(URI url) {
        return url.getHost().replaceAll("[\\[\\]]", "");
    }
}
