package io.kvorum.e2e.unattended;

import com.sun.net.httpserver.HttpServer;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import io.kvorum.e2e.fixture.SystemdHosts;
import io.kvorum.model.release.ReleaseWindow;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Serves releases on the lab network, and counts the downloads of their binaries. Thread-safe. */
public final class ReleaseServer implements AutoCloseable {
    private final Path directory;
    private final HttpServer server;
    private final List<String> downloads = new CopyOnWriteArrayList<>();
    private final AtomicInteger build = new AtomicInteger(9_000_000);

    public ReleaseServer(Lab lab, Path directory) throws IOException {
        this.directory = directory;
        server = HttpServer.create(new InetSocketAddress(lab.testerAddress(), 0), 0, "/", exchange -> {
            try (exchange) {
                Path file = Path.of(directory + exchange.getRequestURI().getPath());
                exchange.sendResponseHeaders(
                        Files.isRegularFile(file) ? 200 : 404, Files.isRegularFile(file) ? Files.size(file) : -1);
                if (Files.isRegularFile(file)) {
                    downloads.add(exchange.getRequestURI().getPath());
                    Files.copy(file, exchange.getResponseBody());
                }
            }
        });
        server.setExecutor(Thread::startVirtualThread);
        server.start();
    }

    String url() {
        return "http://%s:%d"
                .formatted(
                        server.getAddress().getHostString(), server.getAddress().getPort());
    }

    int downloads(String version) {
        return Collections.frequency(downloads, "/download/" + version + "/k3s");
    }

    /** Publishes the same content as a later build, which unpacks into another directory. */
    String publishCopy() {
        return publish("sed \"1,/^exit 1$/s/^hash=.*/hash=$hash/\" stable/k3s", "");
    }

    /** Publishes the built release with a header that exits instead of starting the command. */
    String publishFailingAs(String command) {
        return publish(
                "sed \"1,/^exit 1$/s/^set -eu$/set -eu; [ \\\"\\${1:-}\\\" != $2 ] || exit 1/\" stable/k3s", command);
    }

    /** Publishes the previous release with its own install script, {@code k3s-install.sh}, and returns its version. */
    String publishPrevious() {
        String script = """
            dist=$1/../..
            mkdir -p "$0/download/$2"; cd "$0/download/$2"
            "$dist/pack" "$1" "$(echo "$2" | sha256sum | cut -c1-64)" 1 "$PWD/k3s"
            sha256sum k3s >sha256sum-amd64.txt
            sed -e "/^@KILLALL@$/{r $dist/install/killall.sh" -e 'd}' -e "/^@UNINSTALL@$/{r $dist/install/uninstall.sh" -e 'd}' \\
              "$dist/install/install.sh" >k3s-install.sh
            """;
        String version = ReleaseWindow.PREVIOUS_VERSION;
        new Shell()
                .run(
                        SystemdHosts.INSTALL,
                        List.of(
                                "bash",
                                "-ec",
                                script,
                                directory.toString(),
                                Distribution.previous().toString(),
                                version))
                .expectSuccess();
        return version;
    }

    /**
     * Publishes a small binary that runs the unpacked release from another directory.
     *
     * @param atStart shell commands that it runs before a server
     */
    public String publishVariant(String atStart) {
        return publish("""
            printf '#!/bin/sh\\nhash=%s\\ndata=/var/lib/rancher/k3s/data\\n' "$hash"
            echo '[ -e $data/$hash/complete ] || { rm -rf $data/$hash $data/copy; cp -al $data/current/ $data/copy; mv $data/copy $data/$hash; }'
            printf 'if [ "$1" = server ]; then :; %s\\nfi\\n' "$2"
            echo 'export KVORUM_SELF=$(readlink -f "$0"); exec $data/$hash/bin/$(basename "$0" | sed "s/^[.].*/k3s/") "$@"'
            echo 'exit 1'
            """, atStart);
    }

    /** Publishes a release that does not start on the host with this node ID. */
    public String publishFailingOn(String nodeId) {
        return publishVariant("! grep -q %s /etc/rancher/node/id || exit 1".formatted(nodeId));
    }

    /** Publishes a release that drops all forwarded packets while it runs. */
    public String publishWithoutPodNetwork() {
        return publishVariant(
                "(while [ -e /proc/$$ ]; do nft \"add table inet broken; flush table inet broken; add chain inet broken f { type filter hook forward priority -9; policy drop; }\"; sleep 1; done; nft delete table inet broken) &");
    }

    private String publish(String content, String argument) {
        String version = "v1.36.0+kvorum" + build.incrementAndGet();
        String script = """
cd "$0/download"; hash=${1##*m}; rm -rf "$1"; mkdir "$1"
{ %s
} >"$1/k3s"
cd "$1"; sha256sum k3s >sha256sum-amd64.txt; echo "$1" >../../channels/latest
""".formatted(content);
        new Shell()
                .with("LC_ALL", "C")
                .run(SystemdHosts.COMMAND, List.of("bash", "-ec", script, directory.toString(), version, argument))
                .expectSuccess();
        return version;
    }

    public static String hashOf(String version) {
        return version.substring(version.lastIndexOf('m') + 1);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
