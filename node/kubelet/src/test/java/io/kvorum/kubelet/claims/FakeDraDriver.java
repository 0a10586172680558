package io.kvorum.kubelet.claims;

import io.kvorum.kubelet.csi.Registrar;
import io.kvorum.kubelet.plugin.PluginServer;
import io.kvorum.kubelet.plugin.WireMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;

/** A minimal DRA driver that gives its only device to every claim. */
public final class FakeDraDriver implements AutoCloseable {
    public static final String NAME = "cards.example.com";

    /** Each call with the name of its claim, in order. */
    final List<String> calls = new CopyOnWriteArrayList<>();

    /** The error of the next calls; empty for none. */
    volatile String trouble = "";

    private final PluginServer server;

    /** @param descriptions the CDI spec directory */
    public FakeDraDriver(Path socket, Path descriptions) throws IOException {
        Files.createDirectories(descriptions);
        Files.writeString(descriptions.resolve("cards.yaml"), """
                cdiVersion: 0.6.0
                kind: example.com/card
                containerEdits:
                  env: [DRIVER=1]
                devices:
                - name: left
                  containerEdits:
                    env: [CARD=left]
                    deviceNodes: [{path: /dev/card, hostPath: /dev/zero}]
                    mounts: [{hostPath: /var/lib, containerPath: /card, options: [ro, bind]}]
                - name: hooked
                  containerEdits: {hooks: [{hookName: createContainer, path: /bin/true}]}
                - name: scratch
                  containerEdits: {mounts: [{hostPath: tmpfs, containerPath: /scratch, type: tmpfs}]}
                """);
        server = new PluginServer(
                socket,
                "k8s.io.kubelet.pkg.apis.dra.v1.DRAPlugin",
                Map.of("NodePrepareResources", answering(true), "NodeUnprepareResources", answering(false)));
    }

    private UnaryOperator<WireMessage> answering(boolean prepares) {
        return request -> {
            WireMessage claim = request.message(1).orElseThrow();
            calls.add((prepares ? "prepare " : "unprepare ") + claim.text(3));
            String name = List.of("hooked", "scratch").contains(claim.text(3)) ? claim.text(3) : "left";
            WireMessage device = WireMessage.EMPTY
                    .with(1, "main")
                    .with(2, "pool")
                    .with(3, name)
                    .with(4, "example.com/card=" + name);
            WireMessage answer =
                    prepares ? WireMessage.EMPTY.with(1, device).with(2, trouble) : WireMessage.EMPTY.with(1, trouble);
            return WireMessage.EMPTY.with(
                    1, WireMessage.EMPTY.with(1, claim.text(2)).with(2, answer));
        };
    }

    @Override
    public void close() {
        server.close();
    }

    /** Runs on a node until it is killed: {@code FakeDraDriver KUBELET_DIRECTORY CDI_DIRECTORY}. */
    public static void main(String[] arguments) throws Exception {
        Path kubelet = Path.of(arguments[0]);
        Path socket = kubelet.resolve("plugins").resolve(NAME).resolve("dra.sock");
        try (var _ = new FakeDraDriver(socket, Path.of(arguments[1]));
                Registrar registrar = new Registrar(
                        kubelet.resolve("plugins_registry").resolve(NAME + "-reg.sock"),
                        "DRAPlugin",
                        NAME,
                        socket,
                        "v1.DRAPlugin")) {
            System.out.println(NAME + ": " + registrar.told.take());
            Thread.currentThread().join();
        }
    }
}
