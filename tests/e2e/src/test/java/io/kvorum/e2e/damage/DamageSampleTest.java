package io.kvorum.e2e.damage;

import io.kvorum.e2e.fixture.Lab;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs a fixed sample of {@link DamageMatrixTest} on one etcd member. */
class DamageSampleTest {
    private static final long SEED = 1;
    private static final int CASES = 8;

    @RegisterExtension
    final Lab lab = Setup.ETCD.lab("dmgci", "10.154.0");

    @Test
    void startsWithAllDataOrRefuses() throws IOException {
        var matrix = new Matrix(lab, Setup.ETCD, Selection.sample(SEED, CASES), new Report("sample"));
        matrix.prepare();
        matrix.verify();
    }
}
