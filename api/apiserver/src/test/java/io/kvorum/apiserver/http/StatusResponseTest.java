package io.kvorum.apiserver.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.http.Headers;
import io.kvorum.http.LocalCall;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class StatusResponseTest {
    @Test
    void expiredListReturnsAContinueToken() throws Exception {
        var expired = new ApiStatus(410, "Expired", "too old", null, "token");
        try (var answer = LocalCall.to(exchange -> StatusResponse.send(exchange, expired), List.of())
                .send("GET", "/", new Headers(), InputStream.nullInputStream())) {
            var status = JsonMapper.shared().readTree(answer.body().readAllBytes());
            assertThat(answer.status()).isEqualTo(410);
            assertThat(status.at("/metadata/continue").asString()).isEqualTo("token");
            assertThat(status.at("/code").asInt()).isEqualTo(410);
        }
    }
}
