package io.kvorum.registry.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.Revision;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ChangeRingTest {
    private final ChangeRing ring = new ChangeRing(Long.MAX_VALUE, Revision.ZERO);

    @Test
    void messageIsEncodedOnceForAllCurrentWatchers() {
        Change change = added(1);

        assertThat(madeForThreeWatchers(change)).isOne();
    }

    @Test
    void messagesOfOldChangesAreReleased() {
        Change old = added(1);
        old.frame("json", () -> Bytes.utf8("kept"));
        for (int revision = 2; revision < 1000; revision++) {
            added(revision);
        }

        assertThat(madeForThreeWatchers(old)).isEqualTo(3);
    }

    private Change added(int revision) {
        var object = new StoredObject(Key.of("/registry/pods/p"), Bytes.utf8("{}"), new Revision(revision));
        var change = new Change(null, new CachedObject(object, false, NodeNameHash.ANY), new Revision(revision));
        ring.add(change);
        return change;
    }

    private static int madeForThreeWatchers(Change change) {
        var made = new AtomicInteger();
        for (int i = 0; i < 3; i++) {
            change.frame("json", () -> Bytes.utf8("message " + made.incrementAndGet()));
        }
        return made.get();
    }
}
