package io.kvorum.testkit;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@KvorumTest(cluster = KvorumTest.Cluster.PER_CLASS)
class ManifestsTest {
    private static final String DEFINITION = """
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: shops.example.com}
            spec:
              group: example.com
              scope: Namespaced
              names: {kind: Shop, plural: shops}
              versions:
              - name: v1
                served: true
                storage: true
                schema:
                  openAPIV3Schema:
                    type: object
                    properties:
                      spec:
                        type: object
                        x-kubernetes-validations: [{rule: "self.tills < 10", message: too many tills}]
                        properties: {tills: {type: integer, default: 2}}
            """;
    private static final String SHOP = "apiVersion: example.com/v1\nkind: Shop\nmetadata: {name: corner}\nspec: {%s}";

    @TempDir
    Path directory;

    Kvorum kvorum;

    private void write(String name, String text) throws IOException {
        Files.createDirectories(directory.resolve(name).getParent());
        Files.writeString(directory.resolve(name), text);
    }

    @Test
    void definitionsAreAppliedBeforeTheirObjects() throws IOException {
        write("a.yaml", "\uFEFF" + SHOP.formatted("").replace("\n", "\r\n"));
        write("crds/z.yml", DEFINITION);
        write("kustomization.yaml", "resources: [a.yaml]");
        write("README.md", "not a manifest");

        kvorum.apply(directory);

        kvorum.await("shops.example.com", "corner").within(Duration.ZERO).field("spec.tills", 2);
    }

    @Test
    void rejectedObjectIsReportedWithItsFile() throws IOException {
        write("big.yaml", DEFINITION + "---\n" + SHOP.formatted("tills: 11"));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> kvorum.apply(directory))
                .withMessageContainingAll("big.yaml", "too many tills");
    }

    @Test
    void nothingIsAppliedIfAFileIsInvalid() throws IOException {
        write("a.yaml", Samples.configMap("a"));
        write("b.yaml", "kind: [");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> kvorum.apply(directory))
                .withMessageContaining("b.yaml");
        kvorum.await("configmap", "a").within(Duration.ZERO).deleted();
    }

    @Test
    void missingInputIsRejected() throws IOException {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> kvorum.apply(directory))
                .withMessageContaining("contains no .yaml");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> kvorum.apply(directory.resolve("none")))
                .withMessageContaining("does not exist");
        write("text.db", "not a snapshot");
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        Kvorum.builder().snapshot(directory.resolve("text.db")).start())
                .withMessageContaining("failed to load the snapshot");
    }

    @Test
    void directoryInAJarIsApplied() throws IOException {
        try (var jar = FileSystems.newFileSystem(directory.resolve("my lib.jar"), Map.of("create", "true"))) {
            Path generated = Files.createDirectories(jar.getPath("META-INF/fabric8"));
            Files.writeString(generated.resolve("a-v1.yml"), Samples.configMap("from-jar"));
            Files.writeString(generated.resolve("a-v1beta1.yml"), "kind: Obsolete");
        }

        kvorum.session().call("apply", "jar:" + directory.resolve("my lib.jar").toUri() + "!/META-INF/fabric8");

        kvorum.await("configmap", "from-jar").within(Duration.ZERO).exists();
    }
}
