package io.kvorum.cli.training;

import static io.kvorum.cli.training.TrainingClient.JSON;
import static io.kvorum.cli.training.TrainingClient.PROTOBUF;

import io.kvorum.model.task.Threads;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;
import tools.jackson.databind.json.JsonMapper;

/**
 * Sends a server the requests that clusters commonly get, so that its AOT cache has the profiles of their code. The requests are mixed,
 * because code that was compiled for one kind of request is discarded when another arrives. Only the training runs it:
 * {@code TrainingLoad URL TLS_DIRECTORY FIRST_ROUND END_ROUND}. Round 0 creates the objects that all rounds use.
 */
final class TrainingLoad {
    private static final int WORKERS = 12;
    private static final int NODES = 110;
    private static final String CORE = "/api/v1/namespaces/default/";
    private static final String DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments";
    private static final String LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";
    private static final String MERGE = "merge-patch+json";
    private static final String STRATEGIC = "strategic-merge-patch+json";

    /** A pod spec that can be scheduled only on the nodes that the training creates, which have no kubelet. */
    private static final String POD_SPEC = """
            'nodeSelector':{'training':'true'},'containers':[{'name':'web','image':'registry.example/web:1',
            'ports':[{'name':'http','containerPort':8080}],'env':[{'name':'MODE','value':'training'}],
            'resources':{'requests':{'cpu':'25m','memory':'32Mi'},'limits':{'memory':'64Mi'}},
            'readinessProbe':{'httpGet':{'path':'/ready','port':8080}}}]""";

    private final URI server;
    private final Path tlsDirectory;
    private final LongAdder rejected = new LongAdder();

    private TrainingLoad(URI server, Path tlsDirectory) {
        this.server = server;
        this.tlsDirectory = tlsDirectory;
    }

    public static void main(String[] args) throws IOException, InterruptedException, ExecutionException {
        TrainingLoad load = new TrainingLoad(URI.create(args[0]), Path.of(args[1]));
        int first = Integer.parseInt(args[2]);
        if (first == 0) {
            load.prepare();
        }
        load.run(first, Integer.parseInt(args[3]));
        if (load.rejected.sum() > 0) {
            System.err.println("train: the server rejected " + load.rejected.sum() + " requests");
        }
    }

    private void prepare() throws IOException, InterruptedException {
        try (TrainingClient admin = connect("")) {
            admin.create(CORE + "configmaps", "{'metadata':{'name':'watched'}}");
            admin.create(
                    CORE + "services",
                    "{'metadata':{'name':'web'},'spec':{'selector':{'app':'web-0'},'ports':[{'port':80}]}}");
            admin.create(CORE + "serviceaccounts", "{'metadata':{'name':'operator'}}");
            admin.create("/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", """
                    {'metadata':{'name':'operator'},'roleRef':{'kind':'ClusterRole','name':'cluster-admin'},
                     'subjects':[{'kind':'ServiceAccount','namespace':'default','name':'operator'}]}""");
        }
    }

    private void run(int first, int end) throws IOException, InterruptedException, ExecutionException {
        try (TrainingClient admin = connect("");
                TrainingClient account = connect(token(admin));
                ExecutorService workers = Executors.newFixedThreadPool(WORKERS, Threads.platform("training"))) {
            for (int i = 0; i < 12; i++) {
                admin.watch(CORE + "configmaps", "fieldSelector=metadata.name%3Dwatched", i % 3 == 0 ? PROTOBUF : JSON);
                admin.watch("/api/v1/pods", "fieldSelector=spec.nodeName%3Dnode-" + i, PROTOBUF);
            }
            account.watch(CORE + "pods", "labelSelector=tier%3Dfront", JSON);
            List<Callable<Integer>> tasks = new ArrayList<>();
            for (int i = first; i < end; i++) {
                int round = i;
                tasks.add(() -> round(round % 4 == 3 ? account : admin, round));
            }
            for (Future<Integer> result : workers.invokeAll(tasks)) {
                result.get();
            }
        }
    }

