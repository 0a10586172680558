package io.kvorum.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Test;

class SubjectNameTest {
    private static SubjectName of(String subject) {
        return SubjectName.of(new X500Principal(subject));
    }

    /** X500Principal encodes the components of a name in reverse order. */
    @Test
    void theLastCommonNameIsTheUserAndEveryOrganizationAGroup() {
        assertThat(of("CN=bob,O=dev,CN=ann+O=system:masters"))
                .isEqualTo(new SubjectName("bob", List.of("system:masters", "dev")));
        assertThat(of("OU=shop")).isEqualTo(new SubjectName("", List.of()));
    }

    @Test
    void nameContainingASeparatorIsNotSplit() {
        assertThat(of("CN=\"x,O=system:nodes\"")).isEqualTo(new SubjectName("x,O=system:nodes", List.of()));
    }
}
