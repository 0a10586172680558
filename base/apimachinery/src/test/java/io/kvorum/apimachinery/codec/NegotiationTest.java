package io.kvorum.apimachinery.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.apimachinery.status.ApiException;
import org.junit.jupiter.api.Test;

final class NegotiationTest {
    private static final NegotiatedFormat JSON = new NegotiatedFormat(Encoding.JSON, Representation.OBJECT, "", false);

    @Test
    void defaultResponseIsJson() {
        assertThat(Negotiation.answer("", true, false)).isEqualTo(JSON);
        assertThat(Negotiation.answer("*/*", true, false)).isEqualTo(JSON);
        assertThat(Negotiation.answer("application/*;q=0.8", true, false)).isEqualTo(JSON);
    }

    @Test
    void kubectlsTableRequestIsAccepted() {
        String accept =
                "application/json;as=Table;v=v1;g=meta.k8s.io,application/json;as=Table;v=v1beta1;g=meta.k8s.io,"
                        + "application/json";

        assertThat(Negotiation.answer(accept, true, false))
                .isEqualTo(new NegotiatedFormat(Encoding.JSON, Representation.TABLE, "v1", false));
        assertThat(Negotiation.answer(accept, false, false)).isEqualTo(JSON);
    }

    @Test
    void protobufIsChosenIfTheKindSupportsIt() {
        NegotiatedFormat protobuf = new NegotiatedFormat(Encoding.PROTOBUF, Representation.OBJECT, "", false);
        assertThat(Negotiation.answer("application/vnd.kubernetes.protobuf,application/json", true, true))
                .isEqualTo(protobuf);
        assertThat(Negotiation.answer("application/vnd.kubernetes.protobuf;stream=watch", true, true))
                .isEqualTo(protobuf);
        assertThat(Negotiation.answer("*/*", true, true)).isEqualTo(JSON);
        assertThat(Negotiation.answer(
                        "application/vnd.kubernetes.protobuf;as=Table;g=meta.k8s.io;v=v1,application/json", true, true))
                .isEqualTo(JSON);
        assertThat(Negotiation.body("application/vnd.kubernetes.protobuf")).isEqualTo(Encoding.PROTOBUF);
    }

    @Test
    void secondChoiceIsUsedIfTheKindHasNoProtobuf() {
        assertThat(Negotiation.answer("application/vnd.kubernetes.protobuf,application/json", true, false))
                .isEqualTo(JSON);
        assertThat(Negotiation.answer(
                        "application/vnd.kubernetes.protobuf;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,"
                                + "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json",
                        true,
                        false))
                .isEqualTo(new NegotiatedFormat(Encoding.JSON, Representation.METADATA_LIST, "v1", false));
    }

    @Test
    void mediaTypeWithTheHigherQualityValueIsChosen() {
        assertThat(Negotiation.answer("application/json;q=0.5, application/yaml;q=0.9", true, false)
                        .encoding())
                .isEqualTo(Encoding.YAML);
        assertThat(Negotiation.answer("application/yaml;q=0, */*;q=0.1", true, false)
                        .encoding())
                .isEqualTo(Encoding.JSON);
    }

    @Test
    void unsupportedMediaTypeIsRejected() {
        assertThatThrownBy(() -> Negotiation.answer("text/html", true, false))
                .isInstanceOf(ApiException.class)
                .hasMessageStartingWith("only the following media types are accepted: application/json");
        assertThatThrownBy(() -> Negotiation.body("text/plain"))
                .hasMessageStartingWith("the body of the request was in an unknown format");
    }

    @Test
    void contentTypeMayIncludeACharset() {
        assertThat(Negotiation.body("application/json; charset=utf-8")).isEqualTo(Encoding.JSON);
        assertThat(Negotiation.body("application/yaml")).isEqualTo(Encoding.YAML);
        assertThat(Negotiation.body("")).isEqualTo(Encoding.JSON);
    }
}
