package io.kvorum.testcluster;

import io.kvorum.apimachinery.selector.LabelSelector;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.model.Revision;
import io.kvorum.pki.Identity;
import io.kvorum.pki.Pem;
import io.kvorum.testcluster.node.PodChange;
import io.kvorum.testcluster.request.InjectedFault;
import io.kvorum.testcluster.request.OpenScopes;
import io.kvorum.testcluster.request.RequestPattern;
import io.kvorum.testcluster.request.Scope;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of kvorum-testkit. Requests and responses are lists of strings, so that the two processes share no classes. A
 * request is the command, the token of a scope, and the arguments. A response is {@code ok} and the results, or the kind of failure
 * ({@code argument}, {@code state} or {@code assertion}) and a message. Thread-safe.
 */
public final class Commands implements UnaryOperator<List<String>> {
    /** The cluster and the scope of a token. */
    private record Session(TestCluster cluster, Scope scope, Revision opened) {
        OpenScopes scopes() {
            return cluster.filter().scopes();
        }

        List<String> namespaces() {
            return scopes().namespacesOf(scope);
        }
    }

    private final Map<String, Session> sessions = new ConcurrentHashMap<>();
    private final Map<String, InjectedFault> faults = new ConcurrentHashMap<>();
    private @Nullable Credentials credentials;

