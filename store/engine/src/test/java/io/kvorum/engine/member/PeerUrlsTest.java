package io.kvorum.engine.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.store.StoreException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerUrlsTest {
    @Test
    void firstUrlIsTheMemberAddress() {
        assertThat(PeerUrls.address(List.of("https://10.0.0.2:2380", "http://10.0.0.3:2380"))
                        .toString())
                .isEqualTo("/10.0.0.2:2380");
        assertThat(PeerUrls.address(List.of("https://[fd00::2]:2380")).getAddress())
                .isNotNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "10.0.0.2:2380",
                "ftp://10.0.0.2:2380",
                "https://10.0.0.2",
                "https://[fd00::2]",
                "https://10.0.0.2:99999",
                "https://10.0.0.2:2380/members",
                "https://10.0.0.2:2380 oops"
            })
    void everyUrlMustBeValidForEtcd(String url) {
        for (List<String> urls : List.of(List.of(url), List.of("https://10.0.0.2:2380", url))) {
            assertThatThrownBy(() -> PeerUrls.address(urls))
                    .isInstanceOf(StoreException.MembersRejected.class)
                    .hasMessageContaining("the form https://");
        }
    }
}
