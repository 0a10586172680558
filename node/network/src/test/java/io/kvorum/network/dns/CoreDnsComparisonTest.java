package io.kvorum.network.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.host.FreePorts;
import io.kvorum.network.dns.Responder.Transport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * Compares the built-in server with CoreDNS's responses in {@code coredns-forms.txt}. With {@code -Dcoredns=PROGRAM}, it also checks those
 * responses against that program.
 */
final class CoreDnsComparisonTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    @TempDir
    private Path directory;

    private FakeUpstreamServer host;
    private FakeUpstreamServer branch;

    record Query(String question, String ofCoreDns, String ofKvorum) {}

    record Form(String title, SortedMap<String, String> files, List<Query> queries) {
        @Override
        public String toString() {
            return title;
        }
    }

    private interface Server {
        Message ask(Message query) throws IOException;
    }

    static List<Form> forms() throws IOException {
        List<Form> forms = new ArrayList<>();
        String key = "";
        for (String line : Files.readAllLines(Path.of("src/test/resources/coredns-forms.txt"))) {
            if (line.startsWith("== ")) {
                forms.add(new Form(line.substring(3), new TreeMap<>(), new ArrayList<>()));
            } else if (line.startsWith("-- ")) {
                key = line.substring(3);
            } else if (line.startsWith("? ")) {
                List<String> parts = List.of(line.substring(2).split(" \\| "));
                forms.getLast().queries().add(new Query(parts.getFirst(), parts.get(1), parts.getLast()));
            } else if (!forms.isEmpty()) {
                forms.getLast().files().merge(key, line + "\n", String::concat);
            }
        }
        return forms;
    }

    @BeforeEach
    void start() throws IOException {
        host = new FakeUpstreamServer(false, Rcode.NOERROR);
        branch = new FakeUpstreamServer(false, Rcode.NOERROR);
    }

    @AfterEach
    void stop() {
        host.close();
        branch.close();
    }

    @ParameterizedTest
    @MethodSource("forms")
    void aFormIsAppliedAsInCoreDnsOrReported(Form form) throws IOException {
        if (System.getProperty("coredns") != null) {
            checkRecording(form);
        }
        CustomDns custom = new CustomDnsReader(form.files(), _ -> false, this::forwarder).read();
        var zone = new ClusterZone(
                FakeClusterView.usual(),
                Name.fromConstantString("cluster.local."),
                InetAddress.ofLiteral("10.43.0.10"),
                _ -> false);
        var responder = new Responder(zone, forwarder(List.of(PluginReader.HOST_SERVERS)), () -> custom, new Random(7));

        assertThat(responses(
                        form,
                        query -> new Message(
                                responder.respond(query.toWire(), Transport.UDP).orElseThrow())))
                .as("Kvorum: %s", form)
                .isEqualTo(form.queries().stream().map(Query::ofKvorum).toList());
        assertThat(custom.problems()).as(form.title()).hasSize(form.title().startsWith("reported:") ? 1 : 0);
    }

    private Forwarder forwarder(List<InetSocketAddress> configured) {
        List<InetSocketAddress> servers = configured.stream()
                .map(server -> (server.equals(PluginReader.HOST_SERVERS) ? host : branch).address())
                .toList();
        return new Forwarder(() -> servers, TIMEOUT, InstantSource.system(), new Random(7));
    }

    private List<String> responses(Form form, Server server) throws IOException {
        List<String> responses = new ArrayList<>();
        for (Query query : form.queries()) {
            int toHost = host.questions();
            int toBranch = branch.questions();
            Message response = server.ask(message(query.question()));
            Stream<String> records = response.getSection(Section.ANSWER).stream()
                    .map(each -> (each.getName().equals(response.getQuestion().getName()) ? "" : each.getName() + "=")
                            + each.rdataToString().replace(FakeUpstreamServer.ANSWER, "upstream"))
                    .sorted();
            responses.add(Stream.concat(Stream.of(Rcode.string(response.getRcode())), records)
                            .collect(Collectors.joining(" "))
                    + (host.questions() > toHost ? " (host)" : "")
                    + (branch.questions() > toBranch ? " (branch)" : ""));
        }
        return responses;
    }

    private static Message message(String question) throws IOException {
        List<String> words = List.of(question.split(" "));
        return Message.newQuery(
                Record.newRecord(Name.fromString(words.getFirst(), Name.root), Type.value(words.getLast()), DClass.IN));
    }

    private void checkRecording(Form form) throws IOException {
        InetSocketAddress address = FreePorts.address();
        SortedMap<String, String> files = new TreeMap<>(form.files());
        files.put("Corefile", ".:53 {\nimport *.override\nforward . /etc/resolv.conf\n}\nimport *.server\n");
        for (Map.Entry<String, String> file : files.entrySet()) {
            Files.writeString(
                    directory.resolve(file.getKey()),
                    file.getValue()
                            .replace(":53 {", ":53 {\nbind 127.0.0.1")
                            .replace(":53", ":" + address.getPort())
                            .replace("/etc/coredns/custom/", "")
                            .replace(
                                    "/etc/resolv.conf",
                                    "127.0.0.1:" + host.address().getPort())
                            .replace(
                                    "192.0.2.1", "127.0.0.1:" + branch.address().getPort()));
        }
        Path log = directory.resolve("log");
        Process coreDns = new ProcessBuilder(System.getProperty("coredns"))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            long endNanos = System.nanoTime() + TIMEOUT.multipliedBy(6).toNanos();
            while (!Files.readString(log).contains("CoreDNS-")) {
                assertThat(coreDns.isAlive() && System.nanoTime() - endNanos < 0)
                        .as("%s: %s", form, Files.readString(log))
                        .isTrue();
                LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
            }
            var exchange = new UpstreamExchange(new Random(7));
            assertThat(responses(form, query -> exchange.ask(address, query, Transport.UDP, TIMEOUT.multipliedBy(2))))
                    .as("CoreDNS: %s", form)
                    .isEqualTo(form.queries().stream().map(Query::ofCoreDns).toList());
        } finally {
            coreDns.destroyForcibly();
        }
    }
}
