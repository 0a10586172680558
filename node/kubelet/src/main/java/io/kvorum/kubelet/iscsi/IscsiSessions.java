package io.kvorum.kubelet.iscsi;

import io.kvorum.model.Sha256;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The host's iSCSI sessions, created with iscsiadm(8) and listed by the kernel. Thread-safe; blocks. */
final class IscsiSessions {
    private static final Duration DEADLINE = Duration.ofMinutes(1);
    /** The exit statuses of iscsiadm(8) for an existing and for a missing session. */
    private static final int EXISTS = 15;

    private static final int NONE = 21;
    private static final String USUAL_INTERFACE = "default";
    private static final String OF_SESSION = "node.session.auth.";

    private final Path sessions;
    private final Path program;
    private final TargetSettings settings;

    /** @param classes the kernel's {@code /sys/class} */
    IscsiSessions(Path classes, Path program, TargetSettings settings) {
        this.sessions = classes.resolve("iscsi_session");
        this.program = program;
        this.settings = settings;
    }

    boolean isInstalled() {
        return Files.isExecutable(program);
    }

    /**
     * @param secret the data of the disk's Secret
     * @return false if the session already existed
     */
    boolean login(IscsiDisk disk, Portal portal, Map<String, String> secret) throws IOException {
        String through = disk.initiatorName()
                .map(this::interfaceOf)
                .or(disk::interfaceName)
                .orElse(USUAL_INTERFACE);
        List<String> node = List.of("-m", "node", "-T", disk.iqn(), "-p", portal.toString(), "-I", through);
        if (run(node, "-o", "new").exitCode() == EXISTS) {
            return false;
        }
        set(node, "node.startup", "manual");
        // Each attempt takes 15 seconds, and the pod worker retries anyway.
        set(node, "node.session.initial_login_retry_max", "1");
        if (disk.secret().isPresent()) {
            SortedMap<String, String> login = new TreeMap<>(secret);
            login.keySet().removeIf(key -> !key.startsWith(OF_SESSION));
            login.put(OF_SESSION + "authmethod", "CHAP");
            settings.change(disk.iqn(), portal, through, login);
        }
        Command.Outcome outcome = run(node, "--login");
        if (outcome.exitCode() != 0 && outcome.exitCode() != EXISTS) {
            throw new IscsiFailed(portal, disk.iqn(), outcome.errors().strip());
        }
        return outcome.exitCode() == 0;
    }

    /** open-iscsi stores an initiator name in an interface. */
    private String interfaceOf(String initiator) {
        String name = "kvorum." + Sha256.hex(initiator).substring(0, 16);
        List<String> words = List.of("-m", "iface", "-I", name);
        run(words, "-o", "new");
        set(words, "iface.initiatorname", initiator);
        return name;
    }

    private void set(List<String> where, String name, String value) {
        Command.Outcome outcome = run(where, "-o", "update", "-n", name, "-v", value);
        if (!outcome.succeeded()) {
            throw new IscsiFailed("failed to set %s in open-iscsi: %s"
                    .formatted(name, outcome.errors().strip()));
        }
    }

    private Command.Outcome run(List<String> where, String... act) {
        List<String> words = new ArrayList<>(List.of(program.toString()));
        words.addAll(where);
        words.addAll(List.of(act));
        try {
            return new Command(words, "", DEADLINE).run();
        } catch (CommandFailed failure) {
            throw new IscsiFailed(
                    "open-iscsi is not responding; check that the iscsid service is running on this node");
        }
    }

    /** Closes all sessions with a target and deletes its record. Succeeds if there are none. */
    void logout(String iqn) {
        List<String> target = List.of("-m", "node", "-T", iqn);
        for (String[] act : new String[][] {{"--logout"}, {"-o", "delete"}}) {
            Command.Outcome outcome = run(target, act);
            if (outcome.exitCode() != 0 && outcome.exitCode() != NONE) {
                throw new IscsiFailed("failed to log out of target %s: %s"
                        .formatted(iqn, outcome.errors().strip()));
            }
        }
    }

    /** Returns the target's block device names, such as {@code sda}, for one LUN or for all. */
    List<String> devices(String iqn, Optional<Integer> lun) throws IOException {
        List<String> found = new ArrayList<>();
        for (Path session : children(sessions, "session*")) {
            if (Files.readString(session.resolve("targetname")).strip().equals(iqn)) {
                for (Path target : children(session.resolve("device"), "target*")) {
                    for (Path disk :
                            children(target, "*:" + lun.map(String::valueOf).orElse("*"))) {
                        children(disk.resolve("block"), "*")
                                .forEach(each -> found.add(each.getFileName().toString()));
                    }
                }
            }
        }
        return found.stream().sorted().toList();
    }

    private static List<Path> children(Path directory, String names) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, names)) {
            List<Path> all = new ArrayList<>();
            found.forEach(all::add);
            return all;
        }
    }
}
