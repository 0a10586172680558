package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.ListDigest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Checks the lists with which an informer catches up. */
class ChangedSinceTest {
    private static final String MAPS = "/api/v1/namespaces/default/configmaps";
    private static final String SELECTED = MAPS + "?labelSelector=app&limit=2";

    @TempDir
    static Path directory;

    @AutoClose
    private static RunningServer server;

    private static RunningServer.Client admin;
    private static String listed;

    @BeforeAll
    static void changeOneOfThree() throws Exception {
        server = new RunningServer(directory);
        admin = server.admin();
        for (String name : List.of("a", "b", "c")) {
            admin.post(MAPS, "{'metadata':{'name':'%s','labels':{'app':'x'}}}".formatted(name));
        }
        listed = admin.get(MAPS).at("/metadata/resourceVersion").asString();
        admin.patch(MAPS + "/b", "merge", "{'data':{'k':'v'}}");
        admin.post(MAPS, "{'metadata':{'name':'not-selected'}}");
    }

    @Test
    void theResponseHasTheChangedObjectsAndTheDigestOfAllSelectedOnes() throws Exception {
        var expected = new ListDigest();
        for (JsonNode map : admin.get(MAPS + "?labelSelector=app").at("/items")) {
            expected.add(
                    "default/" + map.at("/metadata/name").asString(),
                    map.at("/metadata/resourceVersion").asString());
        }

        RunningServer.Answer changes = admin.get(SELECTED + "&kvorumChangedSince=" + listed);

        assertThat(names(changes)).containsExactly("b");
        assertThat(changes.at("/metadata/continue").asString("")).isEmpty();
        assertThat(changes.headers().firstValue(ListDigest.HEADER)).contains(expected.text());
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "", "-1", "x", "99999999999999999999"})
    void tooManyChangesOrAnInvalidVersionGiveAnOrdinaryList(String since) throws Exception {
        RunningServer.Answer page = admin.get(SELECTED + "&kvorumChangedSince=" + since);

        assertThat(names(page)).containsExactly("a", "b");
        assertThat(page.at("/metadata/continue").asString("")).isNotEmpty();
        assertThat(page.headers().firstValue(ListDigest.HEADER)).isEmpty();
    }

    private static List<String> names(RunningServer.Answer list) {
        return list.at("/items")
                .valueStream()
                .map(item -> item.at("/metadata/name").asString())
                .toList();
    }
}
