package io.kvorum.bench;

import io.kvorum.bench.measure.Waits;
import io.kvorum.pki.Identity;
import io.kvorum.pki.Pem;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.Trust;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Fills a cluster and lists its objects, for {@code tests/bench/capacity}.
 *
 * <ul>
 *   <li>{@code ADDRESS CERTIFICATES fill secrets|mixed COUNT} creates objects until COUNT exist or the quota is reached, and prints the
 *       number created, then the rejection if there was one
 *   <li>{@code ADDRESS CERTIFICATES list LIMIT} lists them all, in pages of LIMIT or unpaged for 0, and prints their number
 * </ul>
 */
public final class CapacityLoad {
    private static final int NAMESPACES = 20;
    private static final int ATTEMPTS = 30;
    private static final String LABEL = "capacity";
    private static final String WIDGETS = "/apis/bench.example.com/v1";
    private static final String CORE = "/api/v1";

    /** @param fields the object's fields other than its metadata */
    private record Shape(String api, String resource, int weight, String fields) {}

    private static final Shape LARGE_SECRET = new Shape(CORE, "secrets", 1, secretData(500_000));
    /** Weights in percent. 100,000 of them come close to 2 GiB. */
    private static final List<Shape> MIXED = List.of(
            new Shape(CORE, "configmaps", 35, "'data':{'v':'" + "x".repeat(21_000) + "'}"),
            new Shape(CORE, "secrets", 25, secretData(15_750)),
            new Shape(
                    WIDGETS,
                    "widgets",
                    20,
                    "'apiVersion':'bench.example.com/v1','kind':'Widget','spec':{'v':'" + "x".repeat(21_000) + "'}"),
            new Shape(CORE, "serviceaccounts", 10, "'automountServiceAccountToken':false"),
            new Shape(
                    "/apis/rbac.authorization.k8s.io/v1",
                    "roles",
                    5,
                    "'rules':[{'apiGroups':[''],'resources':['pods'],'verbs':['get']}]"),
            new Shape("/apis/coordination.k8s.io/v1", "leases", 3, "'spec':{'holderIdentity':'bench'}"),
            new Shape("/apis/apps/v1", "deployments", 2, """
                    'spec':{'replicas':0,'selector':{'matchLabels':{'app':'NAME'}},'template':{'metadata':{'labels':{'app':'NAME'}},
                    'spec':{'containers':[{'name':'main','image':'nginx'}]}}}"""));

    private final URI server;
    private final HttpClient http;

    private CapacityLoad(URI server, Path certificates) {
        var admin = new Identity(
                Pem.keyPair(certificates.resolve("client-admin.key")).getPrivate(),
                Pem.certificates(certificates.resolve("client-admin.crt")));
        this.server = server;
        this.http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(HttpClient.Builder.NO_PROXY)
                .sslContext(Trust.clientContext(
                        Pem.certificates(certificates.resolve("server-ca.crt")), new ReloadableKeyManager(admin)))
                .build();
    }

    public static void main(String[] arguments) throws Exception {
        var load = new CapacityLoad(URI.create(arguments[0]), Path.of(arguments[1]));
        if (arguments[2].equals("fill")) {
            load.fill(arguments[3].equals("secrets") ? List.of(LARGE_SECRET) : MIXED, Integer.parseInt(arguments[4]));
        } else {
            System.out.println(load.list(Integer.parseInt(arguments[3])));
        }
    }

    private static String secretData(int bytes) {
        return "'data':{'v':'" + Base64.getEncoder().encodeToString(new byte[bytes]) + "'}";
    }

