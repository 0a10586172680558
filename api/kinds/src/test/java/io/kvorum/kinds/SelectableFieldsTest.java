package io.kvorum.kinds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.apimachinery.codec.JsonText;
import io.kvorum.apimachinery.selector.FieldLabels;
import io.kvorum.apimachinery.selector.Selection;
import io.kvorum.apimachinery.status.ApiException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

final class SelectableFieldsTest {
    private static FieldLabels fields(String group, String plural) {
        return Samples.KINDS.of(Samples.type(group, "v1", "", plural, "", true)).selectableFields();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "spec.nodeName=n1,status.phase=Running,metadata.name==a|true",
                "spec.nodeName!=n1|false",
                "spec.hostNetwork=false,spec.schedulerName=|true",
                "metadata.namespace=other|false"
            })
    void aPodIsSelectedByItsFields(String selector, boolean matches) {
        ObjectNode pod = Samples.json("{'kind':'Pod','metadata':{'name':'a','namespace':'n'},"
                + "'spec':{'containers':[{'name':'x','nodeName':'no'}],'nodeName':'n1'},'status':{'phase':'Running'}}");

        assertThat(Selection.parse(fields("", "pods"), "", selector).matches(JsonText.stored(pod)))
                .isEqualTo(matches);
    }

    @ParameterizedTest
    @CsvSource({
        "'','source=kubelet,involvedObject.name'",
        "events.k8s.io,regarding.name",
    })
    void anEventIsSelectedByItsObjectInEitherVersion(String group, String label) {
        ObjectNode old = Samples.json("{'source':{'component':'kubelet'},'involvedObject':{'name':'a'}}");
        ObjectNode recent = Samples.json("{'source':{},'reportingComponent':'kubelet','involvedObject':{'name':'a'}}");
        Selection selection = Selection.parse(fields(group, "events"), "", label + "=a");

        assertThat(selection.matches(JsonText.stored(old))).isTrue();
        assertThat(selection.matches(JsonText.stored(recent))).isTrue();
    }

    @Test
    void fieldsThatAKindDoesNotOfferAreRejected() {
        assertThatThrownBy(() -> Selection.parse(fields("", "pods"), "", "spec.foo=1"))
                .isInstanceOf(ApiException.class)
                .hasMessage("field label not supported: spec.foo");
        assertThatThrownBy(() -> Selection.parse(fields("", "configmaps"), "", "data=1"))
                .hasMessage("\"data\" is not a known field selector: only \"metadata.name\", \"metadata.namespace\"");
    }
}
