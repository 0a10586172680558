package io.kvorum.server.config;

import io.kvorum.membership.formation.FormationFile;
import io.kvorum.nodestate.history.NodeHistory;
import java.nio.file.Files;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Determines the node's name: {@code --node-name}, or else the name with which the node has run, or else the host name. Stateless. */
record NodeNameReader(Settings settings, HostInfo machine, NodeHistory history) {
    private static final Pattern VALID = Pattern.compile("[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?");
    private static final Pattern NODE_ID = Pattern.compile("-[0-9a-f]{8}$");

    String read() {
        Optional<String> flag = settings.find(NodeOptions.NODE_NAME);
        boolean hasId = settings.isOn(NodeOptions.WITH_NODE_ID) || (flag.isEmpty() && hasFormedSite());
        Optional<String> stored = history.identity().name().filter(_ -> flag.isEmpty());
        String name = stored.map(known -> hasId ? withCurrentId(known) : known)
                .orElseGet(() -> flag.orElse(machine.hostName()).toLowerCase(Locale.ROOT) + (hasId ? idSuffix() : ""));
        if (!VALID.matcher(name).matches()) {
            settings.problem("--node-name%s must be lower-case letters, digits, \"-\" and \".\", not \"%s\""
                    .formatted(flag.isPresent() ? "" : ", whose default is the host name,", name));
        }
        return name;
    }

    /** The hosts that form a site may come from one disk image, and have the same host name. */
    private boolean hasFormedSite() {
        return Files.isReadable(settings.serverDirectory())
                && new FormationFile(settings.serverDirectory()).role().isPresent();
    }

    /** Adding {@code --with-node-id} renames the node, and so does deleting its ID. */
    private String withCurrentId(String stored) {
        String suffix = idSuffix();
        String base = NODE_ID.matcher(stored).replaceFirst("");
        boolean wasNamedByFlag = base.equals(stored) && history.hasServed() && !settings.isOn(NodeOptions.WITH_NODE_ID);
        return stored.endsWith(suffix) || wasNamedByFlag ? stored : base + suffix;
    }

    private String idSuffix() {
        return "-" + machine.nodeId().get();
    }
}