    private void fill(List<Shape> shapes, int count) throws Exception {
        prepare();
        List<Shape> cycle = shapes.stream()
                .flatMap(shape -> Collections.nCopies(shape.weight(), shape).stream())
                .toList();
        var next = new AtomicInteger();
        var created = new AtomicInteger();
        var rejection = new AtomicReference<String>();
        Callable<Boolean> client = () -> {
            for (int i = next.getAndIncrement(); i < count && rejection.get() == null; i = next.getAndIncrement()) {
                Shape shape = cycle.get(i % cycle.size());
                String response = create(
                        "%s/namespaces/bench-%d/%s"
                                .formatted(shape.api(), i / cycle.size() % NAMESPACES, shape.resource()),
                        "{'metadata':{'name':'NAME','labels':{'" + LABEL + "':'true'}}," + shape.fields() + "}",
                        "object-" + i);
                if (response.isEmpty()) {
                    created.incrementAndGet();
                } else {
                    rejection.set(response);
                }
            }
            return true;
        };
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Boolean> each : clients.invokeAll(Collections.nCopies(shapes.size() == 1 ? 8 : 32, client))) {
                each.get();
            }
        }
        System.out.println(created + " " + Objects.requireNonNullElse(rejection.get(), ""));
    }

    private void prepare() throws IOException, InterruptedException {
        create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", """
                {'metadata':{'name':'NAME'},'spec':{'group':'bench.example.com','scope':'Namespaced',
                 'names':{'plural':'widgets','kind':'Widget'},'versions':[{'name':'v1','served':true,'storage':true,
                 'schema':{'openAPIV3Schema':{'type':'object','x-kubernetes-preserve-unknown-fields':true}}}]}}""", "widgets.bench.example.com");
        for (int i = 0; i < NAMESPACES; i++) {
            create(CORE + "/namespaces", "{'metadata':{'name':'NAME'}}", "bench-" + i);
        }
    }

    /** Retries as a client would. Returns the message of the quota or of memory pressure, else nothing. */
    private String create(String path, String body, String name) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(server.resolve(path))
                .timeout(Duration.ofMinutes(2))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(
                        body.replace('\'', '"').replace("NAME", name)))
                .build();
        for (int attempt = 1; ; attempt++) {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() == 201 || response.statusCode() == 409) {
                return "";
            }
            if (response.statusCode() == 507 || response.body().contains("space exceeded")) {
                return JsonMapper.shared()
                        .readTree(response.body())
                        .path("message")
                        .asString();
            }
            System.err.println("retrying after " + response.body());
            if (attempt == ATTEMPTS) {
                throw new IOException("POST %s failed %d times".formatted(path, ATTEMPTS));
            }
            Waits.pause(Duration.ofSeconds(1));
        }
    }

    private long list(int limit) throws IOException, InterruptedException {
        var count = new AtomicLong();
        for (Shape shape : MIXED) {
            String token = "";
            do {
                URI page = server.resolve("%s/%s?labelSelector=%s&limit=%d&continue=%s"
                        .formatted(shape.api(), shape.resource(), LABEL, limit, token));
                token = readPage(page, count);
            } while (!token.isEmpty());
        }
        return count.get();
    }

    /** Counts the items and returns the continue token. */
    private String readPage(URI page, AtomicLong count) throws IOException, InterruptedException {
        HttpResponse<InputStream> response = http.send(
                HttpRequest.newBuilder(page).timeout(Duration.ofMinutes(2)).build(),
                HttpResponse.BodyHandlers.ofInputStream());
        try (InputStream body = response.body()) {
            if (response.statusCode() != 200) {
                throw new IOException("GET " + page + ": " + new String(body.readAllBytes(), StandardCharsets.UTF_8));
            }
            JsonParser parser = JsonMapper.shared().createParser(body);
            String token = "";
            parser.nextToken();
            for (String field = parser.nextName(); field != null; field = parser.nextName()) {
                parser.nextToken();
                if (field.equals("metadata")) {
                    token = parser.<JsonNode>readValueAsTree().path("continue").asString("");
                }
                while (field.equals("items") && parser.nextToken() == JsonToken.START_OBJECT) {
                    parser.skipChildren();
                    count.incrementAndGet();
                }
            }
            return token;
        }
    }
}
