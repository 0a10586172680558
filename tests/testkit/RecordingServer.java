import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs a command whose kubeconfig and in-cluster address name a loopback socket, and fails if anything connects to it.
 *
 * <p>Usage: {@code java RecordingServer.java DIRECTORY COMMAND...}
 */
final class RecordingServer {
    private static final Duration TIMEOUT = Duration.ofMinutes(20);

    public static void main(String[] arguments) throws IOException, InterruptedException {
        var server = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
        var connections = new AtomicInteger();
        Thread.ofVirtual().start(() -> count(server, connections));
        var command = new ProcessBuilder(List.of(arguments).subList(1, arguments.length)).inheritIO();
        command.environment().putAll(variables(Path.of(arguments[0]), server.getLocalPort()));
        Process process = command.start();
        boolean hasPassed = process.waitFor(TIMEOUT) && process.exitValue() == 0;
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        System.out.println("connections to the user's cluster: " + connections);
        System.exit(hasPassed && connections.get() == 0 ? 0 : 1);
    }

    private static void count(ServerSocket server, AtomicInteger connections) {
        while (true) {
            try (var _ = server.accept()) {
                connections.incrementAndGet();
            } catch (IOException e) {
                connections.incrementAndGet();
                return;
            }
        }
    }

    private static Map<String, String> variables(Path directory, int port) throws IOException {
        Path token = Files.writeString(directory.resolve("token"), "secret");
        Path kubeconfig = Files.writeString(directory.resolve("kubeconfig"), """
                apiVersion: v1
                kind: Config
                current-context: production
                clusters: [{name: production, cluster: {server: "http://127.0.0.1:%d"}}]
                contexts: [{name: production, context: {cluster: production, user: admin}}]
                users: [{name: admin, user: {token: secret}}]
                """.formatted(port));
        return Map.of(
                "KUBECONFIG", kubeconfig.toString(),
                "KUBERNETES_SERVICE_HOST", "127.0.0.1",
                "KUBERNETES_SERVICE_PORT", Integer.toString(port),
                "KUBERNETES_AUTH_SERVICEACCOUNT_TOKEN", token.toString());
    }
}
