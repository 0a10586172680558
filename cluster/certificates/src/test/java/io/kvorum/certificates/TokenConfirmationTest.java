package io.kvorum.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.membership.SharedRecord;
import io.kvorum.model.Sha256;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenConfirmationTest {
    record OfPreviousRelease(String mark) {}

    @AutoClose
    private final SingleServer server;

    private final TokenConfirmation confirmation;

    TokenConfirmationTest(@TempDir Path directory) {
        server = new SingleServer(directory);
        confirmation = new TokenConfirmation(server.store);
    }

    @Test
    void aSuppliedTokenStaysKeptWhenTheFlagIsRemoved() {
        confirmation.settle("token", true);
        confirmation.settle("token", false);

        assertThat(confirmation.isKept("token")).isTrue();
        assertThat(confirmation.isKept("rotated")).isFalse();
        assertThat(confirmation.isOutdated("rotated")).isTrue();
    }

    @Test
    void aGeneratedTokenIsKeptOnlyAfterAConfirmation() {
        confirmation.settle("token", false);
        confirmation.settle("token", true);
        assertThat(confirmation.isKept("token")).isFalse();

        confirmation.confirm("token");

        assertThat(confirmation.isKept("token")).isTrue();
    }

    @Test
    void theAssumptionOfThePreviousReleaseCountsOnlyForASuppliedToken() {
        assume("token");
        assertThat(confirmation.isKept("token")).isFalse();

        confirmation.settle("token", true);

        assertThat(confirmation.isKept("token")).isTrue();
    }

    @Test
    void anUnconfirmedRotationOfThePreviousReleaseStaysUnconfirmed() {
        assume("first");

        confirmation.settle("second", true);

        assertThat(confirmation.isKept("second")).isFalse();
    }

    private void assume(String token) {
        new SharedRecord<>(server.store, TokenConfirmation.KEY, OfPreviousRelease.class, new OfPreviousRelease(""))
                .update(_ -> new OfPreviousRelease(Sha256.hex(token).substring(0, 12)));
    }
}
