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

    /** The history lists revisions, of which the last has the given objects. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | 1 failed                                | kind: Deployment                      | uninstall shop
            true  | 1 pending-install                       | apiVersion: networking.k8s.io/v1      | uninstall shop
            false | 1 failed                                | kind: Deployment                      | upgrade
            true  | 1 failed                                | kind: "StatefulSet" # db              | upgrade
            true  | 1 failed                                | kind: CustomResourceDefinition        | upgrade
            true  | 1 failed                                | apiVersion: postgresql.cnpg.io/v1     | upgrade
            true  | 1 failed                                | kind: List                            | upgrade
            true  | 1 failed                                | {"kind": "PersistentVolumeClaim"}     | upgrade
            true  | 1 deployed,2 failed                     | kind: Deployment                      | upgrade
            true  | 11 failed,12 failed                     | kind: Deployment                      | upgrade
            false | 1 pending-install                       | kind: Deployment                      | rollback shop 1
            true  | 1 pending-install                       | kind: PersistentVolumeClaim           | rollback shop 1
            true  | 1 uninstalled,2 pending-install         | kind: Deployment                      | rollback shop 2
            true  | 1 uninstalling                          | kind: Deployment                      | rollback shop 1
            true  | 1 deployed,2 failed,3 pending-upgrade   | kind: Deployment                      | rollback shop 1
            true  | 1 deployed,2 pending-upgrade            | kind: PersistentVolumeClaim           | rollback shop 2
            true  | 1 deployed,2 failed,3 pending-rollback  | kind: Deployment                      | rollback shop 3
            """)
    void byDefaultOnlyAnUnfinishedFirstInstallationWithoutDataIsUninstalled(
            String repeats, String revisions, String manifest, String firstChange) throws IOException {
        String history = revisions.replaceAll("(\\d+) ([a-z-]+)", "{\"revision\":$1,\"status\":\"$2\"}");
        ImageScript script = script("""
                case $1 in
                  pull) : >"$4/shop.tgz" ;;
                  list) echo '[{"name":"shop","status":"%s"}]' ;;
                  history) echo '[%s]' ;;
                  get) case $* in *--revision*) ;; *) echo '%s' ;; esac ;;
                  *) echo "change: $*" ;;
                esac""".formatted(revisions.replaceFirst(".* ", ""), history, manifest));

        String output = script.run(chart().with("REPEAT_FIRST_INSTALL", repeats), "install")
                .expectSuccess();

        assertThat(output.lines().filter(line -> line.startsWith("change: ")))
                .satisfies(changes -> assertThat(changes.getFirst()).startsWith("change: " + firstChange))
                .last()
                .asString()
                .startsWith("change: upgrade");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            retry | updates to statefulset spec for fields other than replicas are forbidden | --cascade=orphan
            abort | spec.selector: field is immutable                                        | revert the change
            retry | Apply failed with 1 conflict: conflict with "kubectl"                    | forceConflicts: true
            retry | invalid ownership metadata                                               | takeOwnership: true
            retry | nil pointer                                                              | correct the chart
            """)
    void theTerminationMessageHasHelmsErrorAndItsRemedy(String policy, String error, String remedy) throws IOException {
        ImageScript script = script("""
                case $1 in
                  pull) : >"$4/shop.tgz" ;;
                  list) echo '[{"name":"shop","status":"deployed"}]' ;;
                  upgrade) printf 'a warning\\nError: %s\\n1\\n2\\n3\\n' >&2; exit 1 ;;
                esac""".formatted(error));

        assertThat(script.run(chart().with("FAILURE_POLICY", policy), "install").exitCode())
                .isNotZero();

        assertThat(Files.readString(directory.resolve("said")))
                .startsWith("Error: " + error)
                .containsSubsequence("\nRemedy: ", remedy);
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
