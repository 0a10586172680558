package io.kvorum.backups;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Runs seeded histories of operator actions against the planners; see {@link SiteModel}. */
class RestoreModelTest {
    private static final int HISTORIES = Integer.getInteger("model.histories", 2000);

    private final Map<Boolean, Integer> restores = new HashMap<>();

    @Test
    void everyRestoreGivesTheExpectedContentOrIsRefused() throws IOException {
        for (int seed = 0; seed < HISTORIES; seed++) {
            var random = new Random(seed);
            var site = new SiteModel();
            List<Integer> actions = new ArrayList<>();
            try {
                while (actions.size() < 50) {
                    actions.add(random.nextInt(20));
                    perform(actions.getLast(), site, random);
                }
            } catch (AssertionError e) {
                throw new AssertionError("seed %d, actions %s: %s".formatted(seed, actions, e.getMessage()), e);
            }
        }
        assertThat(restores.get(true)).as("completed restores").isGreaterThan(restores.get(false));
    }

    private void perform(int action, SiteModel site, Random random) throws IOException {
        switch (action) {
            case 0, 1, 2 -> site.write();
            case 3 -> site.empty();
            case 4 -> site.recreateClaim();
            case 5 -> site.migrate();
            case 6 -> site.swapDisk();
            case 7 -> site.confirmLosses();
            case 8 -> site.runDrill();
            case 9 -> site.runSecondWriter();
            case 10 -> site.pruneOtherWriters();
            case 11 -> site.reinstallSpare();
            case 12 -> site.restoreNamedBackup(random.nextInt(100));
            case 13 -> restores.merge(site.restoreClaim(), 1, Integer::sum);
            case 14, 15 -> restores.merge(site.restoreSite(action == 15), 1, Integer::sum);
            default -> site.backUp();
        }
    }
}
