package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.codec.YamlDocuments;
import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.http.Headers;
import io.kvorum.http.LocalCall;
import io.kvorum.kinds.builtin.BuiltInKinds;
import io.kvorum.pki.Identity;
import io.kvorum.pki.Pem;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.Trust;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Compares routing and authorization with decisions recorded from Kubernetes. To record them again, run this test with
 * {@code -Dupstream.kubeconfig=FILE}, the administrator's kubeconfig of a disposable cluster.
 */
@Tag("slow")
class AuthorizationMatrixTest {
    private static final Path RECORDED = Path.of("src/test/resources/authorization-matrix.txt");
    private static final Path DIFFERENCES = Path.of("src/test/resources/authorization-differences.txt");

    @TempDir
    Path directory;

    @Test
    void everyDecisionMatchesKubernetes() throws Exception {
        String kubeconfig = System.getProperty("upstream.kubeconfig", "");
        if (!kubeconfig.isEmpty()) {
            record(upstream(Path.of(kubeconfig)));
        }
        Map<String, String> expected = read(RECORDED);
        expected.putAll(read(DIFFERENCES));
        try (RunningServer server = new RunningServer(directory)) {
            AuthorizationMatrix matrix = new AuthorizationMatrix(inProcess(server.local()));
            matrix.prepare();

            List<String> different = paths().parallelStream()
                    .map(path -> Map.entry(path, matrix.decisions(path)))
                    .filter(ours -> !ours.getValue().equals(expected.get(ours.getKey())))
                    .map(ours -> "%n%s %s%n#%s %s"
                            .formatted(ours.getValue(), ours.getKey(), expected.get(ours.getKey()), "expected"))
                    .toList();

            assertThat(String.join("", different)).isEmpty();
        }
    }

    private static List<String> paths() {
        List<String> paths = new ArrayList<>();
        BuiltInKinds.load().resources().forEach(type -> paths.addAll(AuthorizationMatrix.paths(type)));
        for (String resource : List.of("shops", "regions", "nodes")) {
            paths.addAll(AuthorizationMatrix.paths(new GroupVersion("example.com", "v1"), resource, List.of("status")));
        }
        return paths.stream().distinct().toList();
    }

    private static Map<String, String> read(Path file) throws IOException {
        Map<String, String> decisions = new HashMap<>();
        for (String line : Files.readAllLines(file)) {
            if (!line.isEmpty() && !line.startsWith("#")) {
                int space = line.lastIndexOf(' ');
                decisions.put(line.substring(space + 1), line.substring(0, space));
            }
        }
        return decisions;
    }

    private static void record(AuthorizationMatrix.Server upstream) throws Exception {
        AuthorizationMatrix matrix = new AuthorizationMatrix(upstream);
        matrix.prepare();
        JsonNode version = JsonMapper.shared()
                .readTree(upstream.send("GET", "/version", "", List.of()).body());
        List<String> lines = new ArrayList<>(List.of(
                "# Recorded by AuthorizationMatrixTest from Kubernetes "
                        + version.path("gitVersion").asString() + ".",
                "# Words: " + String.join(" ", AuthorizationMatrix.METHODS) + ".",
                "# Letters: anonymous, default ServiceAccount, view, edit, admin, cluster-admin in the namespace, node, system:masters.",
                "# f forbidden, n no such path, m method not allowed, S served."));
        lines.addAll(paths().parallelStream()
                .map(path -> matrix.decisions(path) + " " + path)
                .toList());
        Files.write(RECORDED, lines);
    }

    private static AuthorizationMatrix.Server inProcess(LocalCall call) {
        return (method, path, body, headers) -> {
            Headers sent = new Headers();
            for (int i = 0; i < headers.size(); i += 2) {
                sent.add(headers.get(i), headers.get(i + 1));
            }
            try (LocalCall.Response response =
                    call.send(method, path, sent, new ByteArrayInputStream(body.getBytes(StandardCharsets.UTF_8)))) {
                return response(response.status(), response.body(), path);
            }
        };
    }

    private static AuthorizationMatrix.Server upstream(Path kubeconfig) throws IOException {
        JsonNode config = YamlDocuments.read(Files.readString(kubeconfig)).getFirst();
        Function<String, String> pem = pointer ->
                new String(Base64.getDecoder().decode(config.at(pointer).asString()), StandardCharsets.UTF_8);
        Identity administrator = new Identity(
                Pem.keyPairIn(pem.apply("/users/0/user/client-key-data")).getPrivate(),
                Pem.certificatesIn(pem.apply("/users/0/user/client-certificate-data")));
        HttpClient http = HttpClient.newBuilder()
                .sslContext(Trust.clientContext(
                        Pem.certificatesIn(pem.apply("/clusters/0/cluster/certificate-authority-data")),
                        new ReloadableKeyManager(administrator)))
                .build();
        String address = config.at("/clusters/0/cluster/server").asString();
        return (method, path, body, headers) -> {
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(address + path))
                    .timeout(Duration.ofSeconds(30))
                    .method(method, HttpRequest.BodyPublishers.ofString(body));
            if (!headers.isEmpty()) {
                request.headers(headers.toArray(String[]::new));
            }
            HttpResponse<InputStream> response = http.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
            try (InputStream in = response.body()) {
                return response(response.statusCode(), in, path);
            }
        };
    }

    /** A watch that was accepted has no end. */
    private static AuthorizationMatrix.Response response(int code, InputStream body, String path) throws IOException {
        boolean isStream = code == 200 && path.contains("watch");
        return new AuthorizationMatrix.Response(
                code, isStream ? "" : new String(body.readAllBytes(), StandardCharsets.UTF_8));
    }
}
