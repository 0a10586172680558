package io.kvorum.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueryParametersTest {
    @ParameterizedTest
    @CsvSource({
        "a=true,  true,  true",
        "a=1,     true,  true",
        "a,       true,  true",
        "a=True,  true,  false",
        "a=no,    true,  false",
        "a=false, false, false",
        "a=FALSE, false, false",
        "a=0,     false, false",
        "b=true,  false, false"
    })
    void onlyKubernetesOptionsReadAnUnknownValueAsTrue(String query, boolean asOption, boolean strictly) {
        assertThat(QueryParameters.parse(query).flag("a")).isEqualTo(asOption);
        assertThat(QueryParameters.parse(query).strictFlag("a")).isEqualTo(strictly);
    }
}
