package io.kvorum.store.testing;

import io.kvorum.store.Store;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;

/** Opens the store under test before each test and closes it afterwards. */
@Timeout(120)
abstract class StoreFixture implements StoreCalls {
    private Store store;

    /** Opens this test's store. It is empty at first and keeps its data when reopened. */
    protected abstract Store open();

    /** The maximum number of operations in a transaction. */
    protected int maxOperations() {
        return 3000;
    }

    @BeforeEach
    void openFirst() {
        store = open();
    }

    @AfterEach
    void closeLast() {
        store.close();
    }

    @Override
    public final Store store() {
        return store;
    }

    final void restart() {
        store.close();
        store = open();
    }
}
