package io.kvorum.e2e.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.ImageScript;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the commands that a HelmChart's Job runs, with a fake Helm. */
final class HelmScriptTest {
    private static final int ABORTED = 65;

    @TempDir
    private Path directory;

    /** Helm names the file that it fetches as the address does. */
    @Test
    void aChartIsInstalledWhateverItsUrlSuffix() throws IOException {
        ImageScript script = script("""
                case $1 in
                  pull) : >"$4/${2##*/}" ;;
                  list) echo "[]" ;;
                  upgrade) [ -e "$4" ] && echo "installs ${4##*/}" ;;
                esac""");

        String response = script.run(chart().with("CHART", "https://charts.example/shop.tar.gz"), "install")
                .expectSuccess();

        assertThat(response).contains("installs shop.tar.gz");
    }

    /** The namespace may still be created later. */
    @Test
    void abortPolicyAppliesOnlyIfAFailedReleaseExists() throws IOException {
        ImageScript script = script("""
                case $1 in
                  pull) : >"$4/shop.tgz" ;;
                  list) cat "%1$s/releases" ;;
                  upgrade) cp "%1$s/failed" "%1$s/releases"; exit 1 ;;
                esac""".formatted(directory));
        Shell shell = chart().with("FAILURE_POLICY", "abort");

        Files.writeString(directory.resolve("releases"), "[]");
        Files.writeString(directory.resolve("failed"), "[]");
        assertThat(script.run(shell, "install").exitCode()).isEqualTo(1);

        Files.writeString(directory.resolve("failed"), "[{\"name\":\"shop\",\"status\":\"failed\"}]");
        assertThat(script.run(shell, "install").exitCode()).isEqualTo(ABORTED);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            echo kind: Deployment                   | true
            echo "  - kind: PersistentVolumeClaim"  | true
            echo kind: PersistentVolumeClaim        | false
            echo kind: Namespace                    | false
            exit 1                                  | false
            """)
    void reinstallPolicyUninstallsOnlyAReleaseWithoutData(String manifest, boolean isUninstalled) throws IOException {
        ImageScript script = script("""
                case $1 in
                  pull) : >"$4/shop.tgz" ;;
                  list) echo '[{"name":"shop","status":"failed"}]' ;;
                  get) %s ;;
                esac""".formatted(manifest));

        String output = script.run(chart().with("FAILURE_POLICY", "reinstall"), "install")
                .expectSuccess();

        assertThat(output).contains("helm upgrade shop");
        assertThat(output.contains("helm uninstall")).isEqualTo(isUninstalled);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            true  | echo '[{"status":"deployed"},{"status":"failed"}]'   | false
            true  | echo '[{"status":"superseded"},{"status":"failed"}]' | false
            true  | exit 1                                               | false
            true  | echo '[{"status":"failed"},{"status":"failed"}]'     | true
            false | echo '[{"status":"failed"}]'                         | false
            """)
    void byDefaultOnlyAReleaseThatWasNeverDeployedIsUninstalled(String repeats, String history, boolean isUninstalled)
            throws IOException {
        ImageScript script = script("""
                case $1 in
                  pull) : >"$4/shop.tgz" ;;
                  list) echo '[{"name":"shop","status":"failed"}]' ;;
                  history) %s ;;
                esac""".formatted(history));

        String output = script.run(chart().with("REPEAT_FIRST_INSTALL", repeats), "install")
                .expectSuccess();

        assertThat(output).contains("helm upgrade shop");
        assertThat(output.contains("helm uninstall")).isEqualTo(isUninstalled);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            []                      | {}                    | true
            [{"status":"deployed"}] | {"applyMethod":"ssa"} | true
            [{"status":"deployed"}] | {"applyMethod":"csa"} | false
            [{"status":"deployed"}] | {}                    | false
            """)
    void conflictsAreForcedWithServerSideApply(String releases, String metadata, boolean isForced) throws IOException {
        ImageScript script = script("""
                case $1 in
                  pull) : >"$4/shop.tgz" ;;
                  list) echo '%s' ;;
                  get) echo '%s' ;;
                  upgrade) echo "$*" ;;
                esac""".formatted(releases, metadata));

        String output =
                script.run(chart().with("FORCE_CONFLICTS", "true"), "install").expectSuccess();

        assertThat(output.contains("--force-conflicts")).isEqualTo(isForced);
    }

    private ImageScript script(String helm) throws IOException {
        Files.createDirectories(directory.resolve("tmp"));
        var script = new ImageScript(
                "helm",
                directory,
                text -> text.replace("/tmp/", directory + "/tmp/")
                        .replace("/dev/termination-log", directory + "/said"));
        script.provide("helm", helm);
        return script;
    }

    private static Shell chart() {
        return new Shell()
                .with("NAME", "shop")
                .with("CHART", "shop")
                .with("TARGET_NAMESPACE", "shop")
                .with("KUBERNETES_SERVICE_HOST", "10.43.0.1")
                .with("KUBERNETES_SERVICE_PORT", "443");
    }
}
