package io.kvorum.manifests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.apimachinery.apply.FieldOwnership;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.type.BuiltInCatalogue;
import io.kvorum.apimachinery.type.GroupVersionKind;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

final class LenientApplyTest {
    private final FieldOwnership server = new FieldOwnership(BuiltInCatalogue.load());

    @Test
    void unknownFieldsAndRepeatedKeysAreDropped() throws IOException {
        ObjectNode manifest = json(
                "{'dta':1,'spec':{'tolerations':[{},{'kye':'a'}],'containers':[{'name':'a','imag':'b',"
                        + "'env':[{'name':'A','value':'1'},{'name':'B'},{'name':'A'}],"
                        + "'ports':[{'containerPort':53},{'containerPort':53,'protocol':'UDP'},{'containerPort':53}]}]}}");

        assertThat(LenientApply.apply(manifest, this::checked))
                .isEqualTo(json(
                        "{'spec':{'tolerations':[{},{}],'containers':[{'name':'a','env':[{'name':'A','value':'1'},{'name':'B'}],"
                                + "'ports':[{'containerPort':53},{'containerPort':53,'protocol':'UDP'}]}]}}"));
    }

    @Test
    void aWrongTypeIsReported() {
        assertThatThrownBy(() -> LenientApply.apply(json("{'dta':1,'spec':{'nodeName':1}}"), this::checked))
                .hasMessageContaining("expected string")
                .hasMessageNotContaining(".dta");
    }

    private ObjectNode checked(ObjectNode pod) throws IOException {
        try {
            server.check(new GroupVersionKind("", "v1", "Pod"), "io.k8s.api.core.v1.Pod", pod);
            return pod;
        } catch (ApiException e) {
            throw new IOException("PATCH was answered 500: " + e.getMessage(), e);
        }
    }

    private static ObjectNode json(String text) {
        return (ObjectNode) JsonMapper.shared().readTree(text.replace('\'', '"'));
    }
}
