package io.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.http.Endpoint;
import io.kvorum.model.ListDigest;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ListWatchTest {
    private static final String STALE = "stale ";
    private static final Pattern DIGEST = Pattern.compile("digest (\\w+) (.*)");

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<String> changes = new CopyOnWriteArrayList<>();
    private final List<String> changedSince = new CopyOnWriteArrayList<>();

    @Test
    void aBrokenWatchResumesAfterTheLastCompleteEvent() throws Exception {
        follow(
                list("5", "", map("a", "4")),
                event("ADDED", map("b", "6")) + event("ADDED", map("c", "7")).substring(0, 40),
                event("BOOKMARK", "{'metadata':{'resourceVersion':'9'}}"));

        assertThat(requests).containsExactly("list", "watch 5", "watch 6", "watch 9");
        assertThat(changes).containsExactly("- > a4", "- > b6");
    }

    @Test
    void expiredHistoryLeadsToAListThatReportsOnlyTheDifferences() throws Exception {
        follow(
                list("5", "", map("a", "2"), map("b", "3"), map("c", "4")),
                event("ERROR", "{'kind':'Status','code':410}"),
                list("9", "more", map("a", "2")),
                list("9", "", map("c", "8"), map("d", "9")));

        assertThat(requests).containsExactly("list", "watch 5", "list", "list more", "watch 9");
        assertThat(changes).containsExactly("- > a2", "- > b3", "- > c4", "c4 > c8", "- > d9", "b3 > -");
    }

    @Test
    void aListContinuesAfterAnOverloadedServerRejectsAPage() throws Exception {
        follow(list("9", "more", map("a", "2")), "429", list("9", "", map("b", "8")));

        assertThat(requests).containsExactly("list", "list more", "list more", "watch 9");
        assertThat(changes).containsExactly("- > a2", "- > b8");
    }

    @Test
    void aServerBehindTheClientLeadsToAList() throws Exception {
        follow(list("9", "", map("a", "8")), "504", list("5", "", map("b", "4")));

        assertThat(requests).containsExactly("list", "watch 9", "list", "watch 5");
        assertThat(changes).containsExactly("- > a8", "- > b4", "a8 > -");
    }

    @Test
    void anOutageLeadsToAListBecauseTheDatastoreMayHaveBeenRestored() throws Exception {
        follow(list("9", "", map("a", "8")), "503", "503", "503", list("12", "", map("b", "4")));

        assertThat(requests).containsExactly("list", "watch 9", "watch 9", "watch 9", "list", "watch 12");
        assertThat(changes).containsExactly("- > a8", "- > b4", "a8 > -");
    }

    @Test
    void afterAnOutageOnlyTheChangedObjectsAreListed() throws Exception {
        follow(
                list("9", "", map("a", "7"), map("b", "8")),
                "410",
                digest("a", "7", "b", "11") + list("12", "", map("b", "11")));

        assertThat(requests).containsExactly("list", "watch 9", "list", "watch 12");
        assertThat(changedSince).containsExactly("9");
        assertThat(changes).containsExactly("- > a7", "- > b8", "b8 > b11");
    }

    @Test
    void anotherDigestLeadsToAWholeList() throws Exception {
        follow(
                list("9", "", map("a", "7"), map("b", "8")),
                "410",
                digest("a", "5") + list("12", ""),
                list("12", "", map("a", "5")));

        assertThat(requests).containsExactly("list", "watch 9", "list", "list", "watch 12");
        assertThat(changedSince).containsExactly("9");
        assertThat(changes).containsExactly("- > a7", "- > b8", "a7 > a5", "b8 > -");
    }

    @Test
    void aServerWithoutAQuorumDoesNotRevertTheCache() throws Exception {
        follow(list("9", "", map("a", "8")), "504", STALE + list("5", ""), "504", list("10", "", map("a", "8")));

        assertThat(requests).containsExactly("list", "watch 9", "list", "watch 9", "list", "watch 10");
        assertThat(changes).containsExactly("- > a8");
    }

    @Test
    void theFirstListNeedsNoQuorum() throws Exception {
        follow(STALE + list("5", "", map("a", "4")));

        assertThat(changes).containsExactly("- > a4");
    }

    @Test
    void aStaleFirstListIsRepeatedForACallerThatNeedsACurrentOne() throws Exception {
        String stale = STALE + list("5", "", map("a", "4"));
        follow(
                informer -> informer.onChange((_, _) -> changes.add("stale " + informer.isStale()))
                        .onCurrent(() -> changes.add("stale " + informer.isStale())),
                stale,
                stale,
                list("9", ""));

        assertThat(requests).containsExactly("list", "list", "list", "watch 9");
        assertThat(changes).containsExactly("- > a4", "stale true", "a4 > -", "stale true", "stale false");
    }

    @Test
    void aTruncatedListDeletesNothing() throws Exception {
        String whole = list("9", "", map("a", "2"), map("b", "3"));
        follow(whole, event("ERROR", "{}"), whole.substring(0, whole.lastIndexOf(",{")), whole);

        assertThat(changes).containsExactly("- > a2", "- > b3");
    }

    @Test
    void anEventLongerThanTheBufferArrivesWhole() throws Exception {
        String name = "x".repeat(100_000);
        follow(list("1", ""), event("ADDED", map(name, "2")) + "\n" + event("DELETED", map(name, "3")));

        assertThat(changes).containsExactly("- > " + name + "2", name + "3 > -");
    }

    /** Runs an informer until it has received these responses and sends its next request. */
    private void follow(String... responses) throws Exception {
        follow(_ -> {}, responses);
    }

    private void follow(Consumer<Informer<ConfigMap>> setUp, String... responses) throws Exception {
        BlockingQueue<String> left = new LinkedBlockingQueue<>(List.of(responses));
        CountDownLatch done = new CountDownLatch(1);
        Endpoint server = exchange -> {
            if (done.getCount() > 0) {
                exchange.query().first(ListDigest.PARAMETER).ifPresent(changedSince::add);
                requests.add(
                        exchange.query().flag("watch")
                                ? "watch "
                                        + exchange.query()
                                                .first("resourceVersion")
                                                .orElse("")
                                : ("list " + exchange.query().first("continue").orElse("")).strip());
            }
            String response = left.poll();
            if (response != null && response.matches("\\d+")) {
                exchange.respond(Integer.parseInt(response)).close();
                return;
            }
            if (response != null && response.startsWith(STALE)) {
                exchange.responseHeaders().add("Warning", "299 - \"stale read: no quorum\"");
                response = response.substring(STALE.length());
            }
            Matcher digest = DIGEST.matcher(String.valueOf(response));
            if (digest.matches()) {
                exchange.responseHeaders().add(ListDigest.HEADER, digest.group(1));
                response = digest.group(2);
            }
            try (OutputStream out = exchange.respond(response == null ? 503 : 200)) {
                if (response == null) {
                    done.countDown();
                } else {
                    out.write(response.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
                }
            }
        };
        try (var client = Clients.inProcess(server, List.of());
                var informers = new Informers(client)) {
            informers.of(ConfigMap.class).onChange((before, after) -> changes.add(text(before) + " > " + text(after)));
            setUp.accept(informers.of(ConfigMap.class));
            assertThat(informers.start(Duration.ofSeconds(30))).isTrue();
            assertThat(done.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    private static String text(@Nullable ConfigMap map) {
        return map == null
                ? "-"
                : map.getMetadata().getName() + map.getMetadata().getResourceVersion();
    }

    private static String map(String name, String version) {
        return "{'metadata':{'namespace':'default','name':'%s','resourceVersion':'%s'}}".formatted(name, version);
    }

    private static String list(String version, String token, String... items) {
        return "{'metadata':{'resourceVersion':'%s','continue':'%s'},'items':[%s]}"
                .formatted(version, token, String.join(",", items));
    }

    private static String event(String type, String object) {
        return "{'type':'%s','object':%s}\n".formatted(type, object);
    }

    private static String digest(String... namesAndVersions) {
        var digest = new ListDigest();
        for (int i = 0; i < namesAndVersions.length; i += 2) {
            digest.add("default/" + namesAndVersions[i], namesAndVersions[i + 1]);
        }
        return "digest " + digest.text() + " ";
    }
}
