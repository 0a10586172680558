package io.kvorum.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/** Tests that an interrupted copy of a manifest destroys no data, and that deliberate changes still take effect. */
class IncompleteManifestTest extends ManifestsFixture {
    private static final String SECRET_PATH = "/api/v1/namespaces/default/secrets/key";
    private static final String TILL_PATH = "/apis/shop.example/v1/namespaces/default/tills/till";
    private static final String FIRST = settings("first", "1") + "---\n";
    private static final String SECRET = """
            apiVersion: v1
            kind: Secret
            metadata:
              name: key
            stringData:
              user: till
              pem: |
                -----BEGIN KEY-----
                abc
                -----END KEY-----
            ---
            """;
    private static final String TILL = """
            apiVersion: shop.example/v1
            kind: Till
            metadata:
              name: till
              namespace: default
            spec:
              version: 1
              valuesContent: |
                metrics:
                  port: 80
                  enabled: true
                persistence:
                  size: 1Gi
                  enabled: true
            """;
    private static final String WHOLE = "# shop\n" + FIRST + SECRET + TILL;

    @BeforeEach
    void applyTheWholeFile() throws IOException {
        write("shop.yaml", WHOLE);
        start();
        await(() -> told.contains("applied shop"));
    }

    @Test
    void noBeginningOfTheFileChangesAnObjectWithData() throws IOException {
        Map<String, ObjectNode> before = data();
        for (int length = 0; length < WHOLE.length() - 1; length++) {
            if (length % 23 == 0 || WHOLE.charAt(length - 1) == '\n') {
                change(WHOLE.substring(0, length));
                pass(Duration.ofDays(1));
                assertThat(data()).as(WHOLE.substring(0, length)).isEqualTo(before);
            }
        }

        change(WHOLE);

        assertThat(cluster.value("first")).isEqualTo("1");
        assertThat(servers.getFirst().waits()).isEmpty();
    }

    @Test
    void aLongerVersionThatEndsWithinALineIsNotAppliedToItsLastObject() throws IOException {
        Map<String, ObjectNode> before = data();

        change("# a comment that makes the file longer\n" + WHOLE.substring(0, WHOLE.length() - 3));

        assertThat(data()).isEqualTo(before);
    }

    @Test
    void aLastObjectOfAnUnknownKindDoesNotHoldBackTheOthers() throws IOException {
        change(WHOLE + "---\n" + settings("operator", "1")
                + "---\napiVersion: new.example/v1\nkind: Scale\nmetadata: {name: a}");

        assertThat(cluster.value("operator")).isEqualTo("1");
    }

    @ParameterizedTest
    @CsvSource({"0,0", "60,0", "60,20"})
    void blocksThatAPowerFailureFilledWithZerosChangeNothing(int start, int after) throws IOException {
        change(WHOLE.substring(0, start)
                + "\0".repeat(WHOLE.length() - start - after)
                + WHOLE.substring(WHOLE.length() - after));
        pass(GracePeriods.FOR_DATA);

        assertThat(cluster.deleted).isEmpty();
        assertThat(servers.getFirst().failedFiles()).hasSize(1);
    }

    @Test
    void aFileIsNotAppliedWhileItsWriterHasItOpen() throws IOException {
        try (Writer writer = Files.newBufferedWriter(directory().resolve("shop.yaml"))) {
            writer.append(settings("first", "2")).flush();
            pass(GracePeriods.FOR_DATA);
            pass(GracePeriods.FOR_DATA);
            assertThat(cluster.value("first")).isEqualTo("1");
            assertThat(told.getLast()).contains("open for writing");
            writer.append("---\n" + SECRET + TILL);
        }
        await(() -> cluster.value("first").equals("2"));
        assertThat(cluster.deleted).isEmpty();
    }

    @Test
    void anObjectWithDataIsPrunedAtOnceIfTheFileStillHasItsEnd() throws IOException {
        change(FIRST + TILL);

        assertThat(cluster.deleted).containsExactly(SECRET_PATH);
    }

    @Test
    void anEndMarkerConfirmsTheRemovalOfTheLastObjects() throws IOException {
        change(FIRST);
        assertThat(told.getLast()).contains("Secret key and 1 more are kept unchanged for 168 more hours", "\"...\"");

        change(settings("first", "1") + "...\n");

        assertThat(cluster.deleted).containsExactlyInAnyOrder(SECRET_PATH, TILL_PATH);
        assertThat(servers.getFirst().waits()).isEmpty();
    }

