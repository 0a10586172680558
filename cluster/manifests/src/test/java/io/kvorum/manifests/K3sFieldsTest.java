package io.kvorum.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

class K3sFieldsTest {
    private static final String OF_K3S = """
            {'manager':'deploy@till','operation':'Update','fieldsV1':{'f:metadata':{'f:annotations':
             {'f:objectset.rio.cattle.io/applied':{}}},'f:data':{'f:a':{}}}}""";
    private static final String OURS =
            "{'manager':'k3s-manifests','operation':'Apply','fieldsV1':{'f:data':{'f:b':{}}}}";
    private static final String OF_KUBECTL =
            "{'manager':'kubectl-edit','operation':'Update','fieldsV1':{'f:data':{'f:c':{}}}}";

    private final List<ObjectNode> replaced = new ArrayList<>();

    private void takeOver(String... owners) throws IOException {
        ObjectNode object = read("{'metadata':{'managedFields':[%s]}}".formatted(String.join(",", owners)));
        new K3sFields(new ManifestApi() {
                    @Override
                    public Optional<ObjectNode> find(String path) {
                        return Optional.of(object);
                    }

                    @Override
                    public void replace(String path, ObjectNode changed) {
                        replaced.add(changed);
                    }

                    @Override
                    public ObjectNode apply(String path, ObjectNode applied) {
                        throw new AssertionError(path);
                    }

                    @Override
                    public void delete(String path) {
                        throw new AssertionError(path);
                    }
                })
                .takeOver("/api/v1/namespaces/default/configmaps/a");
    }

    private static ObjectNode read(String text) {
        return (ObjectNode) JsonMapper.shared().readTree(text.replace('\'', '"'));
    }

    @Test
    void takesOwnershipOfFieldsThatK3sApplied() throws IOException {
        takeOver(OURS, OF_K3S, OF_KUBECTL);

        assertThat(replaced).singleElement().satisfies(object -> {
            assertThat(object.at("/metadata/managedFields").findValuesAsString("manager"))
                    .containsExactly("k3s-manifests", "kubectl-edit");
            assertThat(object.at("/metadata/managedFields/0/operation").asString())
                    .isEqualTo("Apply");
            assertThat(object.at("/metadata/managedFields/0/fieldsV1/f:data").propertyNames())
                    .containsExactlyInAnyOrder("f:a", "f:b");
        });
    }

    @Test
    void fieldsPossiblyWrittenByOldK3sControllersAreUnchanged() throws IOException {
        takeOver(OURS, OF_K3S.replace("deploy@till", "k3s"));
        assertThat(replaced).isEmpty();
    }

    @Test
    void objectThatK3sNeverAppliedIsUnchanged() throws IOException {
        takeOver(OURS, OF_KUBECTL);
        assertThat(replaced).isEmpty();
    }
}
