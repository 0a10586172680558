package io.kvorum.apiserver.memory;

/** The heap of this process. Thread-safe. */
public interface Heap {
    Heap OF_PROCESS = new Heap() {
        @Override
        public long limitBytes() {
            return Runtime.getRuntime().maxMemory();
        }

        @Override
        public long usedBytes() {
            return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
        }

        @Override
        public void collect() {
            System.gc();
        }
    };

    long limitBytes();

    /** Returns the used heap in bytes, including garbage that has not been collected yet. */
    long usedBytes();

    void collect();
}
