package io.kvorum.site;

import io.kvorum.membership.SharedRecord;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.release.MinorRelease;
import io.kvorum.model.release.ReleaseWindow;
import io.kvorum.status.ClusterStatus;
import io.kvorum.store.Store;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The switch for behaviour that the previous release cannot undo or take part in. Each node reports its version once it can no longer roll
 * back by itself. The leader turns the switch on when all nodes have done so, and it then stays on. Thread-safe.
 */
public final class ConfirmedRelease {
    private static final Logger LOG = LoggerFactory.getLogger(ConfirmedRelease.class);
    private static final int MAX_NODES = 5000;

    /**
     * @param firstBuild that of the newest release that the whole site has confirmed
     * @param versions the confirmations of a later release, by node
     */
    public record State(int firstBuild, Map<String, String> versions) {
        boolean hasCurrent() {
            return firstBuild >= ReleaseWindow.CURRENT.firstBuild();
        }

        boolean needs(String node, String version) {
            return !hasCurrent()
                    && !version.equals(versions.get(node))
                    && (versions.containsKey(node) || versions.size() < MAX_NODES);
        }
    }

    private final SharedRecord<State> record;

    public ConfirmedRelease(Store store) {
        this.record = new SharedRecord<>(store, "/kvorum/site/release", State.class, new State(0, Map.of()));
    }

    /** Returns true once the whole site has confirmed this release. Needs no quorum. */
    public boolean isOn() {
        return record.peek().hasCurrent();
    }

    /** Records that the node stays on this version. Ignores a version that no build of this or a later release has. */
    public void confirm(String node, String version) {
        if (MinorRelease.isOfKvorum(version)
                && !ReleaseWindow.CURRENT.isNewerThan(version)
                && record.peek().needs(node, version)) {
            record.update(state -> {
                Map<String, String> versions = new TreeMap<>(state.versions());
                versions.put(node, version);
                return state.needs(node, version) ? new State(state.firstBuild(), versions) : state;
            });
        }
    }

    /** Turns the switch on if each node has confirmed the version that it runs. The leader calls it while no rollout runs. */
    void advance(Supplier<ClusterStatus> status) {
        State state = record.peek();
        if (!state.hasCurrent() && !state.versions().isEmpty() && isConfirmedByAll(state, status.get())) {
            record.update(
                    found -> found.hasCurrent() ? found : new State(ReleaseWindow.CURRENT.firstBuild(), Map.of()));
            LOG.atInfo()
                    .addKeyValue("version", ReleaseWindow.CURRENT.name())
                    .log("all nodes have confirmed the release");
        }
    }

    /** A Node of another program, such as a virtual kubelet, confirms nothing and does not count. */
    private static boolean isConfirmedByAll(State state, ClusterStatus status) {
        boolean knowsNodes = Stream.concat(status.problemDetails().stream(), status.acknowledged().stream())
                .noneMatch(problem -> problem.is(ProblemKind.NODES_UNKNOWN));
        return knowsNodes
                && status.servers().stream().allMatch(server -> server.version() != null)
                && UpgradePlanner.versionsOf(status, true).entrySet().stream()
                        .filter(node -> MinorRelease.isOfKvorum(node.getValue()))
                        .allMatch(
                                node -> node.getValue().equals(state.versions().get(node.getKey())));
    }
}
