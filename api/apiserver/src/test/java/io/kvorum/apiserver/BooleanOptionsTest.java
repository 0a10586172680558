package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The spellings of boolean query parameters. The Python client, for example, sends True and False. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BooleanOptionsTest {
    private static final String MAPS = "/api/v1/namespaces/default/configmaps";

    @AutoClose
    private RunningServer server;

    private RunningServer.Client admin;
    private int created;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        server = new RunningServer(directory);
        admin = server.admin();
    }

    private String createMap() throws Exception {
        String name = "map-" + created++;
        admin.post(MAPS, "{'metadata':{'name':'%s'},'data':{'a':'1'}}".formatted(name));
        return name;
    }

    @ParameterizedTest
    @CsvSource({"true,true", "True,true", "TRUE,true", "1,true", "yes,true", "false,false", "False,false", "0,false"})
    void orphanDependentsIsTrueUnlessItIsFalseOrZero(String spelling, boolean orphans) throws Exception {
        String path = MAPS + "/" + createMap();

        admin.delete(path + "?orphanDependents=" + spelling);

        assertThat(admin.get(path).at("/metadata/finalizers/0").asString("")).isEqualTo(orphans ? "orphan" : "");
    }

    @ParameterizedTest
    @CsvSource({"True,200", "False,409"})
    void applyIsForcedByACapitalizedValue(String spelling, int code) throws Exception {
        String name = createMap();
        String applied = "{apiVersion: v1, kind: ConfigMap, metadata: {name: %s}, data: {a: two}}".formatted(name);

        assertThat(admin.patch("%s/%s?fieldManager=m&force=%s".formatted(MAPS, name, spelling), "apply", applied)
                        .code())
                .isEqualTo(code);
    }

    @ParameterizedTest
    @CsvSource({"true,true", "True,true", "t,true", "1,true", "False,false", "no,false"})
    void prettyNeedsAValueThatIsTrue(String spelling, boolean isIndented) throws Exception {
        String text =
                admin.get(MAPS + "/" + createMap() + "?pretty=" + spelling).text();

        assertThat(text.contains("\n  \"")).isEqualTo(isIndented);
    }
}