    @Override
    public List<String> apply(List<String> request) {
        try {
            List<String> response = new ArrayList<>(List.of("ok"));
            response.addAll(run(request.get(0), request.get(1), request.subList(2, request.size())));
            return response;
        } catch (AssertionError e) {
            return List.of("assertion", String.valueOf(e.getMessage()));
        } catch (IllegalArgumentException | ApiException e) {
            return List.of("argument", String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of("state", "interrupted while waiting for the test cluster");
        } catch (RuntimeException | LinkageError e) { // top-level handler of the request
            boolean isExplained = e instanceof IllegalStateException && e.getCause() == null;
            return List.of("state", isExplained ? String.valueOf(e.getMessage()) : stackTrace(e));
        }
    }

    private static String stackTrace(Throwable failure) {
        var text = new StringWriter();
        failure.printStackTrace(new PrintWriter(text));
        return text.toString();
    }

    private List<String> run(String command, String token, List<String> arguments) throws InterruptedException {
        return switch (command) {
            case "start" ->
                start(
                        Integer.parseInt(arguments.get(0)),
                        Optional.of(arguments.get(1))
                                .filter(path -> !path.isEmpty())
                                .map(Path::of));
            case "close" -> close(token);
            case "remove-fault" -> removeFault(arguments.get(0));
            case "webhook-identity" -> webhookIdentity();

            default -> run(command, session(token), arguments);
        };
    }

    private List<String> run(String command, Session session, List<String> arguments) throws InterruptedException {
        TestCluster cluster = session.cluster();
        return switch (command) {
            case "new-namespace" -> newNamespace(session);
            case "default-token" -> List.of(session.scopes().defaultToken());
            case "now" -> List.of(cluster.clock().instant().toString());
            case "await" -> await(session, arguments);
            case "change-pods" -> changePods(session, arguments);
            case "add-fault" -> addFault(session, arguments);
            case "count-fault" ->
                List.of(Integer.toString(
                        Objects.requireNonNull(faults.get(arguments.get(0)), "an open scope keeps its faults")
                                .count()));
            default -> {
                perform(command, session, arguments);
                yield List.of();
            }
        };
    }

    private void perform(String command, Session session, List<String> arguments) throws InterruptedException {
        TestCluster cluster = session.cluster();
        switch (command) {
            case "apply" -> {
                session.scopes()
                        .recordWrite(
                                session.scope().namespace(), session.scope().token());
                cluster.manifests()
                        .apply(ManifestFiles.read(arguments), session.scope().namespace());
            }
            case "restore" ->
                cluster.manifests()
                        .restore(ManifestFiles.read(arguments), session.scope().namespace());
            case "run-alone" -> session.scopes().runAlone(session.scope());
            case "end-test" -> session.scopes().endTest(session.scope());
            case "clean-default-namespace" -> {
                if (session.scopes().hasUsedDefaultNamespace(session.scope())) {
                    cluster.purge().removeNewer("default", session.opened());
                }
            }
            case "advance-clock" -> cluster.advanceClock(Duration.parse(arguments.get(0)));
            case "close-watches" -> cluster.filter().closeWatches(session.scope());
            case "expire-history" -> cluster.expireHistory();
            case "redirect-webhooks" ->
                cluster.manifests()
                        .redirectWebhooks(arguments.get(0), Integer.parseInt(arguments.get(1)), arguments.get(2));
            default -> throw new IllegalStateException("unknown command " + command);
        }
    }

    private Session session(String token) {
        Session session = sessions.get(token);
        if (session == null) {
            throw new IllegalStateException("this Kvorum is closed");
        }
        return session;
    }

    private synchronized Credentials credentials() {
        if (credentials == null) {
            credentials = Credentials.create();
        }
        return credentials;
    }

    private List<String> start(int nodes, Optional<Path> snapshot) throws InterruptedException {
        return open(TestCluster.start(this::credentials, nodes, snapshot), Scope.ofCluster());
    }

    private List<String> newNamespace(Session parent) {
        Scope scope = parent.scope().newNamespace();
        parent.cluster().initialObjects().createNamespace(scope.namespace());
        return open(parent.cluster(), scope);
    }

    private List<String> open(TestCluster cluster, Scope scope) {
        sessions.put(scope.token(), new Session(cluster, scope, cluster.revision()));
        cluster.filter().scopes().open(scope);
        return List.of(
                scope.token(), scope.namespace(), cluster.url(), credentials().caPem());
    }

    /** Closes a scope and the scopes that were created from it, and returns their faults that matched no request. */
    private List<String> close(String token) {
        Session closing = sessions.get(token);
        if (closing == null) {
            return List.of();
        }
        TestCluster cluster = closing.cluster();
        List<String> unmatched = faults.values().stream()
                .filter(fault -> fault.scope().isWithin(closing.scope()) && fault.count() == 0)
                .map(fault -> fault.pattern().toString())
                .sorted()
                .toList();
        for (Session session : List.copyOf(sessions.values())) {
            Scope scope = session.scope();
            if (scope.isWithin(closing.scope()) && sessions.remove(scope.token(), session)) {
                faults.values().removeIf(fault -> fault.scope().equals(scope));
                cluster.filter().close(scope);
                if (!closing.scope().isCluster()) {
                    cluster.purge().remove(scope.namespace());
                }
            }
        }
        if (closing.scope().isCluster()) {
            cluster.close();
        }
        return unmatched;
    }

    /** The arguments are the resource, the name, the timeout, the expectation and its details. */
    private static List<String> await(Session session, List<String> arguments) throws InterruptedException {
        ClusterReader reader = session.cluster().reader();
        var wait = ObjectWait.of(reader, arguments.get(0), arguments.get(1), session::namespaces);
        Duration timeout = Duration.parse(arguments.get(2));
        switch (arguments.get(3)) {
            case "exists" -> wait.exists(timeout);
            case "deleted" ->
                wait.deleted(
                        timeout,
                        () -> arguments.get(1).contains("/")
                                ? List.of()
                                : session.scopes().namespacesOfDefaultClients(session.scope()));
            case "condition" -> wait.condition(arguments.get(4), timeout);
            case "field" -> wait.field(arguments.get(4), arguments.get(5), timeout);
            default -> throw new AssertionError(wait.failure(arguments.get(4), timeout));
        }
        return List.of();
    }

    /** The arguments are {@code name} or {@code labels}, its value, the timeout, the change and its value. */
    private static List<String> changePods(Session session, List<String> arguments) throws InterruptedException {
        var pods = new PodCommands(session.cluster(), session::namespaces);
        Duration timeout = Duration.parse(arguments.get(2));
        PodChange change = switch (arguments.get(3)) {
            case "exit" -> new PodChange.Exit(Integer.parseInt(arguments.get(4)));
            case "ready" -> new PodChange.Readiness(Boolean.parseBoolean(arguments.get(4)));
            default -> new PodChange.Eviction();
        };
        return arguments.get(0).equals("name")
                ? pods.change(arguments.get(1), change, timeout)
                : pods.change(LabelSelector.parse(arguments.get(1)), change, timeout);
    }

    /** The arguments are the verbs, the resource, the number of requests, the delay, the status code (0 for none) and the message. */
    private List<String> addFault(Session session, List<String> arguments) {
        String[] resource = arguments.get(1).split("/", 2);
        Optional<ResourceType> type = resource[0].equals("*")
                ? Optional.empty()
                : Optional.of(session.cluster().reader().type(resource[0]));
        var fault = new InjectedFault(
                session.scope(),
                new RequestPattern(List.of(arguments.get(0).split(",")), type, resource.length == 2 ? resource[1] : ""),
                Integer.parseInt(arguments.get(2)),
                new InjectedFault.Effect(
                        Duration.parse(arguments.get(3)), Integer.parseInt(arguments.get(4)), arguments.get(5)));
        String id = UUID.randomUUID().toString();
        faults.put(id, fault);
        session.cluster().filter().add(fault);
        return List.of(id);
    }

    private List<String> removeFault(String id) {
        Optional.ofNullable(faults.get(id)).ifPresent(InjectedFault::end);
        return List.of();
    }

    /** Returns the private key in PKCS #8 and Base64, and the certificate chain in PEM. */
    private List<String> webhookIdentity() {
        Identity identity = credentials().issueWebhookIdentity();
        return List.of(Base64.getEncoder().encodeToString(identity.key().getEncoded()), Pem.encode(identity.chain()));
    }
}
