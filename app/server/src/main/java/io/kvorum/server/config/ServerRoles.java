package io.kvorum.server.config;

import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.history.NodeHistory.LocalData;
import io.kvorum.store.LeaderRole;
import java.util.EnumSet;
import java.util.Set;

/**
 * The parts of the control plane that a server runs. Immutable.
 *
 * @param usesRemoteEtcd true if it has no etcd member, and uses those of other servers
 * @param leaderRoles the components that it may run for the whole cluster
 */
public record ServerRoles(boolean isWitness, boolean servesApi, boolean usesRemoteEtcd, Set<LeaderRole> leaderRoles) {
    public ServerRoles {
        leaderRoles = Set.copyOf(leaderRoles);
    }

    /** A flag that cannot apply is reported and does not stop the server, because a change of roles must not take a site down. */
    static ServerRoles read(Settings settings, LocalData data) {
        if (settings.isOn(ServerOptions.WITNESS)) {
            checkWitness(settings, data);
            return new ServerRoles(true, false, false, Set.of());
        }
        boolean usesRemoteEtcd = settings.isOn(ServerOptions.DISABLE_ETCD)
                && applies(settings, ServerOptions.DISABLE_ETCD, etcdObstacle(settings, data));
        boolean hasEtcd = !usesRemoteEtcd
                && (data.isEtcdMember()
                        || settings.isOn(ServerOptions.CLUSTER_INIT)
                        || settings.isSet(ServerOptions.BOOTSTRAP_EXPECT)
                        || (settings.isSet(ServerOptions.SERVER) && !hasOtherDatastore(settings, data)));
        boolean servesApi = !settings.isOn(ServerOptions.DISABLE_APISERVER)
                || !applies(
                        settings,
                        ServerOptions.DISABLE_APISERVER,
                        hasEtcd ? "" : "it needs a server that runs embedded etcd");
        Set<LeaderRole> roles = EnumSet.allOf(LeaderRole.class);
        roles.removeIf(role -> switch (role) {
            case CONTROLLERS -> settings.isOn(ServerOptions.DISABLE_CONTROLLER_MANAGER);
            case SCHEDULER -> settings.isOn(ServerOptions.DISABLE_SCHEDULER);
            case ADDONS -> !servesApi;
        });
        return new ServerRoles(false, servesApi, usesRemoteEtcd, roles);
    }

    private static void checkWitness(Settings settings, LocalData data) {
        if (!settings.isSet(ServerOptions.SERVER)
                && !settings.isSet(ServerOptions.BOOTSTRAP_EXPECT)
                && !data.isEtcdMember()) {
            settings.problem("--witness needs --server and --token, because a witness joins an existing cluster");
        }
        if (hasOtherDatastore(settings, data) && !data.isEtcdMember()) {
            settings.problem("--witness needs embedded etcd, but this server uses SQLite or --datastore-endpoint");
        }
        if (settings.isOn(ServerOptions.DISABLE_ETCD)) {
            settings.problem("--witness cannot be combined with --disable-etcd");
        }
    }

    private static String etcdObstacle(Settings settings, LocalData data) {
        if (data.isEtcdMember()) {
            return "this server is an etcd member. To complete the change, annotate its Node with etcd.k3s.cattle.io/remove=true, stop the service once the member is removed, and delete "
                    + NodeFile.ETCD.inServer(settings.serverDirectory());
        }
        if (hasOtherDatastore(settings, data)) {
            return "this server does not use embedded etcd";
        }
        return settings.isSet(ServerOptions.SERVER) ? "" : "it needs --server";
    }

    private static boolean hasOtherDatastore(Settings settings, LocalData data) {
        return !settings.find(ServerOptions.DATASTORE_ENDPOINT).orElse("etcd").equals("etcd") || data.hasSqlite();
    }

    private static boolean applies(Settings settings, Option<?> option, String obstacle) {
        if (!obstacle.isEmpty()) {
            settings.reportIgnored(option, obstacle);
        }
        return obstacle.isEmpty();
    }
}
