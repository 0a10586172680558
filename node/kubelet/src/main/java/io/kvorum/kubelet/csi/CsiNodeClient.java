package io.kvorum.kubelet.csi;

import io.kvorum.kubelet.plugin.PluginFailed;
import io.kvorum.kubelet.plugin.PluginSocket;
import io.kvorum.kubelet.plugin.WireMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Client of one CSI driver's node service. A failed call throws {@link PluginFailed}. Thread-safe; blocks. */
final class CsiNodeClient {
    /** The node capabilities of a driver, with their CSI numbers. */
    enum Ability {
        STAGE(1),
        TELL_STATISTICS(2),
        EXPAND(3),
        /** Later CSI versions removed this capability and do not reuse its number. */
        TELL_CONDITION(4),
        MANY_WRITERS_ON_A_NODE(5),
        MOUNT_FOR_GROUP(6);

        private final long number;

        Ability(long number) {
            this.number = number;
        }
    }

    private static final String NODE = "csi.v1.Node";
    /** Units of a volume's usage. */
    private static final long BYTES = 1;

    private static final long FILES = 2;
    private static final Duration QUICK = Duration.ofSeconds(15);
    /** The timeout of periodic calls. */
    private static final Duration BRIEF = Duration.ofSeconds(2);
    /** The timeout of slow calls. Formatting or checking a large file system takes long, and a retry would not be faster. */
    private static final Duration SLOW = Duration.ofMinutes(2);

    private final PluginSocket socket;

    CsiNodeClient(String name, Path socket) {
        this.socket = new PluginSocket(socket, "driver " + name);
    }

    NodeInfo info() {
        return NodeInfo.of(socket.call(NODE, "NodeGetInfo", WireMessage.EMPTY, QUICK));
    }

    Set<Ability> abilities() {
        return abilities(QUICK);
    }

    private Set<Ability> abilities(Duration deadline) {
        Set<Long> numbers = socket.call(NODE, "NodeGetCapabilities", WireMessage.EMPTY, deadline).messages(1).stream()
                .flatMap(capability -> capability.message(1).stream())
                .map(call -> call.number(1))
                .collect(Collectors.toSet());
        return Arrays.stream(Ability.values())
                .filter(ability -> numbers.contains(ability.number))
                .collect(Collectors.toSet());
    }

    /**
     * A volume in CSI terms.
     *
     * @param access the volume capability from {@link #access}
     * @param attachment the publish context
     * @param settings the volume context, with pod information if the driver requests it
     */
    record Subject(String handle, WireMessage access, Map<String, String> attachment, Map<String, String> settings) {
        Subject with(Map<String, String> more) {
            Map<String, String> all = new TreeMap<>(settings);
            all.putAll(more);
            return new Subject(handle, access, attachment, all);
        }
    }

    /** @param group the fsGroup, if the driver applies it */
    static WireMessage access(CsiVolume volume, Set<Ability> abilities, Optional<Long> group) {
        WireMessage mount = WireMessage.EMPTY
                .with(1, volume.fsType())
                .with(2, volume.mountOptions())
                .with(3, group.map(String::valueOf).orElse(""));
        WireMessage kind =
                volume.isDevice() ? WireMessage.EMPTY.with(1, WireMessage.EMPTY) : WireMessage.EMPTY.with(2, mount);
        return kind.with(3, WireMessage.EMPTY.with(1, mode(volume, abilities)));
    }

    private static long mode(CsiVolume volume, Set<Ability> abilities) {
        boolean isPrecise = abilities.contains(Ability.MANY_WRITERS_ON_A_NODE);
        return switch (volume.accessModes().isEmpty()
                ? ""
                : volume.accessModes().getFirst()) {
            case "ReadOnlyMany" -> 3;
            case "ReadWriteMany" -> 5;
            case "ReadWriteOncePod" -> isPrecise ? 6 : 1;
            default -> isPrecise ? 7 : 1;
        };
    }

    /** Stages the volume for all its pods on this node, in an existing empty directory. */
    void stage(Subject volume, Path directory, Map<String, String> secrets) {
        WireMessage request = WireMessage.EMPTY
                .with(1, volume.handle())
                .with(2, volume.attachment())
                .with(3, directory.toString())
                .with(4, volume.access())
                .with(5, secrets)
                .with(6, volume.settings());
        socket.call(NODE, "NodeStageVolume", request, SLOW);
    }

    void unstage(String handle, Path directory) {
        socket.call(NODE, "NodeUnstageVolume", WireMessage.EMPTY.with(1, handle).with(2, directory.toString()), SLOW);
    }

    /** @param target created by the driver; its parent directory must exist */
    void publish(Subject volume, Optional<Path> staged, Path target, boolean readOnly, Map<String, String> secrets) {
        WireMessage request = WireMessage.EMPTY
                .with(1, volume.handle())
                .with(2, volume.attachment())
                .with(3, staged.map(Path::toString).orElse(""))
                .with(4, target.toString())
                .with(5, volume.access())
                .with(6, readOnly)
                .with(7, secrets)
                .with(8, volume.settings());
        socket.call(NODE, "NodePublishVolume", request, SLOW);
    }

    void unpublish(String handle, Path target) {
        socket.call(
                NODE, "NodeUnpublishVolume", WireMessage.EMPTY.with(1, handle).with(2, target.toString()), SLOW);
    }

    /** Expands the file system after its volume has grown. */
    void expand(Subject volume, Path target, Optional<Path> staged, long bytes, Map<String, String> secrets) {
        WireMessage request = WireMessage.EMPTY
                .with(1, volume.handle())
                .with(2, target.toString())
                .with(3, WireMessage.EMPTY.with(1, bytes))
                .with(4, staged.map(Path::toString).orElse(""))
                .with(5, volume.access())
                .with(6, secrets);
        socket.call(NODE, "NodeExpandVolume", request, SLOW);
    }

    /**
     * The result of NodeGetVolumeStats.
     *
     * @param trouble the driver's message; empty if the volume is healthy
     */
    record Report(VolumeStatistics statistics, Optional<String> trouble) {}

    /**
     * The statistics and condition of a published volume.
     *
     * @param staging the staging path, if the driver stages volumes
     * @param needed the capability without which the driver is not called
     */
    Optional<Report> report(String handle, Path target, Optional<Path> staging, Ability needed) {
        Set<Ability> abilities = abilities(BRIEF);
        if (!abilities.contains(Ability.TELL_STATISTICS) || !abilities.contains(needed)) {
            return Optional.empty();
        }
        WireMessage request = WireMessage.EMPTY
                .with(1, handle)
                .with(2, target.toString())
                .with(
                        3,
                        staging.filter(_ -> abilities.contains(Ability.STAGE))
                                .map(Path::toString)
                                .orElse(""));
        WireMessage answer = socket.call(NODE, "NodeGetVolumeStats", request, BRIEF);
        return Optional.of(new Report(
                new VolumeStatistics(usage(answer, BYTES), usage(answer, FILES)),
                answer.message(2).filter(condition -> condition.flag(1)).map(condition -> condition.text(2))));
    }

    private static Optional<VolumeStatistics.Usage> usage(WireMessage answer, long unit) {
        return answer.messages(1).stream()
                .filter(usage -> usage.number(4) == unit)
                .findFirst()
                .map(usage -> new VolumeStatistics.Usage(usage.number(2), usage.number(3), usage.number(1)));
    }
}