    @Test
    void aFileWithOnlyACommentAndAnEndMarkerPrunesEverything() throws IOException {
        change("# closed\n...\n");

        assertThat(cluster.deleted).hasSize(3);
    }

    @Test
    void theLastObjectIsPrunedAfterABriefWaitIfItHoldsNoData() throws IOException {
        change(WHOLE + "---\n" + settings("last", "1"));
        change(WHOLE);
        assertThat(cluster.value("last")).isEqualTo("1");

        pass(GracePeriods.BRIEF);

        assertThat(cluster.deleted).containsExactly(SETTINGS.formatted("default", "last"));
        assertThat(told).noneMatch(text -> text.startsWith("waits"));
    }

    @Test
    void theGracePeriodContinuesAfterARestartAndEndsWithTheChange() throws IOException {
        change(FIRST + SECRET.substring(0, SECRET.indexOf("  pem")));
        pass(Duration.ofDays(6));
        stop();
        start();
        pass(Duration.ZERO);
        assertThat(cluster.deleted).isEmpty();
        assertThat(servers.getFirst().waits()).singleElement().asString().contains("for 24 more hours");

        pass(Duration.ofDays(1));

        assertThat(cluster.deleted).containsExactly(TILL_PATH);
        assertThat(cluster.objects.get(SECRET_PATH).path("stringData").has("pem"))
                .isFalse();
        assertThat(servers.getFirst().waits()).isEmpty();
    }

    @Test
    void anInterruptedCopyOnAStartingServerDeletesNoData() throws IOException {
        Path other = Files.createDirectories(place.resolve("other/manifests"));
        awaitLaterChangeTime(directory().resolve("shop.yaml"));
        Files.writeString(other.resolve("shop.yaml"), FIRST);

        start(other);
        await(() -> !servers.getLast().waits().isEmpty());
        awaitLaterChangeTime(other.resolve("shop.yaml"));
        write("shop.yaml", WHOLE);

        await(() -> servers.getLast().waits().isEmpty());
        pass(GracePeriods.FOR_DATA);
        assertThat(cluster.deleted).isEmpty();
    }

    @Test
    void aFileOfAnEarlierReleaseIsProtectedWithoutBeingAppliedAgain() throws IOException {
        stop();
        cluster.objects
                .get(ADDON.formatted("shop"))
                .withObject("/metadata/annotations")
                .remove("kvorum.io/file-outline");
        cluster.order.clear();
        Map<String, ObjectNode> before = data();
        start();
        pass(Duration.ZERO);
        assertThat(cluster.order).isEmpty();

        change(WHOLE.substring(0, WHOLE.indexOf("    persistence")));

        assertThat(data()).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            '      port: 80\\n'           | ''
            '  version: 1\\n'             | ''
            'true\\n$'                    | 'false\\n'
            '(?s)  size.*'               | '  enabled: false\\n'
            'enabled: true\\n$'           | 'class: local\\n'
            'true\\n$'                    | 'true\\n  timeout: 5m\\n'
            """)
    void ordinaryEditsOfTheLastObjectAreAppliedAtOnce(String pattern, String replacement) throws IOException {
        ObjectNode before = cluster.objects.get(TILL_PATH);

        change(WHOLE.replaceFirst(pattern.replace("$", "\\z"), replacement.translateEscapes()));

        assertThat(cluster.objects.get(TILL_PATH)).isNotEqualTo(before);
    }

    @Test
    void aRemovedObjectIsPrunedAfterItsVersionWasRetired() throws IOException {
        cluster.tillVersion = "shop.example/v2";

        change(FIRST + SECRET + "...\n");

        assertThat(cluster.deleted).containsExactly(TILL_PATH.replace("v1", "v2"));
    }

    @Test
    void anObjectThatMovesToAFileWithAnUnservedVersionIsKept() throws IOException {
        write("till.yaml", TILL.replace("example/v1", "example/v2"));

        change(FIRST + SECRET + "...\n");

        assertThat(cluster.deleted).isEmpty();
    }

    private void change(String text) throws IOException {
        write("shop.yaml", text);
        pass(Duration.ZERO);
    }

    /** Advances the time, and waits for a whole reconciliation. */
    private void pass(Duration time) {
        nanoTime.addAndGet(time.toNanos());
        int runs = cluster.runs.get() + 2;
        await(() -> cluster.runs.get() >= runs);
    }

    private Map<String, ObjectNode> data() {
        Map<String, ObjectNode> data = new TreeMap<>(cluster.objects);
        data.keySet().removeIf(path -> !path.equals(SECRET_PATH) && !path.equals(TILL_PATH));
        return data;
    }
}
