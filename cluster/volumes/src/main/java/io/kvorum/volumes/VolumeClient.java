package io.kvorum.volumes;

import io.kvorum.membership.SupervisorClient;
import io.kvorum.membership.SupervisorRejected;
import io.kvorum.model.OperatorError;
import io.kvorum.pki.ClusterCaTrustManager;
import io.kvorum.pki.Identity;
import io.kvorum.pki.Pem;
import io.kvorum.pki.ReloadableKeyManager;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Calls the operations of {@link VolumeService} as the local server's administrator. Thread-safe.
 *
 * @param serverDirectory {@code <data-dir>/server}
 */
public record VolumeClient(Path serverDirectory, URI server) {
    private static final Duration DEADLINE = Duration.ofMinutes(1);

    /** @throws OperatorError if the server is unreachable or rejects the operation */
    public JsonNode call(String operation, Map<String, String> parameters) {
        String query = parameters.entrySet().stream()
                .map(each -> "&" + each.getKey() + "=" + URLEncoder.encode(each.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining());
        var admin = new ReloadableKeyManager(Identity.localAdmin(serverDirectory.resolve("tls")));
        var trust = new ClusterCaTrustManager(Pem.certificates(serverDirectory.resolve("tls/server-ca.crt")));
        try (var client = new SupervisorClient(List.of(server), Map.of(), trust, admin)) {
            return JsonMapper.shared()
                    .readTree(client.post(
                            VolumeService.PATH + "?operation=" + operation + query, Map.of(), new byte[0], DEADLINE));
        } catch (IOException | SupervisorRejected | JacksonException e) {
            throw new OperatorError(String.valueOf(e.getMessage()).replaceFirst("^https://\\S+ \\(\\d+\\): ", ""), e);
        }
    }
}
