package io.kvorum.apiserver;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.RunningServer.Answer;
import io.kvorum.apiserver.webhook.FakeWebhookServer;
import io.kvorum.pki.Pem;
import io.kvorum.pki.Trust;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Benchmarks the overhead that calling a validating webhook adds to a write. Run it by name on an idle host. */
class WebhookBenchmark {
    private static final int WARM_UP = 1000;
    private static final int WRITES = 2000;

    @Test
    @Timeout(280)
    void print(@TempDir Path directory, @TempDir Path webhook) throws Exception {
        try (var server = new RunningServer(directory);
                var program = new FakeWebhookServer(webhook, List.of("127.0.0.1"), WebhookBenchmark::allow)) {
            server.makeWeb();
            Answer made = server.admin()
                    .post(
                            "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations",
                            ("{'apiVersion':'admissionregistration.k8s.io/v1','metadata':{'name':'w'},'webhooks':[{'name':'w.example.com',"
                                            + "'sideEffects':'None','admissionReviewVersions':['v1'],'objectSelector':{'matchLabels':{'asked':'yes'}},"
                                            + "'rules':[{'operations':['*'],'apiGroups':['*'],'apiVersions':['*'],'resources':['configmaps']}],"
                                            + "'clientConfig':{'url':'https://127.0.0.1:%d/','caBundle':'%s'}}]}")
                                    .formatted(program.port(), program.authorities()));
            if (made.code() != 201) {
                throw new IllegalStateException(made.text());
            }
            RunningServer.Client client = server.admin();
            long[] without = new long[WRITES];
            long[] with = new long[WRITES];
            for (int i = -WARM_UP; i < WRITES; i++) {
                long plain = write(client, "no");
                long asked = write(client, "yes");
                if (i >= 0) {
                    without[i] = plain;
                    with[i] = asked;
                }
            }
            long[] itself = askPlainly(program);
            System.out.printf(
                    "write %.2f ms, with a webhook %.2f ms, of which the webhook itself %.2f ms: %.2f ms are added (medians of %d)%n",
                    median(without),
                    median(with),
                    median(itself),
                    median(with) - median(without) - median(itself),
                    WRITES);
        }
    }

    private static long write(RunningServer.Client client, String asked) throws Exception {
        long start = System.nanoTime();
        Answer made = client.post(
                "/api/v1/namespaces/web/configmaps",
                "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'generateName':'m','labels':{'asked':'%s'}}}"
                        .formatted(asked));
        long took = System.nanoTime() - start;
        if (made.code() != 201) {
            throw new IllegalStateException(made.text());
        }
        return took;
    }

    /** Measures the webhook's own latency over a plain socket, including TLS, HTTP and JSON. */
    private static long[] askPlainly(FakeWebhookServer program) throws Exception {
        byte[] body = program.asked.getLast().toString().getBytes(StandardCharsets.UTF_8);
        String head =
                "POST / HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n"
                        .formatted(body.length);
        var request = new ByteArrayOutputStream();
        request.writeBytes(head.getBytes(StandardCharsets.US_ASCII));
        request.writeBytes(body);
        String pem = new String(Base64.getDecoder().decode(program.authorities()), StandardCharsets.US_ASCII);
        long[] took = new long[WRITES];
        try (Socket socket = Trust.clientContext(Pem.certificatesIn(pem), null)
                .getSocketFactory()
                .createSocket("127.0.0.1", program.port())) {
            socket.setTcpNoDelay(true);
            for (int i = -WARM_UP; i < WRITES; i++) {
                long start = System.nanoTime();
                socket.getOutputStream().write(request.toByteArray());
                readAnswer(socket.getInputStream());
                if (i >= 0) {
                    took[i] = System.nanoTime() - start;
                }
            }
        }
        return took;
    }

    private static void readAnswer(InputStream in) throws IOException {
        var head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) in.read());
        }
        int length = Integer.parseInt(head.toString().replaceFirst("(?is).*content-length: (\\d+).*", "$1"));
        in.readNBytes(length);
    }

    private static JsonNode allow(JsonNode question) {
        ObjectNode review = Tree.object();
        review.put("kind", "AdmissionReview").put("apiVersion", "admission.k8s.io/v1");
        review.putObject("response").put("allowed", true).set("uid", question.at("/request/uid"));
        return review;
    }

    private static double median(long[] nanos) {
        long[] sorted = nanos.clone();
        Arrays.sort(sorted);
        return sorted[sorted.length / 2] / 1e6;
    }
}