    private TrainingClient connect(String token) {
        return new TrainingClient(server, tlsDirectory, token, rejected);
    }

    private static String token(TrainingClient admin) throws IOException, InterruptedException {
        byte[] issued = admin.create(CORE + "serviceaccounts/operator/token", "{'spec':{}}");
        return JsonMapper.shared().readTree(issued).at("/status/token").asString();
    }

    private int round(TrainingClient client, int round) throws IOException, InterruptedException {
        String encoding = round % 3 == 0 ? JSON : PROTOBUF;
        if (round < NODES) {
            node(client, "node-" + round);
        }
        configMap(client, round, encoding);
        pod(client, round, encoding);
        if (round % 10 == 0) {
            deployment(client, "web-" + round);
            client.get(CORE + "pods?limit=100", encoding);
            try (TrainingClient fresh = connect("")) {
                fresh.get("/version", JSON);
            }
        }
        return round;
    }

    private static void node(TrainingClient client, String name) throws IOException, InterruptedException {
        client.create("/api/v1/nodes", """
                {'metadata':{'name':'%1$s','labels':{'kubernetes.io/hostname':'%1$s','training':'true'}},
                 'status':{'capacity':{'cpu':'4','memory':'8Gi','pods':'110'},'conditions':[{'type':'Ready','status':'True'}]}}""".formatted(name));
        client.create(
                LEASES,
                "{'metadata':{'name':'%1$s'},'spec':{'holderIdentity':'%1$s','leaseDurationSeconds':40}}"
                        .formatted(name));
        String now = Instant.now().toString().substring(0, "2026-01-01T00:00:00".length());
        client.patch(LEASES + "/" + name, MERGE, "{'spec':{'renewTime':'" + now + ".000000Z'}}", JSON);
    }

    private static void configMap(TrainingClient client, int round, String encoding)
            throws IOException, InterruptedException {
        String path = CORE + "configmaps/settings-" + round;
        client.create(
                CORE + "configmaps",
                "{'metadata':{'name':'settings-%d'},'data':{'text':'%s'}}".formatted(round, "line ".repeat(100)));
        client.patch(path, MERGE, "{'data':{'first':'1'}}", encoding);
        client.patch(path, round % 2 == 0 ? STRATEGIC : MERGE, "{'data':{'first':'2'}}", encoding);
        for (int i = 0; i < 3; i++) {
            client.get(path, encoding);
        }
        if (round % 4 == 0) {
            client.send("PUT", path, encoding, encoding, client.get(path, encoding));
            client.patch(path + "?fieldManager=training", "apply-patch+yaml", """
                    {'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'settings-%d'},'data':{'applied':'1'}}""".formatted(round), JSON);
            client.delete(path);
        }
        client.patch(CORE + "configmaps/watched", MERGE, "{'data':{'round':'" + round + "'}}", JSON);
    }

    private static void pod(TrainingClient client, int round, String encoding)
            throws IOException, InterruptedException {
        String path = CORE + "pods/job-" + round;
        String pod = "{'metadata':{'name':'job-%d','labels':{'tier':'batch'}},'spec':{'schedulerName':'other',%s}}"
                .formatted(round, POD_SPEC);
        if (encoding.equals(PROTOBUF)) {
            client.createAsProtobuf(CORE + "pods", pod);
        } else {
            client.create(CORE + "pods", pod);
        }
        if (round % 4 == 0) {
            client.patch(
                    path + "/status",
                    STRATEGIC,
                    "{'status':{'conditions':[{'type':'Ready','status':'False'}]}}",
                    encoding);
            client.delete(path);
        }
    }

    private static void deployment(TrainingClient client, String name) throws IOException, InterruptedException {
        client.create(DEPLOYMENTS, """
                {'metadata':{'name':'%1$s'},'spec':{'replicas':15,'selector':{'matchLabels':{'app':'%1$s'}},
                 'template':{'metadata':{'labels':{'app':'%1$s','tier':'front'}},'spec':{%2$s}}}}""".formatted(name, POD_SPEC));
    }
}
