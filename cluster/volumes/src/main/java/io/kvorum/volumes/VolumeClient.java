package io.kvorum.volumes;

import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.model.OperatorError;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.Trust;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Calls the operations of {@link VolumeService} as the local server's administrator. Thread-safe.
 *
 * @param serverDirectory {@code <data-dir>/server}
 */
public record VolumeClient(Path serverDirectory, URI server) {
    private static final Duration DEADLINE = Duration.ofMinutes(1);

    /** @throws OperatorError if the server is unreachable or rejects the operation */
    public <T> T call(String operation, Map<String, String> parameters, Class<T> type) {
        String query = parameters.entrySet().stream()
                .map(each -> "&" + each.getKey() + "=" + URLEncoder.encode(each.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining());
        var request = ServerRequest.post(VolumeService.PATH + "?operation=" + operation + query);
        try {
            return new ServerClient(server, Trust.forLocalAdmin(NodeFile.TLS.inServer(serverDirectory)))
                    .send(request.within(DEADLINE))
                    .read(type);
        } catch (ServerRequestFailed e) {
            throw new OperatorError(e.isRejection() ? e.reason() : String.valueOf(e.getMessage()), e);
        }
    }
}
