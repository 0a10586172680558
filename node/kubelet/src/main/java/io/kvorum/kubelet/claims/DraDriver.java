package io.kvorum.kubelet.claims;

import io.kvorum.kubelet.plugin.PluginFailed;
import io.kvorum.kubelet.plugin.PluginSocket;
import io.kvorum.kubelet.plugin.WireMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Client of one DRA driver. Calls block and are idempotent. Thread-safe.
 *
 * @param service the newest service version that the driver offers
 */
record DraDriver(PluginSocket socket, String service) {
    private static final Duration DEADLINE = Duration.ofSeconds(45);

    /** @throws IOException if the driver fails */
    List<PreparedDevice> prepare(ClaimRecord claim) throws IOException {
        return call("NodePrepareResources", claim).messages(1).stream()
                .map(PreparedDevice::of)
                .toList();
    }

    /** @throws IOException if the driver fails */
    void unprepare(ClaimRecord claim) throws IOException {
        call("NodeUnprepareResources", claim);
    }

    private WireMessage call(String name, ClaimRecord claim) throws IOException {
        WireMessage wanted = WireMessage.EMPTY
                .with(1, claim.namespace())
                .with(2, claim.uid())
                .with(3, claim.name());
        try {
            WireMessage answer =
                    socket.call(service, name, WireMessage.EMPTY.with(1, wanted), DEADLINE).messages(1).stream()
                            .filter(entry -> entry.text(1).equals(claim.uid()))
                            .findFirst()
                            .orElseThrow(() -> new IOException(
                                    "%s: %s: the response does not include the claim".formatted(socket.owner(), name)))
                            .message(2)
                            .orElse(WireMessage.EMPTY);
            String trouble = answer.text(name.equals("NodePrepareResources") ? 2 : 1);
            if (!trouble.isEmpty()) {
                throw new IOException("%s: %s: %s".formatted(socket.owner(), name, trouble));
            }
            return answer;
        } catch (PluginFailed failure) {
            throw new IOException(failure.getMessage(), failure);
        }
    }
}
